/**
 * Runs a callback of the program in a microtask of its own. What it throws is an uncaught error of the program, and cannot end the client's
 * work. A promise schedules it, because fake timers hold `queueMicrotask` back.
 */
export function callBack(callback: () => void): void {
  Promise.resolve()
    .then(callback)
    .catch((error: unknown) => {
      queueMicrotask(() => {
        throw error;
      });
    });
}
