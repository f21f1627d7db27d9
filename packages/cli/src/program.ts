import { Command, Option } from 'commander';
import { commandSets } from './command-sets.js';
import { CommandFailure, exitCodes } from './exit-codes.js';
import { redactUsageError } from './redaction.js';
import { putSeparatorBefore } from './separator.js';

const notes = `
Run raftctl COMMAND --help for the rules, limits and examples of a command. The pages that the help
names, such as docs/operations/backups.md, are in the raftdb repository and the npm package raftdb.

Flags can also be set with environment variables, such as RAFTDB_ENDPOINTS and RAFTDB_TOKEN, or
with a profile in ~/.config/raftctl/profiles.json.

Exit codes: 1 failure, 2 invalid usage, 3 not found, 4 refused, 5 unavailable, 6 write outcome
unknown or partial.`;

/**
 * @param version - Of this program.
 * @param args - What it will parse. If they name a command, the other sets of commands are left out.
 * @throws CommanderError if the global options already end the run, as `--version` does.
 */
export async function makeProgram(version: string, args: readonly string[] = []): Promise<Command> {
  const program = withoutCommands(version);
  explainErrors(program);
  const [word = ''] = program.parseOptions([...args]).operands;
  const named = commandSets.find(({ names }) => names.includes(word));
  for (const { group, load } of named === undefined ? commandSets : [named]) {
    (await load())(program.commandsGroup(group));
  }
  program.helpCommand(true);
  program.commands.forEach((each) => {
    explainErrors(each, `raftctl ${each.name()}`);
  });
  return program;
}

function withoutCommands(version: string): Command {
  return new Command('raftctl')
    .description('The command-line client for raftdb.')
    .on('option:version', refuseGroupedVersion)
    .version(version, '-V, --version')
    .option('--endpoints <addresses>', 'comma-separated node addresses (default: localhost:8091)')
    .option('--token <token>', 'ID.SECRET; visible in the process list, so prefer --token-file')
    .option('--token-file <file>', 'file that contains a token or the root secret')
    .option('--cacert <file>', 'CA certificate to verify the nodes with')
    .option('--cert <file>', 'client certificate')
    .option('--key <file>', 'private key of the client certificate')
    .option('--profile <name>', 'read these flags from a profile')
    .option('--timeout <time>', 'request timeout, including retries (default: 15s)')
    .addOption(new Option('-o, --output <format>', 'output format').choices(['text', 'table', 'json']).default('text'))
    .addHelpText('after', notes)
    .configureHelp({ showGlobalOptions: false })
    .exitOverride();
}

/** Commander reads a value such as `-Vx7` as `-V -x7`, and would exit with 0 without storing it. */
function refuseGroupedVersion(): void {
  if (process.argv.some((argument) => /^-V./s.test(argument))) {
    throw new CommandFailure(
      `Unknown option. ${putSeparatorBefore('a value that begins with a dash.')}`,
      exitCodes.wrongUse,
    );
  }
}

/** A wrong word or flag is answered by the help of the command that it was given to. */
function explainErrors(command: Command, path = command.name()): void {
  command.showHelpAfterError(`Run \`${path} --help\` for usage.`);
  command.configureOutput({
    outputError: (message, write) => {
      write(redactUsageError(message, command));
    },
  });
  command.commands.forEach((each) => {
    explainErrors(each, `${path} ${each.name()}`);
  });
  // A group takes a word that it does not know for one of its default command, which takes none.
  command.hook('preSubcommand', ({ args: [word = ''] }) => {
    const names = command.commands.map((each) => each.name());
    const isKnown = [...names, ...command.commands.flatMap((each) => each.aliases())].includes(word);
    if (word !== '' && !word.startsWith('-') && !isKnown) {
      command.error(`error: unknown command '${word}'. Available commands: ${names.join(', ')}.`);
    }
  });
}
