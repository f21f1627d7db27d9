import { format, resolveConfig } from 'prettier';
import { makeProgram } from '../packages/cli/src/program.js';

type Command = Awaited<ReturnType<typeof makeProgram>>;

/** The width of the texts in packages/cli/src/help. It replaces that of the terminal, so that every machine makes the same page. */
const columns = 100;

/** The text of packages/cli/COMMANDS.md, made from the help of every command that is not hidden. */
export async function raftctlPage(): Promise<string> {
  const text = [
    '# raftctl commands',
    '',
    '<!-- Made from packages/cli/src/commands and packages/cli/src/help by `npm run docs:make`; change it there. -->',
    '',
    'This page has the output of `raftctl COMMAND --help` for every command. The [README](README.md) covers connecting to a',
    'cluster, file formats and exit codes.',
    '',
    // The help does not show the version.
    ...sections(await makeProgram('0.0.0'), []),
  ].join('\n');
  return format(text, { ...(await resolveConfig(import.meta.url)), parser: 'markdown' });
}

/** @param path - The words between `raftctl` and the operands of the command. */
function sections(command: Command, path: readonly string[]): string[] {
  const heading = `${path.length > 1 ? '###' : '##'} ${path.length === 0 ? command.name() : path.join(' ')}`;
  const visible = command.createHelp().visibleCommands(command);
  // This leaves out the `help` that Commander adds to every group.
  const children = command.commands.filter((child) => visible.includes(child));
  return [
    ...[heading, '', '```text', helpOf(command), '```', ''],
    ...children.flatMap((child) => sections(child, [...path, child.name()])),
  ];
}

/** Unlike `helpInformation`, `outputHelp` includes the long help. */
function helpOf(command: Command): string {
  const parts: string[] = [];
  command.configureOutput({
    writeOut: (part) => parts.push(part),
    getOutHelpWidth: () => columns,
    getOutHasColors: () => false,
  });
  command.outputHelp();
  return parts.join('').trimEnd();
}
