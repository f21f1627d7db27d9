import { closestMatch } from 'leven';
import { configOption, settingTable } from '../table/settings.js';
import type { Setting } from '../table/settings.js';

/**
 * Option names that other programs use, each with the advice to print. A setting's name in braces is replaced by its
 * flag or environment variable.
 */
const otherNames: readonly (readonly [names: string, advice: string])[] = [
  [
    'port p http-port client-port http-addr http-address address addr host hostname advertise advertise-addr advertise-address advertise-client-urls client-addr url',
    '{haddr} is HOST:PORT that clients dial, {httpBind} is where HTTP listens',
  ],
  [
    'listen l listen-addr listen-address listen-port bind bind-addr bind-address http-listen listen-client-urls',
    '{httpBind} is where HTTP listens, {raftBind} is where the node listens for the other members',
  ],
  [
    'raft-port raft-addr raft-address peer-port peer-addr peer-address cluster-addr initial-advertise-peer-urls',
    '{raddr} is HOST:PORT that the other members dial, {raftBind} is where the node listens for them',
  ],
  ['listen-peer-urls raft-listen peer-bind', '{raftBind} is where the node listens for the other members'],
  [
    'data-dir datadir data dir d directory data-directory path db db-path storage-dir storage-path',
    'the data directory is the last argument, without a flag, or RAFTDB_DATA_DIR',
  ],
  ['name n node node-id node-name nodeid server-id', '{id} is the name of the node'],
  [
    'peers peer members nodes cluster initial-cluster seed seeds seed-nodes retry-join join-addr join-address',
    '{join} names the members to join through',
  ],
  [
    'bootstrap bootstrap-cluster new-cluster init force-new-cluster',
    'an empty node without {join} bootstraps a cluster',
  ],
  ['read-only readonly read-replica replica non-voter nonvoter observer', '{learner} makes the node a read replica'],
  [
    'cors cors-origin cors-allow-origin cors-allowed-origins allow-origin allow-origins allowed-origins origins http-cors',
    '{corsOrigins} names the sites whose pages may read',
  ],
  ['c config config-file conf f env env-file', '--config or RAFTDB_CONFIG names a .env file with settings'],
  ['console web-ui dashboard disable-ui no-console', '{ui}=false disables the web console'],
  ['access-log request-log', '{logRequests} takes off, errors, slow or all'],
  ['v', '--version prints the version, {logLevel} debug writes more to the log'],
  ['verbose debug q quiet log loglevel', '{logLevel} takes error, warn, info or debug'],
  ['log-file log-dir logfile', 'the log goes to the standard output: redirect it'],
  ['database-url db-url pg-url postgres dsn', '{storage} takes postgres, {postgresUrl} takes the address'],
  ['password postgres-password pgpassword', 'set the password in RAFTDB_POSTGRES_PASSWORD or --postgres-password-file'],
  [
    'tls ssl https cert key cert-file key-file ca-file trusted-ca-file peer-cert-file peer-key-file peer-trusted-ca-file',
    '{tlsDir} is a folder with the certificate of the node',
  ],
  ['user username token auth auth-token acl root-token admin-token', '{rootTokenFile} contains the root token'],
  ['daemon daemonize background detach', 'a node runs in the foreground: start it from a service manager'],
  ['keep', 'only raftd recover takes it, once'],
  ['bump-revision', 'only raftd restore takes it, once'],
];

/**
 * A suggestion for an unknown name, to be appended to "is not a setting". Empty if no known name is similar.
 *
 * @param name - As it was given, with its dashes or with `RAFTDB_`.
 */
export function adviceForName(name: string, kind: 'flag' | 'env'): string {
  const [word = ''] = name.replace(/^(?:-+|RAFTDB_)/i, '').split(/[:=]/);
  // A setting without a flag is named by its variable.
  const nameOf = (setting: Setting): string => setting[kind] ?? setting.env;
  const meant = settingTable.find((setting) => squeezed(setting.name) === squeezed(word));
  if (meant !== undefined && meant[kind] !== null) {
    return `; did you mean ${meant[kind]}?`;
  }
  const bare = word.toLowerCase().replaceAll('_', '-');
  const negated = settingTable.find((setting) => setting.kind === 'flag' && `no-${setting.name}` === bare);
  if (negated !== undefined) {
    return `: write ${nameOf(negated)}=false`;
  }
  const [, advice] = otherNames.find(([names]) => names.split(' ').includes(bare)) ?? [];
  if (advice !== undefined) {
    return settingTable.reduce((text, setting) => text.replaceAll(`{${setting.name}}`, nameOf(setting)), `; ${advice}`);
  }
  const names = [...settingTable, configOption].flatMap((setting) => setting[kind] ?? []);
  const close = closestMatch(name, names, { maxDistance: 2 });
  return close === undefined ? '' : `; did you mean ${close}?`;
}

/** Normalizes a name, so that `electionTimeoutMs`, `election_timeout_ms` and `Election-Timeout-Ms` compare equal. */
function squeezed(name: string): string {
  return name.toLowerCase().replace(/[^a-z\d]/g, '');
}
