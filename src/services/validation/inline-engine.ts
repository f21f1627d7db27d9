import type { Engine } from './engine.js';
import type { Evaluator } from './evaluator.js';

/** Evaluates schemas on the calling thread, without a time limit: for test servers, which have no file to start a thread from. */
export function inlineEngine(): Engine {
  let loaded: Promise<Evaluator> | undefined;
  const evaluator = (): Promise<Evaluator> =>
    (loaded ??= import('./evaluator.js').then((module) => new module.Evaluator()));
  return {
    compile: async (schema) => (await evaluator()).compile(schema),
    check: async (schema, candidates) => (await evaluator()).check(schema, candidates),
    close: () => Promise.resolve(),
  };
}
