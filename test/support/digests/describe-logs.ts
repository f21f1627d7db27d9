import { readFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { encodeCommand, KeyValueStore, schemaBlock } from '../../../src/state-machine/index.js';
import type { LogDefinition } from './log.js';
import { recordedFile } from './logs.js';
import { generatorDigest, replay } from './replay.js';
import type { Mode, Recorded } from './replay.js';

const engine = { KeyValueStore, encodeCommand, schemaBlock };

/** Declares the tests that compare each log with its recorded digests. */
export function describeLogs(logs: readonly LogDefinition[]): void {
  const all = JSON.parse(readFileSync(recordedFile, 'utf8')) as Record<string, Recorded | undefined>;

  describe.each(logs.map((log) => [log.name, log] as const))('%s', (name, log) => {
    const { generator, checkpoints = [], reloads = [] } = all[name] ?? {};
    const modes: [string, Mode][] = [
      ['through apply', { entry: 'apply' }],
      ['in steps', { entry: 'begin' }],
    ];
    if (reloads.length > 0) {
      modes.push(['with interrupted steps and reloads from snapshots', { entry: 'interrupt', reloads }]);
    }

    it('has the recorded commands: neither the generator nor the encoder has changed', () => {
      expect(generatorDigest(engine, log)).toBe(generator);
    });

    it.each(modes)('gives the recorded digests %s', (_how, mode) => {
      expect(firstDifference(replay(engine, log, mode), checkpoints, log.interval)).toBeNull();
    });
  });
}

function firstDifference(found: readonly string[], recorded: readonly string[], interval: number): string | null {
  const index = (found.length > recorded.length ? found : recorded).findIndex((_, at) => found[at] !== recorded[at]);
  return index < 0 ? null : `diverges within commands ${index * interval + 1} to ${(index + 1) * interval}`;
}
