/* The entry point of the thread that `ThreadEngine` starts. Its first message says that it is ready. */
import { parentPort } from 'node:worker_threads';
import type { EngineRequest } from './engine.js';
import { Evaluator } from './evaluator.js';

const evaluator = new Evaluator();

parentPort?.on('message', ({ schema, candidates }: EngineRequest) => {
  parentPort?.postMessage(candidates === undefined ? evaluator.compile(schema) : evaluator.check(schema, candidates));
});
// The first compilation includes the meta-schema, which must not count towards a time limit.
evaluator.compile('true');
parentPort?.postMessage('ready');
