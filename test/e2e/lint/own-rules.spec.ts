import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { expect, it } from '@jest/globals';
import { temporaryFolder } from '../../support/temporary-folder.js';

const proposing = 'export const send = (raft: { propose: () => void }): unknown => raft.propose;\n';
const waiting = 'export const wait = async (work: Promise<number>): Promise<number> => 1 + (await work);\n';

// A clean repository cannot show that a rule, or its list of files, has stopped matching.
it("the project's own rules report what they forbid, and only where they apply", () => {
  const folder = temporaryFolder();
  const files = {
    'src/services/kv/proposing.ts': proposing,
    'src/services/gateway/gateway.ts': proposing,
    'src/raft/waiting.ts': waiting,
    'src/consensus/waiting.ts': waiting,
    'src/consensus/comment.ts': '/** An unclosed {@link tag */\nexport const one = 1;\n',
  };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  copyFileSync('.oxlintrc.json', join(folder, '.oxlintrc.json'));
  for (const name of ['node_modules', 'scripts']) {
    symlinkSync(resolve(name), join(folder, name));
  }

  const program = resolve('node_modules/oxlint/bin/oxlint');
  const { stdout } = spawnSync(process.execPath, [program, '--format=json', 'src'], { cwd: folder, encoding: 'utf8' });

  const { diagnostics } = JSON.parse(stdout) as { diagnostics: { filename: string; code: string }[] };
  expect(new Set(diagnostics.map(({ filename, code }) => `${filename} ${code}`))).toEqual(
    new Set([
      'src/services/kv/proposing.ts raftdb(propose-by-gateway)',
      'src/raft/waiting.ts raftdb(synchronous-core)',
      'src/consensus/comment.ts raftdb(tsdoc-syntax)',
    ]),
  );
});
