/** Commands of `etcdctl`, `consul` and `kubectl`, with their `raftctl` equivalents. */
const words: readonly (readonly [theirs: string, ours: string])[] = [
  ['kv', ''],
  ['snapshot save', 'backup'],
  ['snapshot restore', 'restore'],
  ['endpoint status', 'status'],
  ['endpoint health', 'status'],
  ['cluster-info', 'status'],
  ['operator raft list-peers', 'member list'],
  ['operator raft remove-peer', 'member remove'],
  ['operator raft transfer-leader', 'leader transfer'],
  ['move-leader', 'leader transfer'],
  ['version', '--version'],
];

/** Maps the flags of those tools to `raftctl` flags. Consul writes its flags with a single dash. */
const flags: Readonly<Record<string, string>> = {
  '-w': '--output',
  '--write-out': '--output',
  '--command-timeout': '--timeout',
  '--endpoint': '--endpoints',
  '--http-addr': '--endpoints',
  '--ca-file': '--cacert',
  '--client-cert': '--cert',
  '--client-key': '--key',
  '--rev': '--revision',
  '--recurse': '--prefix',
  '--keys': '--keys-only',
};

/**
 * Flags that request the default behavior, each with the command on which it is dropped. On other commands they are a
 * mistake, or belong to a job that runs under a lock.
 */
const needless: ReadonlyMap<string, string> = new Map([
  ['--cluster', 'endpoint'],
  ['--print-value-only', 'get'],
]);

/** Translates aliases into `raftctl` commands and flags. Arguments after `--` are unchanged. */
export function resolveAliases(args: readonly string[]): string[] {
  const end = args.includes('--') ? args.indexOf('--') : args.length;
  const renamed = args.slice(0, end).map(renameFlag);
  const position = commandPosition(renamed);
  const command = renamed.slice(position).filter((arg) => {
    return needless.get(arg.replace(/=true$/, '')) !== (renamed[position] ?? '');
  });
  if (command[0] === 'kv') {
    translateAtFile(command);
  }
  const found = words.find(([theirs]) => theirs.split(' ').every((word, at) => command[at] === word));
  if (found !== undefined) {
    const [theirs, ours] = found;
    command.splice(0, theirs.split(' ').length, ...ours.split(' ').filter((word) => word !== ''));
  }
  const ids = end === args.length ? takeDashedTokenId(command) : [];
  return [...renamed.slice(0, position), ...command, ...ids, ...args.slice(end)];
}

/** For Consul, `@FILE` is the content of a file. Without `kv` it stays a plain string. */
function translateAtFile(command: string[]): void {
  const index = command.findIndex((arg) => arg.startsWith('@'));
  if (command[1] === 'put') {
    command.splice(2, 0, '--at-file');
  } else if (command[1] === 'import' && index !== -1) {
    command[index] = command[index]?.slice(1) ?? '';
  }
}

/**
 * Older nodes issued token ids that start with a dash. Removes such an id from `command`.
 *
 * @returns `--` and the id, so that it is not parsed as a flag; empty if there is none.
 */
function takeDashedTokenId(command: string[]): readonly string[] {
  if (command[0] !== 'token' || !command.some((arg) => ['allow', 'revoke', 'delete', 'rm'].includes(arg))) {
    return [];
  }
  const index = command.findIndex((arg, position) => {
    const isFlagValue = /^--(?!admin$)[a-z-]+$/.test(command[position - 1] ?? '');
    return /^-[\w-]{11}(\.|$)/.test(arg) && arg !== '--token-file' && !isFlagValue;
  });
  return index === -1 ? [] : ['--', ...command.splice(index, 1)];
}

function renameFlag(arg: string): string {
  const [, flag = '', value = ''] = /^(--?[a-z-]+)(=.*)?$/s.exec(arg) ?? [];
  const known = [flag, `-${flag}`].find((name) => Object.hasOwn(flags, name));
  return known === undefined ? arg : `${flags[known] ?? ''}${value}`;
}

/** The index of the command. Every flag before it takes a value, in the same argument or in the next one. */
function commandPosition(args: readonly string[]): number {
  let position = 0;
  while (args[position]?.startsWith('-') === true) {
    position += /^(--[a-z-]+|-o)$/.test(args[position] ?? '') ? 2 : 1;
  }
  return position;
}
