import { randomInt } from 'node:crypto';
import type { CompiledSchema } from './compile-schema.js';
import type { Pattern } from './linear-patterns.js';

/** Enough for 1,000 schemas of about a dozen properties each. */
const cachedBytesMax = 32 * 2 ** 20;

/**
 * Compiled schemas by their text, and the patterns that they share. It adds up estimates of their sizes, because the size of the
 * heap includes garbage.
 */
export class SchemaCache {
  private readonly schemas = new Map<string, CompiledSchema>();
  private readonly patterns = new Map<string, { readonly pattern: Pattern; users: number; bytes: number }>();
  private bytes = 0;

  constructor(private readonly bytesMax = cachedBytesMax) {}

  get(text: string): CompiledSchema | undefined {
    return this.schemas.get(text);
  }

  pattern(source: string): Pattern | undefined {
    return this.patterns.get(source)?.pattern;
  }

  /** Call this after each use of a schema, since its patterns grow as they match. Only other schemas are evicted. */
  keep(text: string, schema: CompiledSchema): void {
    this.remove(text);
    this.bytes += schema.bytes;
    for (const pattern of schema.patterns) {
      const { users = 0, bytes = 0 } = this.patterns.get(pattern.source) ?? {};
      this.patterns.set(pattern.source, { pattern, users: users + 1, bytes: pattern.bytes });
      this.bytes += pattern.bytes - bytes;
    }
    // Evicting the least recently used would miss every time when writes cycle through slightly more schemas than fit.
    while (this.bytes > this.bytesMax && this.schemas.size > 0) {
      this.remove([...this.schemas.keys()][randomInt(this.schemas.size)] ?? '');
    }
    this.schemas.set(text, schema);
  }

  private remove(text: string): void {
    const { bytes = 0, patterns = [] } = this.schemas.get(text) ?? {};
    this.schemas.delete(text);
    this.bytes -= bytes;
    for (const { source } of patterns) {
      const shared = this.patterns.get(source);
      if (shared?.users === 1) {
        this.patterns.delete(source);
        this.bytes -= shared.bytes;
      } else if (shared !== undefined) {
        shared.users -= 1;
      }
    }
  }
}
