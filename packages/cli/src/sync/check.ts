import { CommandFailure, exitCodes } from '../exit-codes.js';
import { expectsPathAsArgument, ignoresPath, inlineScriptOf } from './inline-script.js';
import { runProgram } from './run-program.js';
import type { RunOptions } from './run-program.js';

const quoted = /'[^']*'|"[^"]*"/g;
const word = /(?:'[^']*'|"[^"]*"|\S)+/g;

/** The check has run to its end, and has not accepted the candidate. */
export class Rejection extends CommandFailure {}

/** The program of `config sync --check`. */
export class Check {
  private readonly program: string;
  private readonly args: readonly string[];

  /** @param line - Words that are separated by whitespace, and may be quoted. @throws CommandFailure */
  constructor(line: string) {
    const [program = '', ...args] = (line.match(word) ?? []).map((each) =>
      each.replace(quoted, (text) => text.slice(1, -1)),
    );
    const unquoted = line.replace(quoted, '');
    if (program === '' || /['"]/.test(unquoted)) {
      throw new CommandFailure(
        "--check is empty or has an unclosed quote. Write it as in --check 'nginx -t -c'.",
        exitCodes.wrongUse,
      );
    }
    // As mere arguments, the second half of `a && b` would never run, and the check could accept anything.
    if (/[|&;<>`]/.test(unquoted)) {
      throw new CommandFailure(
        '--check runs without a shell. Put pipes, redirections or several commands into a script, which gets the path as $1.',
        exitCodes.wrongUse,
      );
    }
    this.program = program;
    const withPath = args.some((each) => each.includes('%s')) ? args : [...args, '%s'];
    const script = inlineScriptOf([program, ...withPath]);
    this.args = script !== undefined && expectsPathAsArgument(script) ? [...withPath, '%s'] : withPath;
    if (script !== undefined && ignoresPath(script)) {
      throw new CommandFailure(
        'The script in --check does not use the path of the new file, so it may accept any value. Add "$1", quoted so that your own shell does not expand it.',
        exitCodes.wrongUse,
      );
    }
  }

  commandFor(candidate: string): string[] {
    return [this.program, ...this.args.map((each) => each.split('%s').join(candidate))];
  }

  /** All that the program prints goes to standard error, unless the value is concealed. @throws Rejection, or as {@link runProgram}. */
  async run(candidate: string, { concealed, ...options }: RunOptions & { readonly concealed: boolean }): Promise<void> {
    const exitCode = await runProgram(this.commandFor(candidate), {
      ...options,
      stdio: concealed ? 'ignore' : ['ignore', process.stderr.fd, process.stderr.fd],
      isDisposable: true,
    });
    options.signal.throwIfAborted();
    if (exitCode !== 0) {
      const hidden = concealed ? ' Its output is not shown, because it could quote concealed values.' : '';
      throw new Rejection(`${this.program} exited with ${String(exitCode)}.${hidden}`);
    }
  }
}
