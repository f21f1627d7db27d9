import { expect, it } from '@jest/globals';
import { readPage } from '../../support/documented-commands.js';
import { canRead, sourceTexts } from '../../support/operations/source-texts.js';
import type { SourceText } from '../../support/operations/source-texts.js';

const texts = sourceTexts();
const page = readPage('docs/operations/troubleshooting.md');

/** What the last line of a process can be. What is put behind another text is none of its own. */
const lastLines = texts.filter(({ text, exitCode }) => exitCode !== null && / \w/.test(text) && !/^\0[;:]/.test(text));

/** The rows of the table of exit codes. */
const messages = [...page.matchAll(/^\| (\d) +\|([^|]*)\|/gm)].map(([, code, says = '']) => ({
  exitCode: Number(code),
  shown: quotedIn(says),
}));

/** A clause that tells the operator what to change. One that only says what to check does not count. */
const remedy =
  /[;:] (add|choose|connect|enlarge|free|give|keep|leave|make|name|restore|run|select|specify|start|stop|use) /;

/** Programs whose lines are quoted too. */
const programs = ['journalctl', 'kubectl', 'npm', 'raftctl', 'raftd', 'ssh'];

/** What stands between backticks, outside of blocks. */
function quotedIn(text: string): string[] {
  return [...text.replace(/^```.*?^```/gms, '').matchAll(/`([^`]+)`/g)].map(([, quoted = '']) => quoted);
}

/** Sentences of the program, by their form. */
function isMessage(quoted: string): boolean {
  const words = quoted.split(' ');
  return words.length > 2 && /^[a-z]+:?$/.test(words[0] ?? '') && !programs.includes(words[0] ?? '');
}

const exists = (shown: string, among: readonly SourceText[] = texts): boolean =>
  among.some((text) => canRead(text, shown));

it('every message of the table in docs/operations/troubleshooting.md is one of the program, and ends it with the code that is said', () => {
  expect(messages.flatMap(({ shown }) => shown).length).toBeGreaterThan(40);
  const unknown = messages.flatMap(({ exitCode, shown }) => {
    const ofCode = lastLines.filter((text) => text.exitCode === exitCode);
    return shown.length === 0 ? ['a row without a message'] : shown.filter((each) => !exists(each, ofCode));
  });
  expect(unknown).toEqual([]);
});

it('the table in docs/operations/troubleshooting.md has every message that ends a node and names no remedy', () => {
  const isShown = (text: SourceText): boolean =>
    messages.some(({ exitCode, shown }) => exitCode === text.exitCode && shown.some((each) => canRead(text, each)));
  expect(lastLines.length).toBeGreaterThan(30);
  expect(lastLines.filter((text) => !isShown(text) && !remedy.test(text.text))).toEqual([]);
});

it('every sentence and every code of the program that the pages quote is one', () => {
  const quoted = ['troubleshooting', 'machines', 'sizing', 'postgres'].flatMap((name) =>
    quotedIn(readPage(`docs/operations/${name}.md`)),
  );
  const sentences = quoted.filter(isMessage);
  expect(sentences.length).toBeGreaterThan(40);
  // A check of /readyz is shown with its name before it.
  const isOfCheck = (shown: string): boolean => {
    const [name = '', ...detail] = shown.split(': ');
    return detail.length > 0 && texts.some(({ text }) => text === name) && exists(detail.join(': '));
  };
  expect(sentences.filter((shown) => !exists(shown) && !isOfCheck(shown))).toEqual([]);
  const codes = quoted.filter(
    (each) =>
      /^[A-Z]+(_[A-Z]+)*$/.test(each) &&
      !/^(RAFTDB_|DATA_|(NODE_OPTIONS|PGSSLMODE|POSTGRES_URL|HADDR|RADDR)$)/.test(each),
  );
  expect(codes.length).toBeGreaterThan(3);
  expect(codes.filter((code) => !texts.some(({ text }) => text === code))).toEqual([]);
});
