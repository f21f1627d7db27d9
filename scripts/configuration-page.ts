import { exitCodes } from '../src/commands/exit-codes.js';
import { boundOf, settingRelations } from '../src/config/table/setting-relations.js';
import { flagOf, settingTable } from '../src/config/table/settings.js';
import type { Setting } from '../src/config/table/settings.js';
import { acceptedValues, describeDefault } from '../src/config/values/setting-value.js';

/** The meaning of every code. A new code needs a line here to compile. */
const exitMeanings: Readonly<Record<keyof typeof exitCodes, string>> = {
  failure: 'an error that no other code covers',
  settingsRefused: 'a setting or a certificate is refused',
  dataUnusable: 'the data directory or the Postgres server cannot be used, or another process uses the data',
  portInUse: 'a port is in use, or an address does not belong to this machine',
  dataRefused: 'the data are damaged, belong to another node, or come from a newer version; nothing was changed',
  storageFailed:
    'the disk or the Postgres server failed while the node was running; the next start finds out whether the last write is stored',
  refused: 'the cluster refuses this node, or an empty node would have bootstrapped a second cluster',
};

const codeNames = Object.keys(exitMeanings) as (keyof typeof exitCodes)[];

const fileSection = `## Configuration file

\`--config FILE\`, or \`RAFTDB_CONFIG\`, reads variables from a \`.env\` file at startup. \`raftd restore\` and \`raftd recover\` take it too.
Repeat the flag for several files; a later one wins. \`npm run start:dev\` reads \`.env\` if it exists: start from
[.env.example](../.env.example).

\`\`\`ini
RAFTDB_ID=node01
RAFTDB_DATA_DIR=/var/lib/raftdb # a comment
export OTEL_EXPORTER_OTLP_ENDPOINT="http://localhost:4318"
\`\`\`

- The file is UTF-8 or UTF-16, with any line ends, and at most 1 MiB. Relative paths start at the working directory.
- Only \`RAFTDB_*\` and \`OTEL_*\` are read. Other variables, such as \`NODE_OPTIONS\` and \`PGSSLMODE\`, cause a warning: set them in the environment.
- Put passwords in single quotes. \`$\` is never expanded. An unquoted \`#\` inside a value, and an escape in double quotes, are refused.
- A malformed line, an unknown setting, a wrong value, or two values for one name are refused with the file and line.
- The log names each line that a flag or the environment overrides. The container image sets \`RAFTDB_DATA_DIR\` itself.
`;

/** The text of docs/configuration.md, made from the table of settings. */
export function configurationPage(): string {
  return [
    '# Configuration',
    '',
    '<!-- Made from src/config/table/ by `npm run docs:make`; change it there. -->',
    '',
    '`raftd [flags] DATA_DIR` runs one node. Flags take one dash or two, `-id x` or `-id=x`. A flag wins over its environment',
    'variable, and the variable over the configuration file. `raftd --help` shows the most used settings, `raftd --help all` shows every one.',
    '',
    fileSection,
    ...sections('Most used settings', ({ isCommon }) => isCommon),
    ...sections('All other settings', ({ isCommon }) => !isCommon),
    '## Settings that depend on each other',
    '',
    'These rules hold between settings. A setting that is not given follows the others: its default becomes larger or smaller until',
    'the rules hold. Given values that break a rule are refused. The election timeout never follows, because it must be the same on',
    'every member.',
    '',
    ...settingRelations.map(
      (relation) =>
        `- \`${flagOf(relation.larger)}\` is ${boundOf(relation)}\`${flagOf(relation.smaller)}\`: ${relation.reason}.`,
    ),
    '- `--remove-dead-after-ms` is 0 or at least 10 times `--election-timeout-ms`: a restart must not look like a dead node.',
    '- `--haddr` and `--raddr` are two addresses.',
    '',
    '## How values are read',
    '',
    'A value is used as it is or refused. Nothing is guessed. A wrong value, an unknown flag or `RAFTDB_` variable, and a flag that is',
    'given twice end the program with exit code 2 and one line that says what to write. Variables that Kubernetes sets for a Service',
    'whose name starts with raftdb are ignored.',
    '',
    '- Numbers are plain digits: `10s`, `64MiB` and `1_000` are refused with the number to write.',
    '- In flags and the environment, literal quotes, a Windows line end, and a space or a comment after the value are refused. Only a',
    '  password can contain quotes and spaces, and the log mentions them.',
    '- A variable that is set but empty is refused: leave it out.',
    '- `--learner false` and `--learner=false` mean the same.',
    '- The last argument wins over `RAFTDB_DATA_DIR`, and the log says so. An unlikely directory name (`status`, `true`,',
    '  `id=node01`, `host:8091`) is refused, unless the folder contains data. Write `./status` for a folder with such a name.',
    '- A variable with a similar prefix (`RAFTD_LOG_LEVEL`) is not read, and the log warns of it.',
    '',
    'Earlier releases created a folder for any text. If there are data in such a folder, the node does not start with an empty one: it',
    'ends with exit code 2 and shows the command that moves the data.',
    '',
    '## Exit codes',
    '',
    'The last line of the output says why the program ended.',
    '',
    ...[
      '- 0: graceful shutdown, `--help` or `--version`.',
      '- 2: the command line, a variable or the configuration file is wrong.',
      ...codeNames.map((name) => `- ${exitCodes[name]}: ${exitMeanings[name]}.`),
    ].sort(),
    '',
  ].join('\n');
}

function sections(title: string, isShown: (setting: Setting) => boolean): string[] {
  const shown = settingTable.filter(isShown);
  return [
    `## ${title}`,
    '',
    ...[...new Set(shown.map(({ group }) => group))].flatMap((group) => [
      `### ${group}`,
      '',
      ...shown.filter((setting) => setting.group === group).flatMap(entry),
    ]),
  ];
}

function entry(setting: Setting): string[] {
  return [
    `#### ${heading(setting)}`,
    '',
    `Variable \`${setting.env}\`. Takes ${acceptedValues(setting)}. Default: ${describeDefault(setting)}.`,
    '',
    setting.help,
    '',
  ];
}

function heading({ kind, flag, env }: Setting): string {
  if (kind === 'directory') {
    return 'Data directory (the positional argument)';
  }
  return flag === null ? `\`${env}\` (a variable only)` : `\`${flag}\``;
}
