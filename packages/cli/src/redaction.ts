import type { Command } from 'commander';
import { putSeparatorBefore } from './separator.js';

// Standard error ends up in logs, so an error must not repeat an argument that may be a value or a secret.

const hidden = '[hidden]';
/** The name of a command or an option. Tokens and root secrets are longer. */
const plainWord = /^-{0,2}[a-z][a-z-]{0,23}$/i;

/** Rewrites an error of commander, which quotes whatever argument it does not understand. */
export function redactUsageError(message: string, command: Command): string {
  const [, kind, given = '', suggestion = ''] =
    /^error: unknown (option|command) '(.*)'(\n\(Did you mean .*\)|\. Available commands: .*)?\n$/s.exec(message) ?? [];
  if (kind === undefined) {
    return message
      .replace(/^(error: too many arguments.*? but got \d+): .*/s, '$1.\n')
      .replace(/ (argument|value) '.*' is invalid/s, ' $1 is invalid');
  }
  const operands =
    kind === 'option' ? command.registeredArguments.map((argument) => argument.name().toUpperCase()) : [];
  if (operands.includes('VALUE')) {
    const example = [fullName(command), ...operands].join(' ').replace(/VALUE.*/, '-- VALUE');
    const advice = putSeparatorBefore(`a value that begins with a dash: ${example}`);
    return `error: unknown option. ${advice}${suggestion}\n`;
  }
  const [name = ''] = given.split('=');
  const remedy = operands.includes('COMMAND')
    ? `${putSeparatorBefore('the command, if the option belongs to it.')}\n`
    : '';
  return `error: unknown ${kind} ${plainWord.test(name) ? `'${name}'` : hidden}${suggestion}\n${remedy}`;
}

function fullName(command: Command): string {
  return command.parent === null ? command.name() : `${fullName(command.parent)} ${command.name()}`;
}

/**
 * Hides contents, such as a PEM or JSON, that were passed in place of a file name or another setting, the password in an address,
 * and the private key of a backup.
 *
 * @param given - The arguments and the values of the variables.
 */
export function redactContents(message: string, given: readonly string[]): string {
  return given
    .map((text) => text.replace(/^--[a-z-]+=/, '').trim())
    .flatMap((text) => (/\n|^[{[].*"/.test(text) ? [text] : (text.match(/[^/,:@]*:[^/,@]+@/g) ?? [])))
    .reduce((redacted, text) => redacted.replaceAll(text, hidden), message)
    .replace(/AGE-SECRET-KEY-[\w-]+/gi, hidden);
}

/** The cause of a file error without the path, for a path that may be a secret itself. */
export function withoutPath(error: unknown): string {
  const { code, message } = error as NodeJS.ErrnoException;
  return /^E[A-Z]+: [^,]*/.exec(message)?.[0] ?? String(code);
}

/** Where `JSON.parse` failed, if it says so. Its message is not fit to print, because it quotes the text. */
export function placeOfJsonError(error: unknown, text: string): string {
  const position = / JSON at position (\d+)(?: \(line.*\))?$/.exec((error as SyntaxError).message)?.[1];
  return position === undefined ? '' : ` on line ${text.slice(0, Number(position)).split('\n').length}`;
}
