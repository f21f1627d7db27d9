import { execFile } from 'node:child_process';
import { chmodSync, cpSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { copyStep, instructionsOf, lastStage, wordsOf } from '../../support/image/dockerfile.js';

const run = promisify(execFile);
const root = fileURLToPath(new URL('../../..', import.meta.url));

/** What a Dockerfile says about how its image runs. */
export interface ImagePlan {
  readonly nodeVersion: string;
  readonly workingFolder: string;
  readonly entrypoint: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly user: { readonly uid: number; readonly gid: number };
}

export function imagePlan(): ImagePlan {
  const stage = lastStage(dockerfileText());
  const only = (keyword: string): string => instructionsOf(stage, keyword).at(-1)?.getArgumentsContent() ?? '';
  const [uid = 0, gid = 0] = only('USER').split(':').map(Number);
  const pairs = instructionsOf(stage, 'ENV').flatMap(wordsOf);
  return {
    nodeVersion: stage.from.getImageTag()?.split('-')[0] ?? '',
    workingFolder: only('WORKDIR'),
    entrypoint: JSON.parse(only('ENTRYPOINT')) as string[],
    env: Object.fromEntries(pairs.map((pair) => pair.split('=', 2) as [string, string])),
    user: { uid, gid },
  };
}

/**
 * Puts into `folder` what the image would hold, without an engine: what the last stage copies, with `dist` as it was
 * built here and the packages that a production install has. What the system of the base image holds is not there.
 */
export async function assembleImage(folder: string): Promise<void> {
  const plan = imagePlan();
  for (const instruction of instructionsOf(lastStage(dockerfileText()), 'COPY')) {
    const { from, sources, target } = copyStep(instruction);
    for (const source of sources) {
      const name = from === null ? source : relative('/build', source);
      const place = join(folder, plan.workingFolder, target.endsWith('/') ? join(target, source) : target);
      if (source === '/runtime/node_modules') {
        await run(process.execPath, [join(root, 'scripts/copy-unbundled.mjs'), dirname(place)]);
      } else if (!target.startsWith('/')) {
        cpSync(join(root, name), place, { recursive: true });
      }
    }
  }
  // Otherwise only who made it could look into it.
  chmodSync(folder, 0o755);
  const dataDir = join(folder, plan.env.RAFTDB_DATA_DIR ?? '');
  mkdirSync(dataDir, { recursive: true });
}

function dockerfileText(): string {
  return readFileSync(join(root, 'Dockerfile'), 'utf8');
}
