import { NestedPrefixes } from '../../shared/lib/nested-prefixes.js';
import type { Command } from '../commands/commands.js';
import type { KeyScope } from '../commands/auth-commands.js';
import { schemaBytes } from '../commands/schema-codec.js';
import type { Schema } from '../commands/schemas.js';
import { incrementedKeys, writtenValues } from '../commands/written-values.js';
import { compareUnits } from '../tables/sorted-tree.js';
import { Checksum, EntryHasher } from '../tables/state-checksum.js';
import type { Hash64 } from '../tables/state-checksum.js';

/** Distinguishes the hash of a schema from those of the other parts of the state. */
const hashDomain = 12;

/** What a schema counts towards the quota besides its text and scope. */
const overheadBytes = 512;

/** The schemas of a store, at most one for each scope. Immutable. */
export class SchemaTable {
  static readonly none = new SchemaTable([]);

  /** Ordered by scope. */
  readonly all: readonly Schema[];
  /** Of the texts and scopes. */
  readonly bytes: number;
  /** Adds nothing to the checksum of the state while there are no schemas. */
  readonly checksum: Hash64;
  private readonly digests = new Map<string, number>();
  private readonly byKey = new Map<string, Schema>();
  private readonly byPrefix: NestedPrefixes<{ readonly prefix: string; readonly schema: Schema }>;

  /** @param schemas - Of two with the same scope, the later one counts. */
  constructor(schemas: readonly Schema[]) {
    const byId = new Map(schemas.map((schema) => [idOf(schema.scope), schema]));
    this.all = [...byId].sort(([left], [right]) => compareUnits(left, right)).map(([, schema]) => schema);
    this.bytes = this.all.reduce((bytes, schema) => bytes + schemaBytes(schema), 0);
    const sum = new Checksum();
    for (const schema of this.all) {
      const { scope, isNested, text } = schema;
      const hash = new EntryHasher(hashDomain).text(idOf(scope)).number(Number(isNested)).text(text).finish();
      sum.add(hash);
      this.digests.set(idOf(scope), (hash.high >>> 12) * 2 ** 32 + (hash.low >>> 0) + 1);
      if ('key' in scope) {
        this.byKey.set(scope.key, schema);
      }
    }
    this.checksum = sum.value();
    this.byPrefix = new NestedPrefixes(
      this.all.flatMap((schema) => ('key' in schema.scope ? [] : { prefix: schema.scope.prefix, schema })),
    );
  }

  /** 53 bits of the checksum. */
  get digest(): number {
    return (this.checksum.high >>> 11) * 2 ** 32 + (this.checksum.low >>> 0);
  }

  /** The keys that have a schema of their own, in the order of {@link all}. */
  get keys(): string[] {
    return [...this.byKey.keys()];
  }

  get usedBytes(): number {
    return this.bytes + this.all.length * overheadBytes;
  }

  /** Identifies the contents of a scope's schema by 52 bits. It is 0 only if the scope has none (ADR 46). */
  digestOf(scope: KeyScope): number {
    return this.digests.get(idOf(scope)) ?? 0;
  }

  with(schema: Schema): SchemaTable {
    return new SchemaTable([...this.all, schema]);
  }

  without(scope: KeyScope): SchemaTable {
    const id = idOf(scope);
    return new SchemaTable(this.all.filter((schema) => idOf(schema.scope) !== id));
  }

  /** Whether a command writes a value to a key that has a schema. */
  appliesTo(command: Command): boolean {
    return this.all.length > 0 && (this.coversAny(writtenValues(command)) || this.coversAny(incrementedKeys(command)));
  }

  /** The schemas that a value of this key must satisfy, the narrowest first. */
  covering(key: string): Schema[] {
    const own = this.byKey.get(key);
    const schemas = own === undefined ? [] : [own];
    for (let link = this.byPrefix.narrowest(key); link !== undefined; link = link.outer) {
      schemas.push(link.item.schema);
    }
    return schemas;
  }

  private coversAny(writes: Iterable<{ readonly key: string }>): boolean {
    for (const { key } of writes) {
      if (this.byKey.has(key) || this.byPrefix.narrowest(key) !== undefined) {
        return true;
      }
    }
    return false;
  }
}

/** Sorts like the key or prefix itself, which contains no NUL. */
function idOf(scope: KeyScope): string {
  return 'key' in scope ? `${scope.key}\0` : scope.prefix;
}
