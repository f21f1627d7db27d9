import type { Change, Deleted } from '../../../../src/api/answers.js';
import type { Program } from '../program/program.js';
import type { World } from '../world.js';
import type { Served } from '../world/connection.js';
import { isBatch, operationsIn, statusOf } from '../world/operations.js';
import type { Operation } from '../world/operations.js';
import { tickMs } from '../world/server.js';
import type { ServerRequest } from '../world/server.js';
import { driftMax } from '../world/simulated-process.js';

/** The store does not remember these refusals under the idempotency key. */
const forgottenStatuses = [401, 403, 429, 503, 507];

/** A write expires this long after the end of its timeout. */
const graceMs = 1000;

/** A client estimates the log time from a response that is at most so old. */
const sampleAgeMsMax = 30_000 / (1 - driftMax);

export interface Caller {
  readonly program: Program;
  /** Undefined: that of the program. */
  readonly timeoutMs: number | undefined;
  /** Whether the call was aborted or its lock has expired. */
  readonly isRevoked?: () => boolean;
}

interface Write {
  readonly id: string;
  readonly caller: Caller;
  readonly isDelete: boolean;
  /** The generation of the cluster for each time that it took effect. */
  readonly effects: number[];
  /** With the status of this write, if they are of a batch. */
  readonly responses: Served[];
  readonly startedMs: number;
  lastSentMs: number;
  wasBatched: boolean;
  outcome: 'pending' | 'unknown' | 'happened' | 'notHappened';
  code: string;
}

/** Gives each put a unique value and each delete a unique key, and compares what the client sent and reported with their effects. */
export class WriteCheck {
  private readonly writes = new Map<string, Write>();

  constructor(private readonly world: World) {}

  /** Makes one write of the value that `send` is given. @throws What `send` throws. */
  track(caller: Caller, send: (value: string) => Promise<unknown>): Promise<void> {
    const id = `write-${this.writes.size}`;
    return this.run({ id, caller, isDelete: false }, async () => {
      // Values differ in size, because a full store still accepts those that add no bytes.
      await send(id + '.'.repeat(this.world.dice.range(0, 200)));
      return true;
    });
  }

  /** Deletes a key that is written once and deleted by no other call. @throws What `send` throws. */
  trackDelete(caller: Caller, key: string, send: () => Promise<Deleted>): Promise<void> {
    return this.run({ id: key, caller, isDelete: true }, async () => (await send()).deleted === 1);
  }

  onSent(request: ServerRequest): void {
    const { report, clock } = this.world;
    for (const [write] of this.writesIn(request)) {
      if (write.outcome !== 'pending' || write.caller.isRevoked?.() === true) {
        report.violate('abort', `${nameOf(write)} was sent after its end, its abort or the expiry of its lock`);
      }
      write.lastSentMs = clock.nowMs;
      if (write.wasBatched && !isBatch(request)) {
        report.count('batchedWriteSentAlone');
      }
      write.wasBatched = isBatch(request);
    }
  }

  onChange(generation: number, change: Change): void {
    const write = change.type === 'put' ? this.writeOfValue(change.value) : this.writes.get(change.key);
    if (write === undefined) {
      return;
    }
    if (write.effects.includes(generation)) {
      this.world.report.violate('at-most-once', `${nameOf(write)} took effect twice`);
    } else if (write.effects.some((earlier) => !isByDuplicate(write, earlier))) {
      this.world.report.violate('one-cluster', `${nameOf(write)} took effect again in a rebuilt cluster`);
    }
    write.effects.push(generation);
    this.requireUnexpired(write);
  }

  onServed(served: Served): void {
    for (const [write, operation] of this.writesIn(served.request)) {
      const status = statusOf(operation, served);
      if (status !== null) {
        write.responses.push({ ...served, status });
      }
    }
  }

  /** Call it when no request is on its way any more. */
  finish(): void {
    const { report } = this.world;
    for (const write of this.writes.values()) {
      const { outcome, effects, code } = write;
      if (outcome === 'happened' && effects.length === 0) {
        report.violate('outcome', `${nameOf(write)} succeeded without taking effect`);
      }
      if (outcome === 'notHappened' && effects.some((generation) => !isByDuplicate(write, generation))) {
        const claim = code === '' ? 'deleted 0' : `${code} and mayHaveHappened false`;
        report.violate('outcome', `${nameOf(write)} took effect, but ended with ${claim}`);
      }
      this.countCoverage(write);
    }
  }

