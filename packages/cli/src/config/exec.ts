import type { ChildProcess } from 'node:child_process';
import { isatty } from 'node:tty';
import { unquoted } from '../../../client/src/exact-json.js';
import { endings } from '../command.js';
import type { Context } from '../command.js';
import { jsonOf } from '../documents/json-tree.js';
import type { JsonTree } from '../documents/json-tree.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { exitOf, spawnCommand, untilSpawned } from '../job/child.js';
import { documentOf, existingItem } from './documents.js';

export interface ExecFlags {
  readonly envPrefix?: string;
  /** Each is a comma-separated list. */
  readonly names?: readonly string[];
}

export interface VariableChoice {
  /** Empty, or ends with an underscore. */
  readonly prefix: string;
  /** Null: all members. */
  readonly names: readonly string[] | null;
}

const signals: readonly NodeJS.Signals[] = [...endings, 'SIGUSR1', 'SIGUSR2', 'SIGWINCH'];

/** A terminal sends these to the command itself, and many programs abandon a graceful shutdown at a second Ctrl-C. */
const terminalSignals: readonly NodeJS.Signals[] = ['SIGINT', 'SIGQUIT', 'SIGWINCH'];

/** `raftctl config exec`. @returns The exit code of the command. */
export async function execWithDocument(
  { client, options }: Context<ExecFlags>,
  key: string,
  command: readonly string[],
): Promise<number> {
  const choice = variableChoiceOf(options);
  const { value } = await existingItem(client, key);
  const variables = variablesOf(key, documentOf(key, value), choice);
  await client.close();
  const ignored = isatty(0) ? terminalSignals : [];
  let child: ChildProcess | null = null;
  // The listeners come first, because a signal that ended raftctl during the start would leave the command running.
  signals.forEach((name) => process.on(name, () => ignored.includes(name) || child?.kill(name)));
  child = start(command, variables);
  const [exitCode] = await Promise.all([exitOf(child), untilSpawned(child)]);
  return exitCode;
}

/** @throws CommandFailure unless the flags confine the names that the writers of the key can set. */
export function variableChoiceOf({ envPrefix = '', names = [] }: ExecFlags): VariableChoice {
  const listed = names
    .join()
    .split(',')
    .flatMap((name) => (name.trim() === '' ? [] : name.trim()));
  if (envPrefix === '' && listed.length === 0) {
    throw new CommandFailure(
      'Pass --env-prefix, such as APP_, or list the members in --names. Otherwise whoever may write the key could set variables such as NODE_OPTIONS.',
      exitCodes.wrongUse,
    );
  }
  if (!/^(?:[A-Za-z_]\w*)?$/.test(envPrefix)) {
    throw new CommandFailure(
      '--env-prefix takes letters, digits and underscores, and cannot begin with a digit.',
      exitCodes.wrongUse,
    );
  }
  // Without the underscore, the prefix N would admit NODE_OPTIONS.
  const prefix = envPrefix === '' || envPrefix.endsWith('_') ? envPrefix : `${envPrefix}_`;
  return { prefix, names: listed.length === 0 ? null : listed };
}

/** A member that is null sets no variable. Errors name no value, which may be a secret. @throws CommandFailure */
export function variablesOf(key: string, document: JsonTree, { prefix, names }: VariableChoice): Map<string, string> {
  if (!(document instanceof Map)) {
    throw new CommandFailure(`${JSON.stringify(key)} is an array. Variables need an object.`, exitCodes.refused);
  }
  const variables = new Map<string, string>();
  for (const name of names ?? document.keys()) {
    const member = document.get(name);
    if (member === undefined) {
      throw new CommandFailure(`${JSON.stringify(key)} has no member ${JSON.stringify(name)}.`, exitCodes.notFound);
    }
    if (member === 'null') {
      continue;
    }
    const text = unquoted(jsonOf(member));
    if (name.includes('=') || (name + text).includes('\0')) {
      throw new CommandFailure(
        `The member ${JSON.stringify(name)} cannot be a variable: its name contains "=", or it contains a NUL character. Change it, or list the others in --names.`,
        exitCodes.refused,
      );
    }
    variables.set(prefix + name, text);
  }
  return variables;
}

function start(command: readonly string[], variables: ReadonlyMap<string, string>): ChildProcess {
  try {
    return spawnCommand(command, { stdio: 'inherit', env: { ...process.env, ...Object.fromEntries(variables) } });
  } catch (error) {
    if (((error as Error).cause as NodeJS.ErrnoException | undefined)?.code !== 'E2BIG') {
      throw error;
    }
    throw new CommandFailure(
      'The variables are too large for this system; Linux allows 128 KiB for each. Pass large values in a file.',
      exitCodes.refused,
    );
  }
}
