import { expect, test } from '@jest/globals';
import type { EncodedWrite } from '../sql/batch-codec.js';
import { packRequest, unpackRequest } from './worker-protocol.js';
import type { WorkerRequest } from './worker-protocol.js';

const batch = { firstIndex: 2, lastIndex: 3, lastTerm: 4, checksum: 5, formatVersion: 6, payload: Uint8Array.of(7) };
const append: EncodedWrite = { reset: null, batches: [batch], hardState: null };

test.each<[string, Partial<EncodedWrite>, boolean]>([
  ['one batch', {}, true],
  ['no batch', { batches: [] }, false],
  ['two batches', { batches: [batch, batch] }, false],
  ['a reset', { reset: { index: 1, term: 1 } }, false],
  ['a hard state', { hardState: { currentTerm: 4, votedFor: 'a', commitIndex: 1 } }, false],
])('a write with %s reaches the worker whole', (_, more, isPacked) => {
  const request: WorkerRequest = { id: 9, name: 'writeLog', values: [{ ...append, ...more }] };
  const packed = packRequest(request);
  expect([Array.isArray(packed), unpackRequest(packed)]).toEqual([isPacked, request]);
});
