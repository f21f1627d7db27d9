/** What texts of the server and the client name, by what does the same here. The first that fits counts. */
const ours: readonly (readonly [theirs: string, ours: string])[] = [
  ['GET /cluster shows which members hold it back', '`raftctl level` shows which members hold it back'],
  ['GET /cluster/recovery', '`raftctl recovery`'],
  ['POST /cluster/level', '`raftctl level raise`'],
  ['GET /cluster', '`raftctl member`'],
  ['GET /status', '`raftctl status`'],
  ['GET /token', '`raftctl token`'],
  ['POST /lease', '`raftctl lease grant`'],
  ['the TLS option "ca"', 'the file for --cacert'],
  ['the TLS option "cert"', 'the file for --cert'],
  ['the TLS option "key"', 'the file for --key'],
  [
    'Use "raftctl backup --recipient", or send "Raftdb-Allow: plain" (allowPlain in the client)',
    'Add --recipient, or --allow-plain',
  ],
  ['with unbind=true', 'with --unbind'],
  ['with level=stale', 'with --level stale'],
  ['Send a token that is valid, as "Authorization: Bearer ID.SECRET".', 'The cluster requires a valid token.'],
  [' The root token is "root." followed by the secret in the root token file.', ''],
];

/** A text of the server for whoever types commands. */
export function inCommands(text: string): string {
  return ours.reduce((changed, [theirs, command]) => changed.replaceAll(theirs, command), text);
}
