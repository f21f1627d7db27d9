/** The characters and the length that the name of a node can have. */
export const nodeIdPattern = /^[A-Za-z0-9._-]{1,64}$/;

/** Whether a text can be the name of a node. */
export function isNodeId(text: string): boolean {
  return nodeIdPattern.test(text);
}
