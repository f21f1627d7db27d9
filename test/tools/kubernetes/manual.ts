import { readFileSync } from 'node:fs';
import { blocksOf } from '../../support/operations/page.js';

export const manualText = readFileSync(new URL('../../../docs/operations/kubernetes.md', import.meta.url), 'utf8');

/** The commands of one code block of docs/operations/kubernetes.md, with continued lines joined. */
export function manual(section: string, block = 0): string[] {
  const found = blocksOf(manualText).filter((each) => each.section === section)[block];
  if (found === undefined) {
    throw new Error(`docs/operations/kubernetes.md has no block ${block} under "${section}"`);
  }
  return found.lines
    .join('\n')
    .replace(/\\\n */g, '')
    .split('\n');
}
