import { readFileSync, readdirSync } from 'node:fs';
import { expect, it } from '@jest/globals';

const pages = [
  ...readdirSync('docs', { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md'))
    .map((name) => `docs/${name}`),
  'helm/README.md',
];

/** Programs whose lines people type. */
const typed = /^(curl|docker|for|helm|kubectl|npm|npx|raftctl|raftd|scp) /;

/** Lines of commands of all pages, each with its page: those between fences, and those in a sentence. */
const commands = pages.flatMap((name) => {
  const text = readFileSync(name, 'utf8');
  const fenced = [...text.matchAll(/^```\w*\n(.*?)^```/gms)].flatMap(([, block = '']) => block.split('\n'));
  const inline = [...text.replace(/^```.*?^```/gms, '').matchAll(/`([^`\n]+)`/g)].map(([, line = '']) => line);
  return [...fenced, ...inline]
    .filter((line) => typed.test(line) && !line.startsWith('raftd [flags]'))
    .map((line) => `${name}: ${line}`);
});

/** What zsh, the shell of macOS, takes for a pattern of files, and refuses where none fits. */
const pattern = /[?*[\]]/;

it('every command of the pages can be typed in zsh too: patterns are in quotes', () => {
  expect(commands.length).toBeGreaterThan(100);
  const unquoted = (line: string): string => line.replace(/'[^']*'|"[^"]*"/g, '');
  expect(commands.filter((line) => pattern.test(unquoted(line)))).toEqual([]);
});
