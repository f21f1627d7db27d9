/** The level of the last release. A node opens data of any level, but proposes nothing else until it has raised them to this one. */
export const levelMin = 9;

/** Why a node does not serve a cluster of this level, with the remedy. */
export function belowLevelMin(level: number): string {
  return `the cluster is at level ${level}, and this node needs level ${levelMin}; if that lasts, run \`raftctl level raise\``;
}
