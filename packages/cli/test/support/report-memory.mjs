/** Preloaded with `--expose-gc`. On SIGWINCH, the process prints how many bytes survive a collection. */
process.on('SIGWINCH', async () => {
  // The second one frees the buffers of what the first has finalized.
  for (let round = 0; round < 2; round += 1) {
    await globalThis.gc({ type: 'major', execution: 'async' });
  }
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  process.stdout.write(`live bytes: ${heapUsed + arrayBuffers}\n`);
});
