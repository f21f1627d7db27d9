import { AsyncLocalStorage } from 'node:async_hooks';

/**
 * Before Node.js 24, each `AsyncLocalStorage` that was ever used slows down every promise and event of the process.
 *
 * @returns A function that disables those used so far. Their next use enables them again.
 */
export function trackAsyncStorages(): () => void {
  const used = new Set<AsyncLocalStorage<unknown>>();
  const run = Reflect.get(AsyncLocalStorage.prototype, 'run');
  Object.assign(AsyncLocalStorage.prototype, {
    run(this: AsyncLocalStorage<unknown>, ...args: unknown[]): unknown {
      used.add(this);
      return Reflect.apply(run, this, args);
    },
  });
  return () => {
    used.forEach((storage) => {
      storage.disable();
    });
    used.clear();
  };
}
