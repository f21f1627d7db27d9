/* The entry point of the thread that `ThreadEngine` starts. Its first message says that it is ready. */
import { getHeapStatistics } from 'node:v8';
import { parentPort } from 'node:worker_threads';
import type { EngineRequest } from './engine.js';
import { Evaluator } from './evaluator.js';

/** Above this size of the heap and its buffers, schemas are dropped, and compiled again when they are needed. */
const cachingHeapBytesMax = 32 * 2 ** 20;

const evaluator = new Evaluator();

parentPort?.on('message', ({ schema, candidates }: EngineRequest) => {
  parentPort?.postMessage(candidates === undefined ? evaluator.compile(schema) : evaluator.check(schema, candidates));
  const { used_heap_size: heapBytes, external_memory: externalBytes } = getHeapStatistics();
  if (heapBytes + externalBytes > cachingHeapBytesMax) {
    evaluator.keepOnly(schema);
  }
});
// The first compilation includes the meta-schema, which must not count towards a time limit.
evaluator.compile('true');
parentPort?.postMessage('ready');
