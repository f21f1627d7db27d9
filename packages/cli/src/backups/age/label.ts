/*
 * The job that writes encrypted backups cannot decrypt them, but retention and the guards must know what they contain. So the first
 * stanza of the age header is a label without a body:
 *
 *   -> raftdb/v1 CLUSTER_ID REVISION data|empty tokens|no-tokens
 *
 * age ignores a stanza of an unknown type, and refuses to decrypt a file whose header was altered.
 */

export interface Label {
  readonly clusterId: string;
  readonly revision: number;
  /** Whether it has a permanent key. Programs write the others also to a cluster that has lost its data. */
  readonly hasData: boolean;
  readonly hasTokens: boolean;
}

/** The label lies within this many bytes from the start of the file. */
export const labelBytesMax = 256;

export function labelArguments({ clusterId, revision, hasData, hasTokens }: Label): string[] {
  // An empty argument, or one with a space, would make the file unreadable.
  return [
    'raftdb/v1',
    encodeURIComponent(clusterId) || '-',
    String(revision),
    hasData ? 'data' : 'empty',
    hasTokens ? 'tokens' : 'no-tokens',
  ];
}

/** Null if another program has encrypted the file. */
export function readLabel(start: Buffer): Label | null {
  const [, clusterId, revision, contents, tokens] =
    /^age-encryption\.org\/v1\n-> raftdb\/v1 ([\w.-]+) (\d{1,16}) (data|empty) (tokens|no-tokens)\n/.exec(
      start.toString('latin1'),
    ) ?? [];
  return clusterId === undefined
    ? null
    : { clusterId, revision: Number(revision), hasData: contents === 'data', hasTokens: tokens === 'tokens' };
}
