/** What to do if the data of a node can no longer be used. */
export const replaceAdvice =
  'replace this node: stop it, set its data directory or schema aside and start it once with --join and --replace';
