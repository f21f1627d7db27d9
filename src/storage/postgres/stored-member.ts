import type { QueryRunner } from 'typeorm';
import { decodeConfiguration, decodeEntries } from '../../raft/index.js';
import type { Member, NodeId } from '../../raft/index.js';
import { quoted } from './postgres-schema.js';

/** A node and the schema that may hold its data. */
interface Place {
  readonly schema: string;
  readonly nodeId: NodeId;
}

/**
 * The node as the latest stored configuration that names it describes it; null if none does. Takes no lock, so another
 * process may be using the schema.
 */
export async function storedMember(runner: QueryRunner, place: Place): Promise<Member | null> {
  const tables = (await runner.query(
    "SELECT 1 FROM pg_tables WHERE schemaname = $1 AND tablename IN ('log_batch', 'snapshot')",
    [place.schema],
  )) as readonly unknown[];
  if (tables.length < 2) {
    return null;
  }
  return (await memberInLog(runner, place)) ?? (await memberInSnapshots(runner, place));
}

async function memberInLog(runner: QueryRunner, { schema, nodeId }: Place): Promise<Member | null> {
  // The server skips the batches that cannot hold such a configuration, which is JSON.
  const sql =
    `SELECT first_index AS index, payload FROM ${quoted(schema)}.log_batch ` +
    'WHERE first_index < $1 AND position($2::bytea IN payload) > 0 ORDER BY first_index DESC LIMIT 1';
  const mention = Buffer.from(`"id":${JSON.stringify(nodeId)}`);
  for (let until = Number.MAX_SAFE_INTEGER; ;) {
    const [row] = (await runner.query(sql, [until, mention])) as readonly {
      readonly index: string;
      readonly payload: Buffer;
    }[];
    if (row === undefined) {
      return null;
    }
    const configurations = decodeEntries(row.payload).filter(({ kind }) => kind === 'configuration');
    const member = lastMention(
      configurations.map(({ data }) => data),
      nodeId,
    );
    if (member !== null) {
      return member;
    }
    until = Number(row.index);
  }
}

async function memberInSnapshots(runner: QueryRunner, { schema, nodeId }: Place): Promise<Member | null> {
  const rows = (await runner.query(
    `SELECT configuration FROM ${quoted(schema)}.snapshot WHERE state = 'complete' ORDER BY last_included_index`,
  )) as readonly { readonly configuration: Buffer }[];
  return lastMention(
    rows.map(({ configuration }) => configuration),
    nodeId,
  );
}

function lastMention(configurations: readonly Uint8Array[], nodeId: NodeId): Member | null {
  return configurations.flatMap((bytes) => decodeConfiguration(bytes).member(nodeId) ?? []).at(-1) ?? null;
}
