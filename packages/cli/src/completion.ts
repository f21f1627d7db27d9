import { Argument } from 'commander';
import type { Command } from 'commander';
import { openClient } from './connection.js';
import type { ConnectionOptions } from './connection.js';

/** Each asks this program what the last word can become. Files follow where it knows nothing. */
const scripts: Readonly<Record<string, string>> = {
  bash: `_raftctl() {
  local found
  COMPREPLY=()
  while IFS= read -r found; do
    printf -v found %q "$found"
    COMPREPLY+=("$found")
  done < <(raftctl complete -- "\${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null)
}
complete -o default -F _raftctl raftctl`,
  zsh: `#compdef raftctl
_raftctl() {
  compadd -- \${(f)"$(raftctl complete -- "\${(@)words[2,CURRENT]}" 2>/dev/null)"} || _files
}
compdef _raftctl raftctl`,
  fish: `complete -c raftctl -a '(raftctl complete -- (commandline -opc)[2..-1] (commandline -ct) 2>/dev/null)'`,
};

const completionHelp = `
The script completes commands, flags and keys.

Examples:
  source <(raftctl completion bash)
  source <(raftctl completion zsh)
  raftctl completion fish | source`;

/** How many keys are shown, and how long a shell waits for them. */
const keys = { max: 100, timeoutMs: 1000 };

export function addCompletion(program: Command): void {
  program
    .command('completion')
    .addArgument(new Argument('<shell>').choices(Object.keys(scripts)))
    .description('print the completion script for bash, zsh or fish')
    .addHelpText('after', completionHelp)
    .action((shell: string) => {
      process.stdout.write(`${scripts[shell] ?? ''}\n`);
    });
  program.command('complete [words...]', { hidden: true }).action(async (words: readonly string[]) => {
    const current = words.at(-1) ?? '';
    const found = await candidates(program, words.slice(0, -1), current);
    process.stdout.write(found.map((each) => (each.startsWith(current) ? `${each}\n` : '')).join(''));
  });
}

/** What can follow the words: names of commands, flags, or keys. */
async function candidates(program: Command, before: readonly string[], current: string): Promise<readonly string[]> {
  if (before.includes('--')) {
    return [];
  }
  const { operands, unknown } = program.parseOptions([...before]);
  let command = program;
  let given = 0;
  for (const word of [...operands, ...unknown].filter((each) => !each.startsWith('-'))) {
    const next = command.commands.find((each) => each.name() === word || each.aliases().includes(word));
    given += next === undefined ? 1 : 0;
    command = next ?? command;
  }
  if (current.startsWith('-')) {
    const options = [...command.options, ...program.options].flatMap(({ long }) => long ?? []);
    return [...new Set(options)];
  }
  if (command.options.some(({ long, required }) => required && long === before.at(-1))) {
    return [];
  }
  const takesKey = ['key', 'other-key', 'prefix', 'destination'].includes(
    command.registeredArguments[given]?.name() ?? '',
  );
  return takesKey ? keysFrom(program.opts(), current) : visibleNames(command);
}

function visibleNames(command: Command): readonly string[] {
  const commands = command.createHelp().visibleCommands(command);
  return command.commands.length === 0 ? [] : commands.map((each) => each.name());
}

async function keysFrom(options: ConnectionOptions, prefix: string): Promise<readonly string[]> {
  const client = openClient(options);
  const found: string[] = [];
  try {
    for await (const { key } of client.list(prefix, {
      keysOnly: true,
      pageSize: keys.max,
      timeoutMs: keys.timeoutMs,
    })) {
      // Shells read one candidate a line, and some print it unescaped.
      found.push(...(/\p{Cc}/u.test(key) ? [] : [key]));
      if (found.length >= keys.max) {
        break;
      }
    }
  } finally {
    await client.close();
  }
  return found;
}
