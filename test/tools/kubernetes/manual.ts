import assert from 'node:assert/strict';
import { parse } from 'yaml';
import { at } from '../../../src/shared/lib/assert.js';
import { assertOutput, blocksIn, stepsOf, textUnder } from '../../support/documented-commands.js';
import type { Step } from '../../support/documented-commands.js';
import type { Namespace } from './namespace.js';

/** A page, relative to docs/operations, and one of its headings, such as `backups#Create a key`. */
type Section = `${string}#${string}`;

/** The commands of one code block, with continued lines joined. A here-document is part of its command. */
export function manual(section: Section, block = 0): string[] {
  const script = stepOf(section, block).script.replace(/(?:\\|(?<=\|))\n */g, ' ');
  return script.match(/^.*<<'?END'?\n[^]*?^END$|^.+$/gm) ?? [];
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

/** The values that a section shows in its first block of YAML. */
export function valuesIn(section: Section): object {
  const [block] = blocksIn(textUnder(...locate(section)), 'yaml');
  return parse(block ?? assert.fail(`${section} shows no values`)) as object;
}

function stepOf(section: Section, block: number): Step {
  return at(stepsOf(...locate(section)), block);
}

function locate(section: Section): [file: string, heading: string] {
  const [page = '', heading = ''] = section.split('#');
  return [`docs/operations/${page}.md`, heading];
}
