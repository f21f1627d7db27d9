/*
 * Counts the bytes that a main thread allocates while a connection to the socket `$BENCH_SOCKETS/<pid>` is open. The connection gets a
 * space when the count starts, and the count after closing its own side. The contents of buffers are outside the heap, and not counted.
 */
import { createServer } from 'node:net';
import { join } from 'node:path';
import { GCProfiler, getHeapStatistics } from 'node:v8';
import { isMainThread } from 'node:worker_threads';

if (isMainThread) {
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    const stop = countAllocations();
    socket.resume().on('end', () => socket.end(String(stop())));
    socket.write(' ');
  });
  server.listen(join(process.env.BENCH_SOCKETS, String(process.pid))).unref();
}

/** @returns {() => number} Returns the growth of the heap, plus what was collected. */
function countAllocations() {
  const profiler = new GCProfiler();
  const before = getHeapStatistics().used_heap_size;
  profiler.start();
  return () => {
    let heapBytes = getHeapStatistics().used_heap_size - before;
    for (const { beforeGC, afterGC } of profiler.stop().statistics) {
      heapBytes += beforeGC.heapStatistics.usedHeapSize - afterGC.heapStatistics.usedHeapSize;
    }
    return heapBytes;
  };
}
