/*
 * Counts the work of a main thread, for as long as a connection to the socket `$BENCH_COUNTERS/<pid>` is open. The connection names a
 * counter, gets one byte when that runs, and gets its figures after closing its own side.
 */
import { createHook, executionAsyncResource } from 'node:async_hooks';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { GCProfiler, getHeapStatistics } from 'node:v8';
import { isMainThread } from 'node:worker_threads';

const counters = { callbacks: countCallbacks, allocations: countAllocations };

if (isMainThread) {
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    socket.on('data', (name) => {
      const stop = counters[name]();
      socket.on('end', () => socket.end(JSON.stringify(stop())));
      socket.write(' ');
    });
  });
  server.listen(join(process.env.BENCH_COUNTERS, String(process.pid))).unref();
}

/** A step is a callback from the event loop or the HTTP parser. A tick is one of `process.nextTick` or `queueMicrotask`. */
function countCallbacks() {
  const counts = { steps: 0, ticks: 0, promises: 0 };
  const ticks = new Set();
  let depth = 0;
  const hook = createHook({
    init(id, type) {
      if (type === 'PROMISE') {
        counts.promises += 1;
      } else if (type === 'TickObject' || type === 'Microtask') {
        ticks.add(id);
      }
    },
    before(id) {
      if (ticks.delete(id)) {
        counts.ticks += 1;
      } else if (depth === 0 && !(executionAsyncResource() instanceof Promise)) {
        counts.steps += 1;
      }
      depth += 1;
    },
    after() {
      // The hook starts inside a callback.
      depth = Math.max(0, depth - 1);
    },
  }).enable();
  return () => {
    hook.disable();
    return counts;
  };
}

/** The growth of the JavaScript heap, plus what was collected. The contents of buffers are outside it. */
function countAllocations() {
  const profiler = new GCProfiler();
  const before = getHeapStatistics().used_heap_size;
  profiler.start();
  return () => {
    let heapBytes = getHeapStatistics().used_heap_size - before;
    for (const { beforeGC, afterGC } of profiler.stop().statistics) {
      heapBytes += beforeGC.heapStatistics.usedHeapSize - afterGC.heapStatistics.usedHeapSize;
    }
    return { heapBytes };
  };
}
