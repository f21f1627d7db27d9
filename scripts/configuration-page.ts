import { exitCodes } from '../src/raftd/exit-codes.js';
import { boundOf, settingRelations } from '../src/platform/config/table/setting-relations.js';
import { flagOf, settingTable } from '../src/platform/config/table/settings.js';
import type { Setting } from '../src/platform/config/table/settings.js';
import { acceptedValues, describeDefault } from '../src/platform/config/values/setting-value.js';

/** The meaning of every code. A new code needs a line here to compile. */
const exitMeanings: Readonly<Record<keyof typeof exitCodes, string>> = {
  failure: 'an error that no other code covers',
  settingsRefused:
    'the command line, a setting or a certificate is refused, or the encryption key of the data is missing',
  dataUnusable: 'the data directory or the Postgres server cannot be used, or another process uses the data',
  portInUse: 'a port is in use, or an address does not belong to this machine',
  dataRefused: 'the data are damaged, belong to another node, or come from a newer version; nothing was changed',
  storageFailed:
    'the disk failed, or the Postgres server failed while the node was starting; the next start finds out whether the last write is stored',
  refused: 'the cluster refuses this node, or an empty node would have bootstrapped a second cluster',
};

const codeNames = Object.keys(exitMeanings) as (keyof typeof exitCodes)[];

const fileSection = `## Configuration file

\`--config FILE\`, or \`RAFTDB_CONFIG\`, reads variables from a \`.env\` file at startup. \`raftd restore\` and \`raftd recover\` take it too.
Repeat the flag for several files; a later one wins. Start from
[.env.example](../../.env.example).

\`\`\`ini
RAFTDB_ID=node01
RAFTDB_DATA_DIR=/var/lib/raftdb # a comment
export OTEL_EXPORTER_OTLP_ENDPOINT="http://localhost:4318"
\`\`\`

- The file is UTF-8, or UTF-16 with a byte order mark. It has any line ends, and at most 1 MiB. Relative paths start at the working directory.
- Only \`RAFTDB_*\` and \`OTEL_*\` are read. Other variables, such as \`NODE_OPTIONS\` and \`PGSSLMODE\`, cause a warning: set them in the environment.
- Put passwords in single quotes. \`$\` is never expanded. An unquoted \`#\` inside a value, and an escape in double quotes, are refused.
- A malformed line, an unknown setting, a wrong value, or two values for one name are refused with the file and line.
- The log names each line that a flag or the environment overrides. The container image sets \`RAFTDB_DATA_DIR\` itself.
`;

/** The text of docs/reference/settings.md, made from the table of settings. */
export function configurationPage(): string {
  return [
    '# Node settings',
    '',
    '<!-- Made from src/platform/config/table/ by `npm run docs:make`; change it there. -->',
    '',
    '`raftd [flags] DATA_DIR` runs one node. Flags take one dash or two, `-id x` or `-id=x`. A flag wins over its environment',
    'variable, and the variable over the configuration file.',
    '',
    'Each entry gives the variable, default and range. Lists are comma-separated, and IPv6 addresses need brackets. A switch',
    'takes `true` or `false`, or nothing for true. Write sizes in bytes. Defaults marked † shrink if `--memory-bytes` is low.',
    '',
    fileSection,
    ...sections('Most used settings', ({ isCommon }) => isCommon),
    ...sections('All other settings', ({ isCommon }) => !isCommon),
    '## Settings that depend on each other',
    '',
    'Defaults adapt to satisfy these rules, except the election timeout, which must be the same on every member. Explicit values that',
    'break one are refused.',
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
    'A wrong value, an unknown flag or `RAFTDB_` variable, and a repeated flag are refused with a remedy. Variables that Kubernetes sets',
    'for Services are ignored.',
    '',
    '- Numbers are plain digits: `10s`, `64MiB` and `1_000` are refused with the number to write.',
    '- In flags and the environment, literal quotes, a Windows line end, and a space or a comment after the value are refused. Only a',
    '  password can contain quotes and spaces, and the log mentions them.',
    '- A variable that is set but empty is refused: leave it out.',

    '- The last argument wins over `RAFTDB_DATA_DIR`, and the log says so. An unlikely directory name (`status`, `true`,',
    '  `id=node01`, `host:8091`) is refused, unless the folder contains data. Write `./status` for a folder with such a name.',
    '- A variable with a similar prefix (`RAFTD_LOG_LEVEL`) is not read, and the log warns of it.',
    '',

    '## Exit codes',
    '',
    'The [last line of the output](../operations/troubleshooting.md#a-node-exits) gives the cause.',
    '',
    ...[
      '- 0: graceful shutdown, `--help` or `--version`.',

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
      ...shown.filter((setting) => setting.group === group).map(entry),
      '',
    ]),
  ];
}

function entry(setting: Setting): string {
  const usage = [setting.flag ?? setting.env, placeholderOf(setting)].join(' ').trim();
  const fallback = defaultOf(setting);
  const notes = [
    setting.flag === null ? '' : `\`${setting.env}\``,
    fallback === 'none' ? '' : `default: ${fallback}`,
    rangeOf(setting),
  ].filter((note) => note !== '');
  return `- \`${usage}\`${notes.length === 0 ? '' : ` (${notes.join('; ')})`}: ${setting.help}`;
}

/** Stands for the value after a flag. Empty where the default or the range shows its form. */
function placeholderOf(setting: Setting): string {
  if (setting.kind === 'choice') {
    return setting.choices.join('|');
  }
  if (setting.kind === 'bind') {
    return 'HOST[:PORT]';
  }
  return setting.kind === 'text' && ['file', 'secretFile', 'keyFile', 'folder'].includes(setting.form) ? 'PATH' : '';
}

function defaultOf(setting: Setting): string {
  if (setting.kind !== 'integer') {
    return describeDefault(setting);
  }
  return withoutUnit(describeDefault(setting), setting.unit).replace(', less if --memory-bytes is low', '†');
}

function rangeOf(setting: Setting): string {
  const accepted = acceptedValues(setting);
  if (setting.kind === 'integer') {
    return withoutUnit(accepted, setting.unit).replace('an integer from ', '').replace(' to ', '–');
  }
  const isObvious = ['flag', 'address', 'directory'].includes(setting.kind) || placeholderOf(setting) !== '';
  return isObvious ? '' : accepted.replace(/^one or more |, separated by commas/g, '');
}

/** Shortens "1024 (1 KiB) bytes" to "1 KiB", and "10 ms" to "10": the name of a setting has its unit. */
function withoutUnit(text: string, unit: string): string {
  return text.replace(` ${unit}`, '').replace(/\d+ \((\d+ \w+)\)/g, '$1');
}