  /** @param send - Resolves with whether the store has changed. */
  private async run(given: Pick<Write, 'id' | 'caller' | 'isDelete'>, send: () => Promise<boolean>): Promise<void> {
    const { report, client, clock } = this.world;
    const unsent = { effects: [], responses: [], startedMs: clock.nowMs, lastSentMs: 0, wasBatched: false };
    const write: Write = { ...given, ...unsent, outcome: 'pending', code: '' };
    this.writes.set(write.id, write);
    try {
      write.outcome = (await send()) ? 'happened' : 'notHappened';
    } catch (error) {
      const isKnown = error instanceof client.RaftdbError;
      write.outcome = isKnown && !error.mayHaveHappened ? 'notHappened' : 'unknown';
      write.code = isKnown ? error.code : '';
      throw error;
    } finally {
      report.trace(`${write.caller.program.name} ${write.id}: ${write.outcome} ${write.code}`);
    }
  }

  /** The limit follows from the call and the network, so a wrong header cannot move it. */
  private requireUnexpired(write: Write): void {
    const { clock, report } = this.world;
    const { program, timeoutMs = program.timeoutMs } = write.caller;
    const overdueMs = clock.nowMs - write.startedMs - timeoutMs;
    if (overdueMs <= 0) {
      return;
    }
    report.count('writeAppliedAfterTimeout');
    const limitMs = graceMs + Math.ceil(driftMax * sampleAgeMsMax) + sampleDelayMsOf(write) + tickMs;
    if (overdueMs > limitMs) {
      report.violate(
        'expiry',
        `${nameOf(write)} took effect ${overdueMs} ms after its timeout; the limit is ${limitMs} ms`,
      );
    }
  }

  private countCoverage({ outcome, effects, responses, code, wasBatched, isDelete }: Write): void {
    const isRepeated = responses.filter(({ status }) => status < 300).length > 1;
    const met = [
      ['writeSentAgainAfterEffect', isRepeated],
      ['writeFailedWithoutEffect', outcome === 'notHappened' && effects.length === 0],
      ['writeUnclearWithEffect', outcome === 'unknown' && code !== '' && effects.length > 0],
      ['writeRefusedAtFullStore', code === 'STORAGE_FULL'],
      ['writeForbidden', code === 'FORBIDDEN'],
      ['batchedWriteSentAgainAfterEffect', wasBatched && isRepeated],
      ['batchedConditionFailed', wasBatched && code === 'CONDITION_FAILED'],
      ['batchedDelete', wasBatched && isDelete && outcome === 'happened'],
    ] as const;
    for (const [situation] of met.filter(([, isMet]) => isMet)) {
      this.world.report.count(situation);
    }
  }

  private writesIn(request: ServerRequest): (readonly [Write, Operation])[] {
    return operationsIn(request).flatMap((operation) => {
      const write = this.writes.get(operation.deletedKey ?? '') ?? this.writeOfValue(operation.text);
      return write === undefined ? [] : [[write, operation] as const];
    });
  }

  private writeOfValue(text: unknown): Write | undefined {
    return typeof text === 'string' ? this.writes.get(/write-\d+/.exec(text)?.[0] ?? '') : undefined;
  }
}

function nameOf({ id, caller, isDelete }: Write): string {
  return `${isDelete ? 'the delete of ' : ''}${id} of ${caller.program.name}`;
}

/** The longest delay of a request from whose response an attempt can have estimated the log time. */
function sampleDelayMsOf({ caller, startedMs, lastSentMs }: Write): number {
  return caller.program.transport
    .exchangesSince(startedMs - sampleAgeMsMax)
    .filter(({ request, sentMs, status }) => request.method !== 'GET' && sentMs < lastSentMs && status !== null)
    .reduce((longestMs, { connection }) => Math.max(longestMs, connection.requestDelayMs), 0);
}

/** Whether the effect in this cluster is that of a duplicate whose original was refused: see the bounds in README.md. */
function isByDuplicate({ responses }: Write, generation: number): boolean {
  const successes = responses.filter((response) => response.generation === generation && response.status < 300);
  const refusals = responses.filter(({ isDuplicate, status }) => !isDuplicate && forgottenStatuses.includes(status));
  return (
    successes.every(({ isDuplicate }) => isDuplicate) &&
    refusals.some(({ request }) => request === successes[0]?.request)
  );
}
