import { describe, expect, test } from '@jest/globals';
import { ClientHistory } from '../../tools/simulation/checkers/client-history.js';

const retentionMs = 1000;

function executeTwice({ againMs, ...expiry }: { againMs: number; expiresMs?: number }): () => void {
  const history = new ClientHistory(retentionMs);
  Object.assign(history.begin('write', 0), expiry);
  history.noteEffect('write', { index: 1, timeMs: 0, result: { kind: 'noted' } });
  return () => {
    history.noteEffect('write', { index: 2, timeMs: againMs, result: { kind: 'noted' } });
  };
}

describe('a second effect of a write', () => {
  test('without an expiry is accepted only after the retention', () => {
    expect(executeTwice({ againMs: retentionMs - 1 })).toThrow('two effects');
    expect(executeTwice({ againMs: retentionMs })).not.toThrow();
  });

  test('with an expiry is a violation even after the retention', () => {
    expect(executeTwice({ againMs: retentionMs, expiresMs: retentionMs })).toThrow('two effects');
  });
});
