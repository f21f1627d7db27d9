import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { COMMAND_LINE_FLAGS } from '../../../src/raftd/process/heap-flags.js';
import { mainFile } from './build.js';

/**
 * The options of Node.js with which a build's `npm run start:prod` starts a node: `node OPTIONS dist/main.js`. A program without that
 * script gets the options of this checkout.
 */
export function nodeOptionsOf(program: string = mainFile): readonly string[] {
  return startScriptOf(program)?.split(' ').slice(1, -1) ?? COMMAND_LINE_FLAGS;
}

function startScriptOf(program: string): string | undefined {
  const file = join(program, '..', '..', 'package.json');
  if (!existsSync(file)) {
    return undefined;
  }
  const { scripts } = JSON.parse(readFileSync(file, 'utf8')) as { scripts?: Record<string, string> };
  return scripts?.['start:prod'];
}
