import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';

/** A block of commands in the manual. */
export interface Step {
  readonly script: string;
  /** The `text` block that follows it directly, or an empty string. */
  readonly output: string;
}

export function readPage(file: string): string {
  return readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8');
}

/** Blocks of commands of a page, by default of all its sections. */
export function commandsOf(file: string, heading = ''): string[] {
  return blocksOf(file, { language: 'sh', heading });
}

/** Blocks of code in one language of a page, by default of all its sections. */
export function blocksOf(file: string, { language, heading = '' }: { language: string; heading?: string }): string[] {
  const text = readPage(file);
  const section = text.split(/^## /m).find((each) => each.startsWith(heading)) ?? '';
  return blocksIn(heading === '' ? text : section, language);
}

export function blocksIn(text: string, language: string): string[] {
  const blocks = text.matchAll(new RegExp(`^\`\`\`${language}\\n(.*?)^\`\`\`$`, 'gms'));
  return [...blocks].map(([, code = '']) => code.trimEnd());
}

/** The text directly under a heading of any level. */
export function textUnder(file: string, heading: string): string {
  const sections = readPage(file).split(/^##+ /m);
  return sections.find((each) => each.startsWith(`${heading}\n`)) ?? '';
}

/** The steps directly under a heading of any level. @throws if there are none. */
export function stepsOf(file: string, heading: string): Step[] {
  const found = [...textUnder(file, heading).matchAll(/^```sh\n(.*?)\n```$(?:\n\n```text\n(.*?)\n```$)?/gms)];
  assert.ok(found.length > 0, `${file} has no commands under "${heading}"`);
  return found.map(([, script = '', output = '']) => ({ script, output }));
}

/**
 * Asserts that each line of the step's documented output was printed, in that order. Numbers, sizes, the widths of columns
 * and the roles of members may differ, and `...` stands for any text.
 */
export function assertOutput({ script, output }: Step, printed: string): void {
  const normalized = (text: string): string =>
    text
      .replace(/\b[\d.]+ (?:[KMGT]i)?B\b/g, 'size')
      .replace(/\d+/g, '0')
      .replace(/\b(leader|follower)\b/g, 'role')
      .replace(/ +/g, ' ');
  const lines = normalized(output)
    .split(/\n+/)
    .filter((line) => line !== '' && line !== '...')
    .map((line) => `^${line.split('...').map(escaped).join('.*')}$`);
  const message = `${script}\nshould print:\n${output}\nbut printed:\n${printed}`;
  assert.match(normalized(printed), new RegExp(lines.join('[^]*'), 'm'), message);
}

function escaped(text: string): string {
  return text.replace(/[.*+?^${}()|[\]\\]/g, String.raw`\$&`);
}
