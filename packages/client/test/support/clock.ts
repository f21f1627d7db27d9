import { clearInterval as clearRealInterval, setInterval as setRealInterval } from 'node:timers';
import { jest } from '@jest/globals';
import { FileQueue } from '../../../../src/shared/io/file-queue.js';
import type { Transport } from '../../src/index.js';
import { withSend } from './with-send.js';

/** Events that do not hold the clock, such as those of a watch, get ten turns of the event loop for each virtual second. */
const stepMsMax = 100;

let running: {
  readonly interval: NodeJS.Timeout;
  readonly holds: Set<Promise<unknown>>;
  readonly files: jest.SpiedFunction<FileQueue['run']>;
} | null = null;

/**
 * Installs fake timers that advance by themselves, from one timer to the next, unless {@link holdClock} stops them. Pauses then take
 * almost no real time, and neither a stall of the process nor the client's file operations take virtual time.
 *
 * A test server stays in real time, so give its leases a long ttl. Nodes from `startNode` need real timers.
 */
export function startVirtualClock(): void {
  stopVirtualClock();
  jest.useFakeTimers({ doNotFake: ['nextTick', 'queueMicrotask', 'setImmediate', 'clearImmediate'] });
  running = { interval: setRealInterval(step, 1), holds: new Set(), files: holdClockForFiles() };
}

/** Call it after the clients are closed: their timers never fire afterwards. */
export function stopVirtualClock(): void {
  clearRealInterval(running?.interval);
  running?.files.mockRestore();
  running = null;
  jest.useRealTimers();
}

export function isClockVirtual(): boolean {
  return running !== null;
}

/** Stops the virtual clock until `work` settles, which may wait for real I/O but not for a timer. */
export function holdClock<Result>(work: Promise<Result>): Promise<Result> {
  const holds = running?.holds.add(work);
  return work.finally(() => holds?.delete(work));
}

/** A transport whose responses begin in no virtual time. Long polls are exempt, because they may wait for a timer of another client. */
export function holdingClock(transport: Transport): Transport {
  return withSend(transport, (request) =>
    /[?&]wait=/.test(request.path) ? transport.send(request) : holdClock(transport.send(request)),
  );
}

/** Moves `Date.now()` and nothing else, as a suspension of the machine does. On the real clock, `jest.restoreAllMocks()` undoes it. */
export function shiftWallClock(ms: number): void {
  if (isClockVirtual()) {
    jest.setSystemTime(Date.now() + ms);
    return;
  }
  const offsetMs = Date.now() - new Date().getTime() + ms;
  jest.spyOn(Date, 'now').mockImplementation(() => new Date().getTime() + offsetMs);
}

/** The clock runs up to a hundred times as fast as real time, so an `fsync` of 50 ms would count as a hung volume. */
function holdClockForFiles(): jest.SpiedFunction<FileQueue['run']> {
  // oxlint-disable-next-line typescript/unbound-method -- It is applied to its queue.
  const { run } = FileQueue.prototype;
  return jest.spyOn(FileQueue.prototype, 'run').mockImplementation(function (this: FileQueue, ...args) {
    return holdClock(run.apply(this, args));
  });
}

function step(): void {
  if (running?.holds.size === 0) {
    const bound = setTimeout(() => undefined, stepMsMax);
    jest.advanceTimersToNextTimer();
    clearTimeout(bound);
  }
}
