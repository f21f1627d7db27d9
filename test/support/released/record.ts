/*
 * Records the responses and names of the built version, which later versions must keep:
 *
 *   npm run record:release [-- --replace]
 */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { programVersion } from '../../../src/platform/config/reading/program-version.js';
import { assert } from '../../../src/shared/lib/assert.js';
import { publicNames } from './names.js';
import { recordResponses } from './responses.js';

const folder = join('test/e2e/released', programVersion);
const responsesFile = join(folder, 'responses.json');
assert(
  !existsSync(responsesFile) || process.argv.includes('--replace'),
  `${responsesFile} exists; --replace overwrites it`,
);

const [responses, names] = await Promise.all([recordResponses(), publicNames()]);
mkdirSync(folder, { recursive: true });
writeFileSync(responsesFile, `${JSON.stringify(responses, null, 1)}\n`);
writeFileSync(join(folder, 'names.txt'), `${names.join('\n')}\n`);
console.log(`Recorded ${folder}. Move program.spec.ts there, and add what is new in this version.`);
