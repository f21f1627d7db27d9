const shell = /(?:^|[/\\])(?:a|ba|da|k|mk|z)?sh(?:\.exe)?$/i;

/** The text that a POSIX shell runs with `-c`, and the words after it, which become `$0`, `$1` and so on. */
export interface InlineScript {
  readonly text: string;
  readonly parameters: readonly string[];
}

/** Also finds a shell behind a wrapper, such as `env` or `timeout`. */
export function inlineScriptOf(command: readonly string[]): InlineScript | undefined {
  const start = command.findIndex((word) => shell.test(word));
  const args = start === -1 ? [] : command.slice(start + 1);
  // The option -o takes a value, as in `-euo pipefail`.
  const end = args.findIndex((word, index) => !/^[-+]/.test(word) && !/^[-+][a-z]*o$/i.test(args[index - 1] ?? ''));
  const text = args[end];
  return text !== undefined && args.slice(0, end).some((option) => /^-[a-zA-Z]*c/.test(option))
    ? { text, parameters: args.slice(end + 1) }
    : undefined;
}

/** Whether the path arrives only as `$0`, although the script is not written for that. */
export function expectsPathAsArgument({ text, parameters }: InlineScript): boolean {
  // The idiom `"$0" "$@"` passes on all words, and must not get the path twice.
  const usesArguments = /\$\{?[1@*]/.test(text.replace(/\$\{?0\}?"? +"?\$\{?[@*]/g, ''));
  return parameters.join() === '%s' && (usesArguments || !/\$\{?0/.test(text));
}

/** Whether the script names no parameter, as happens when the user's own shell has expanded `$1`. */
export function ignoresPath({ text }: InlineScript): boolean {
  return !/%s|\$\{?[\d@*]/.test(text);
}
