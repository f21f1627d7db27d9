import { describe, expect, test } from '@jest/globals';
import { Random } from '../../../src/shared/lib/random.js';
import { encodeCommand } from '../../../src/state-machine/index.js';
import type { RestoreCommand } from '../../../src/state-machine/index.js';
import { randomCommand } from '../../support/state-machine/commands.js';
import { judgeByFirstRelease } from '../../support/state-machine/first-release.js';

const random = new Random(5);
const samples = Array.from({ length: 300 }, () => randomCommand(random, { keys: 20, idempotencyKeys: 5 }));
const steps: RestoreCommand[] = [
  { kind: 'restore', id: 'r', step: 'begin', backupRevision: 7, bump: 9 },
  { kind: 'restore', id: 'r', step: 'chunk', chunk: 3, records: Uint8Array.of(1, 2, 3) },
  { kind: 'restore', id: 'r', step: 'commit', chunkCount: 4, keyCount: 1000 },
  { kind: 'restore', id: 'r', step: 'abort' },
];
const commands = [...samples, ...steps.map((command) => ({ idempotency: null, command }))];

describe('a program of version 0.1.0', () => {
  test('applies every command that needs no level', () => {
    expect(new Set(commands.map((command) => judgeByFirstRelease(encodeCommand(command))))).toEqual(
      new Set(['applies']),
    );
  });

  test('skips a known command with a further field, or without its end', () => {
    for (const bytes of commands.map(encodeCommand)) {
      expect(judgeByFirstRelease(Uint8Array.of(...bytes, 0))).toBe('skips');
      expect(judgeByFirstRelease(bytes.subarray(0, -1))).toBe('skips');
    }
  });

  test.each<[string, Uint8Array]>([
    [
      'that raises the level',
      encodeCommand({ idempotency: null, command: { kind: 'level', level: 1, revisionBump: 0 } }),
    ],
    [
      'that names who asked for it',
      encodeCommand({
        idempotency: null,
        command: { kind: 'deletePrefix', prefix: '' },
        actor: { tokenId: 't', tokenName: 'n' },
      }),
    ],
    ['of an unknown kind', Uint8Array.of(1, 0, 6)],
    ['that is an unknown step of a restore', Uint8Array.of(1, 0, 4, 5, 0, 0, 0, 1, 0x72)],
  ])('stops at a command %s', (_name, bytes) => {
    expect(judgeByFirstRelease(bytes)).toBe('stops');
  });
});
