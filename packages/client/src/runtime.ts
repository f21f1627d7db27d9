/** Cancels a timer or removes a listener. Calling it again has no effect. */
export type Cancel = () => void;

/** The client's only source of time and randomness, so that a simulator or a test server can supply both. */
export interface Runtime {
  /** Milliseconds on a clock that never runs backwards and that counts a suspension of the machine. */
  nowMs(): number;
  /** The wall clock, as `Date.now()`. */
  dateMs(): number;
  /** Calls `callback` after `ms`. A suspension of the machine may delay the call by its whole length. */
  setTimer(callback: () => void, ms: number): Cancel;
  /** Calls `callback` once {@link nowMs} has reached `atMs`, promptly also after a suspension. */
  setAlarm(callback: () => void, atMs: number): Cancel;
  /** Calls `callback` when the events that are due now have been handled, without the delay of a timer. */
  afterTurn(callback: () => void): void;
  /** From 0 up to 1, as `Math.random()`. */
  random(): number;
  /** Visible ASCII characters that no other client generates. */
  uniqueId(): string;
}

/** `setTimeout` fires at once for a longer delay. */
const timerMsMax = 2 ** 31 - 1;

/** Timers stop while the machine is suspended, so an alarm reads the clock at least this often. */
const alarmCheckMs = 250;

/** Smaller differences between the two clocks are rounding. */
const stepMsMin = 10;

let lastOffsetMs = Date.now() - performance.now();
let suspendedMs = 0;

/** The clocks, timers and randomness of this process. */
export const systemRuntime: Runtime = {
  nowMs,
  dateMs: () => Date.now(),
  setTimer,
  setAlarm,
  afterTurn,
  random: () => Math.random(),
  uniqueId: () => Array.from(crypto.getRandomValues(new Uint32Array(3)), (part) => part.toString(36)).join('.'),
};

/** Only the wall clock shows a suspension. A wall clock that is set forward looks the same and shortens time limits, which is safe. */
function nowMs(): number {
  const beforeMs = performance.now();
  const wallMs = Date.now();
  if (Math.abs(wallMs - beforeMs - lastOffsetMs) <= stepMsMin) {
    return suspendedMs + beforeMs;
  }
  // The process can be paused between two readings, so only a step that both of them show counts.
  const afterMs = performance.now();
  if (wallMs - afterMs > lastOffsetMs + stepMsMin) {
    suspendedMs += Math.ceil(wallMs - afterMs - lastOffsetMs);
    lastOffsetMs = wallMs - afterMs;
  } else if (wallMs - beforeMs < lastOffsetMs - stepMsMin) {
    lastOffsetMs = wallMs - beforeMs;
  }
  return suspendedMs + afterMs;
}

function setTimer(callback: () => void, ms: number): Cancel {
  // Node prints a warning for a time that has passed.
  const timer = setTimeout(callback, Math.max(0, Math.min(Math.ceil(ms), timerMsMax)));
  return () => {
    clearTimeout(timer);
  };
}

/** Browsers have no `setImmediate`. There a turn ends with the code that is running. */
function afterTurn(callback: () => void): void {
  if (typeof setImmediate === 'function') {
    setImmediate(callback);
  } else {
    void Promise.resolve().then(callback);
  }
}

function setAlarm(callback: () => void, atMs: number): Cancel {
  const arm = (): Cancel => setTimer(check, Math.min(alarmCheckMs, atMs - nowMs()));
  const check = (): void => {
    if (nowMs() >= atMs) {
      callback();
    } else {
      cancel = arm();
    }
  };
  let cancel = arm();
  return () => {
    cancel();
  };
}
