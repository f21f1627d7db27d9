import type { ByteReader } from '../../shared/lib/bytes.js';
import type { CommandEnvelope } from '../commands/commands.js';
import type { GrowthResultOf, Result } from '../commands/result-handlers.js';
import { readSchemas, writeSchemas } from '../commands/schema-codec.js';
import { schemasBytesMax, schemasMax } from '../commands/schemas.js';
import type { Schema, SchemaCommand } from '../commands/schemas.js';
import type { Keyspace } from '../keyspace/index.js';
import type { Quota } from '../quota/quota.js';
import type { SnapshotRecords } from '../tables/snapshot-records.js';
import type { Hash64 } from '../tables/state-checksum.js';
import { SchemaTable } from './schema-table.js';

/** Keeps the schemas, and admits only writes that were found valid under exactly these (ADR 32). */
export class Schemas {
  private current = SchemaTable.none;

  constructor(
    private readonly keyspace: Keyspace,
    private readonly quota: Quota,
  ) {}

  get table(): SchemaTable {
    return this.current;
  }

  get checksum(): Hash64 {
    return this.current.checksum;
  }

  /** Returns why a command must not be executed, or null. The invalid writes of a batch fail alone, when it is executed. */
  refusal({ command, check }: CommandEnvelope): Result<'schemaOutdated' | 'schemaViolation'> | null {
    if (check === undefined) {
      return this.current.appliesTo(command) ? { kind: 'schemaOutdated' } : null;
    }
    if (check.digest !== this.current.digest) {
      return check.invalid.length > 0 || this.current.appliesTo(command) ? { kind: 'schemaOutdated' } : null;
    }
    return check.invalid.length > 0 && command.kind !== 'batch' ? { kind: 'schemaViolation' } : null;
  }

  /** Changes of schemas have no revision of their own. */
  apply(command: SchemaCommand): GrowthResultOf<SchemaCommand> {
    const before = this.current;
    const { revision } = this.keyspace;
    const scope = command.step === 'attach' ? command.schema.scope : command.scope;
    if (command.ifDigest !== undefined && command.ifDigest !== before.digestOf(scope)) {
      return { kind: 'conditionFailed', revision, modRevision: null };
    }
    if (command.step === 'detach') {
      this.activate(before.without(scope));
      return { kind: 'deleted', revision, deleted: before.all.length - this.current.all.length };
    }
    const after = before.with(command.schema);
    if (after.all.length > schemasMax || after.bytes > schemasBytesMax) {
      return { kind: 'schemaTableFull' };
    }
    const refusal = this.quota.growthRefusal(after.usedBytes, () => before.usedBytes);
    if (refusal !== null) {
      return refusal;
    }
    this.activate(after);
    return { kind: 'written', revision };
  }

  replaceAll(schemas: readonly Schema[]): void {
    this.activate(new SchemaTable(schemas));
  }

  /** One record with all schemas in the format of schema-codec.ts, unless there are none. */
  freeze(): SnapshotRecords<readonly Schema[]> {
    const { all } = this.current;
    return { items: all.length === 0 ? [] : [all], write: writeSchemas };
  }

  /** @throws MalformedBytesError. */
  load(page: ByteReader): void {
    this.current = new SchemaTable(readSchemas(page));
  }

  private activate(table: SchemaTable): void {
    this.current = table;
    this.keyspace.trackVersions(table.keys);
  }
}
