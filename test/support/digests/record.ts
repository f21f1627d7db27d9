/*
 * Records the digests of new logs with the compiled modules of a release:
 *
 *   npx tsx test/support/digests/record.ts CHECKOUT/build
 *
 * It never replaces recorded digests, and fails if the build gives others. Those up to level 5 are from 0.3.0 (dab5d9e),
 * those that reach level 6 from 0.4.0 (f2e9c35), level 7 from 0.5.0 (0d03131), and level 8 from 0.6.0 (98f06d7).
 * Those in `level-9/` are from 0.8.0 (bc03780).
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import { assert } from '../../../src/shared/lib/assert.js';
import type { LogDefinition } from './log.js';
import { fastLogs, recordedFile, slowLogs } from './logs.js';
import { generatorDigest, replay } from './replay.js';
import type { Engine, Recorded } from './replay.js';

const folder = process.argv[2];
assert(folder !== undefined, 'the argument is a build folder');
const engine = (await import(pathToFileURL(resolve(folder, 'state-machine/index.js')).href)) as Engine;
const all = JSON.parse(existsSync(recordedFile) ? readFileSync(recordedFile, 'utf8') : '{}') as Record<
  string,
  Recorded
>;

for (const log of [...fastLogs, ...slowLogs]) {
  const recorded = record(log);
  assert(isDeepStrictEqual((all[log.name] ??= recorded), recorded), `"${log.name}" gives its recorded digests`);
}
const lines = Object.entries(all).map(([name, recorded]) => `  ${JSON.stringify(name)}: ${JSON.stringify(recorded)}`);
writeFileSync(recordedFile, `{\n${lines.join(',\n')}\n}\n`);

function record(log: LogDefinition): Recorded {
  const checkpoints = replay(engine, log, { entry: 'apply' });
  for (const entry of ['begin', 'interrupt'] as const) {
    assert(
      isDeepStrictEqual(replay(engine, log, { entry }), checkpoints),
      `"${log.name}" gives equal digests in steps`,
    );
  }
  return { generator: generatorDigest(engine, log), reloads: harmlessReloads(log, checkpoints), checkpoints };
}

/** All checkpoints before the last if possible, otherwise the harmless one nearest to the middle, if there is one. */
function harmlessReloads(log: LogDefinition, checkpoints: readonly string[]): number[] {
  const inner = [...checkpoints.keys()].slice(0, -1);
  const distance = (checkpoint: number): number => Math.abs(checkpoint - (inner.length - 1) / 2);
  const singles = inner.toSorted((left, right) => distance(left) - distance(right)).map((checkpoint) => [checkpoint]);
  const isHarmless = (reloads: number[]): boolean => {
    try {
      return isDeepStrictEqual(replay(engine, log, { entry: 'interrupt', reloads }), checkpoints);
    } catch (error) {
      // Commands above the level of the store can leave state that its snapshots cannot hold.
      console.warn(`"${log.name}" cannot reload at ${reloads.join(', ')}: ${String(error)}`);
      return false;
    }
  };
  return [inner, ...singles].find(isHarmless) ?? [];
}
