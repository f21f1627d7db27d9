import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { mainFile } from './build.js';

/**
 * The options of Node.js with which a build's `npm run start:prod` starts a node: `node OPTIONS dist/main.js`. A program without that
 * script gets the options of this checkout.
 */
export function nodeOptionsOf(program: string = mainFile): string[] {
  const script = startScriptOf(program) ?? startScriptOf(mainFile) ?? '';
  return script.split(' ').slice(1, -1);
}

function startScriptOf(program: string): string | undefined {
  const file = join(program, '..', '..', 'package.json');
  if (!existsSync(file)) {
    return undefined;
  }
  const { scripts } = JSON.parse(readFileSync(file, 'utf8')) as { scripts?: Record<string, string> };
  return scripts?.['start:prod'];
}
