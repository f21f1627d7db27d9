import { AsyncLocalStorage } from 'node:async_hooks';

/**
 * Before Node.js 24, each `AsyncLocalStorage` that was ever used slows down every promise and event of the process.
 *
 * @returns {() => void} A function that disables those used so far. Their next use enables them again.
 */
export function trackAsyncStorages() {
  const used = new Set();
  const { run } = AsyncLocalStorage.prototype;
  AsyncLocalStorage.prototype.run = function (...args) {
    used.add(this);
    return run.apply(this, args);
  };
  return () => {
    used.forEach((storage) => {
      storage.disable();
    });
    used.clear();
  };
}
