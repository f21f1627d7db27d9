import { at } from '../../../src/lib/assert.js';
import { assertOutput, stepsOf } from '../../support/documented-commands.js';
import type { Step } from '../../support/documented-commands.js';
import type { Namespace } from './namespace.js';

/** A page in docs/operations and one of its headings, such as `backups#Create a key`. */
type Section = `${string}#${string}`;

/** The commands of one code block, with continued lines joined. A here-document is part of its command. */
export function manual(section: Section, block = 0): string[] {
  const script = stepOf(section, block).script.replace(/(?:\\|(?<=\|))\n */g, ' ');
  return script.match(/^.*<<'END'\n[^]*?^END$|^.+$/gm) ?? [];
}

/** Runs code blocks, and asserts that they print what the manual shows. @returns The output of the last block. */
export async function follow(shell: Namespace, section: Section, blocks: readonly number[] = [0]): Promise<string> {
  let printed = '';
  for (const block of blocks) {
    printed = '';
    for (const command of manual(section, block)) {
      printed += `${await shell.run(command)}\n`;
    }
    assertOutput(stepOf(section, block), printed);
  }
  return printed;
}

function stepOf(section: Section, block: number): Step {
  const [page = '', heading = ''] = section.split('#');
  return at(stepsOf(`docs/operations/${page}.md`, heading), block);
}
