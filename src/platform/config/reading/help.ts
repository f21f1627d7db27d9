import { revisionBump } from '../../../shared/rules/revision-bump.js';
import { settingTable } from '../table/settings.js';
import type { Setting } from '../table/settings.js';
import { acceptedValues, describeDefault } from '../values/setting-value.js';

const WIDTH = 90;
const INDENT = ' '.repeat(6);

const usage = `Usage: raftd [flags] DATA_DIR
       raftd restore FILE [--bump-revision N] [--allow-open] [flags] DATA_DIR
       raftd recover --keep NAME=HOST:PORT,... [--bump-revision N] [flags] DATA_DIR
       raftd certs --hosts HOST,... DIR

Runs one node of a raftdb cluster. Flags take one dash or two, "-id x" or "-id=x".
Each flag has an environment variable: RAFTDB_HTTP_BIND for --http-bind. The flag wins.
--config FILE (RAFTDB_CONFIG) reads variables from a .env file. The environment wins.

  raftd --id n1 --haddr host-01:8091 --raddr host-01:8089 ~/.raftdb
  raftd --id n2 --haddr host-02:8091 --raddr host-02:8089 --join host-01:8091 ~/.raftdb
`;

const commands = `restore creates the data of the first node of a new cluster from a backup, and exits.
Then start the node with the same flags.
With --root-token-file, here or at the first start, the new cluster requires tokens.

recover is for a cluster that has permanently lost its quorum. Check DNS and the network
first, because members that cannot be reached may still be running. recover makes a
stopped member the only voter of a new epoch of the cluster, and exits. Other nodes then
join it with empty disks. GET /cluster/recovery on each survivor says which one to choose.
It refuses while another member runs, unless you give --force.

Both raise the revision by N (default ${revisionBump}), so that none is reused. Unless N is
lower than that, the revision also rises to 100 times the Unix time in milliseconds.

certs creates a CA and a directory with a certificate for each host, for --tls-dir.
`;

/**
 * The page that `--help` prints, at most 90 columns wide.
 *
 * @param isAll - `--help all`: shows every setting, with its variable and what it accepts.
 */
export function helpPage(isAll: boolean): string {
  const shown = settingTable.filter(({ isCommon }) => isAll || isCommon);
  const groups = [...new Set(shown.map(({ group }) => group))].flatMap((group) => [
    `${group}:`,
    '',
    ...shown.filter((setting) => setting.group === group).flatMap(isAll ? fullEntry : shortEntry),
    '',
  ]);
  const end = isAll
    ? ['--help prints only the most used settings, --version prints the version.']
    : [
        `These are the most used of ${settingTable.length} settings. --version prints the version.`,
        'To see all settings, run: raftd --help all',
      ];
  return [usage, ...groups, commands, ...end, ''].join('\n');
}

function shortEntry(setting: Setting): string[] {
  return [`  ${nameOf(setting)}`, ...wrap(`${setting.help} Default: ${describeDefault(setting)}.`)];
}

function fullEntry(setting: Setting): string[] {
  return [
    `  ${nameOf(setting).padEnd(41)} ${setting.env}`,
    ...wrap(setting.help),
    ...wrap(`Takes ${acceptedValues(setting)}.`),
    ...wrap(`Default: ${describeDefault(setting)}.`),
    '',
  ];
}

function nameOf(setting: Setting): string {
  if (setting.flag === null) {
    return setting.kind === 'directory' ? 'DATA_DIR' : '(variable only)';
  }
  return `${setting.flag} ${placeholder(setting)}`.trimEnd();
}

function placeholder(setting: Setting): string {
  switch (setting.kind) {
    case 'id':
      return 'NAME';
    case 'address':
      return 'HOST:PORT';
    case 'bind':
      return 'HOST[:PORT]';
    case 'list':
      return {
        addresses: 'HOST:PORT,...',
        origins: 'ORIGIN,...',
        names: 'NAME,...',
        networks: 'CIDR,...',
        clientOverrides: 'CLIENT:LIMIT=N,...',
      }[setting.form];
    case 'directory':
      return 'DATA_DIR';
    case 'text':
      return {
        postgresUrl: 'URL',
        secret: 'TEXT',
        secretFile: 'FILE',
        keyFile: 'FILE',
        file: 'FILE',
        folder: 'DIR',
        schema: 'NAME',
        issuers: 'JSON',
      }[setting.form];
    case 'choice':
      return setting.choices.join('|');
    case 'integer':
      return 'N';
    case 'flag':
      return '';
  }
}

function wrap(text: string): string[] {
  const lines = text.match(new RegExp(`\\S.{0,${WIDTH - INDENT.length - 1}}(?=\\s|$)`, 'g')) ?? [];
  return lines.map((line) => INDENT + line);
}
