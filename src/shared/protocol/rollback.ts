/** The command that undoes a change to a folder or a key, as raftctl and the console print it. */

/** Most keys of one import or rollback. */
export const treeKeysMax = 100_000;

export interface Rollback {
  /** A folder, or a literal prefix if it does not end with a slash. */
  readonly prefix: string;
  readonly revision: number;
  /** Further arguments. */
  readonly flags?: readonly string[];
}

/** Characters that are invisible, or that a terminal or page would act on. */
const hidden = /(?! )[\p{Cc}\p{Z}\p{Default_Ignorable_Code_Point}]/gu;

export function rollbackCommand({ prefix, revision, flags = [] }: Rollback): string {
  return `raftctl rollback --prefix ${argumentsOf(prefix, revision, prefix.endsWith('/') ? flags : ['--literal', ...flags])}`;
}

export function keyRollbackCommand(key: string, revision: number, flags: readonly string[]): string {
  return `raftctl rollback ${argumentsOf(key, revision, flags)}`;
}

function argumentsOf(name: string, revision: number, flags: readonly string[]): string {
  const options = ['--to', String(revision), ...flags];
  return (name.startsWith('-') ? [...options, '--', name] : [name, ...options]).map(shellWord).join(' ');
}

/** Quotes for a POSIX shell. Only hidden characters need the `$'...'` of bash and zsh; older shells still see a quoted word. */
function shellWord(text: string): string {
  if (/^[\w./:,-]+$/.test(text)) {
    return text;
  }
  const quoted = text
    .replaceAll("'", "'\\''")
    .replace(hidden, (character) => `'$'${encodeURIComponent(character).replaceAll('%', '\\x')}''`);
  return `'${quoted}'`;
}
