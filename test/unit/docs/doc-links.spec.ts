import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { expect, it } from '@jest/globals';
import { projectFiles } from '../../support/project-files.js';

interface Link {
  readonly source: string;
  readonly target: string;
  readonly anchor: string | undefined;
}

const files = projectFiles();

it('every relative link in a Markdown file leads to a file and a heading that exist', () => {
  const links = files.filter((file) => file.endsWith('.md')).flatMap(linksOf);
  expect(links.length).toBeGreaterThan(100);
  expect(links.filter(isBroken)).toEqual([]);
});

it('every page and section that the chart, a message or a comment names exists', () => {
  const reference = /(?:"([\w ]+)\\?" in )?\b(docs\/[\w/-]+\.md)(?:#([\w-]+))?/g;
  const links = files
    // Golden files are those of earlier releases.
    .filter((file) => !file.includes('/golden/'))
    .flatMap((source) =>
      [...readFileSync(source, 'utf8').matchAll(reference)].map(([, heading, target = '', anchor]) => ({
        source,
        target,
        anchor: heading === undefined ? anchor : anchorOf(heading),
      })),
    );
  expect(links.length).toBeGreaterThan(20);
  expect(links.filter(isBroken)).toEqual([]);
});

it.each([
  ['README.md', '.'],
  ['docs/README.md', '.'],
  ['packages/client/README.md', 'packages/client'],
  ['packages/client/API.md', 'packages/client'],
  ['packages/cli/README.md', 'packages/cli'],
  ['packages/cli/COMMANDS.md', 'packages/cli'],
])('%s links only to files of its npm package', (page, folder) => {
  const manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as { files: string[] };
  const packed = manifest.files.map((entry) => new RegExp(`^${entry.replaceAll('*', '[^/]*')}(/|$)`));
  const targets = [page, ...linksOf(page).map(({ target }) => target)].map((file) => relative(folder, file));
  expect(targets.filter((file) => !packed.some((entry) => entry.test(file)))).toEqual([]);
});

it('the index of the manual lists every page', () => {
  const index = proseOf('docs/README.md');
  const pages = files.filter((file) => /^docs\/[^/]+\/[^/]+\.md$/.test(file));
  expect(pages.length).toBeGreaterThan(20);
  expect(pages.filter((page) => !index.includes(`](${page.slice('docs/'.length)})`))).toEqual([]);
});

function linksOf(source: string): Link[] {
  return [...proseOf(source).matchAll(/(?:\]\(|^\[[^\]]+\]: )(?![a-z]+:)([^\s)#]*)(?:#([^\s)]+))?/gm)].map(
    ([, path = '', anchor]) => ({ source, target: path === '' ? source : join(dirname(source), path), anchor }),
  );
}

function proseOf(file: string): string {
  return readFileSync(file, 'utf8').replace(/^ *```.*?^ *```/gms, '');
}

function isBroken({ target, anchor }: Link): boolean {
  return !existsSync(target) || (anchor !== undefined && !anchorsOf(target).includes(anchor));
}

function anchorsOf(file: string): string[] {
  return [...proseOf(file).matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) => anchorOf(heading));
}

/** The anchor that GitHub gives a heading. */
function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');
}
