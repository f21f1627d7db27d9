import type { Change, Deleted, Written } from '../../../../src/shared/protocol/answers.js';
import type { Epoch, Revision } from '../cluster/epoch.js';
import type { Program } from '../program/program.js';
import type { ServerRequest } from '../traffic/exchange.js';
import { isBatch, operationsIn, statusOf } from '../traffic/operations.js';
import type { Operation } from '../traffic/operations.js';
import type { Served } from '../traffic/traffic.js';
import type { World } from '../world.js';
import { requireUnexpired } from './expiry-check.js';

/** The store does not remember these refusals under the idempotency key. */
export const forgottenStatuses = [401, 403, 404, 429, 503, 507];

export interface Caller {
  readonly program: Program;
  /** Undefined: that of the program. */
  readonly timeoutMs: number | undefined;
  /** Whether the call was aborted or its lock has expired. */
  readonly isRevoked?: () => boolean;
}

interface Effect extends Pick<Revision, 'revision' | 'entry'> {
  readonly generation: number;
  /** Whether a quorum recovery has committed an attempt that its survivor had only stored: see docs/reference/guarantees.md. */
  readonly isByRecovery: boolean;
}

interface Write {
  readonly id: string;
  readonly caller: Caller;
  readonly isDelete: boolean;
  readonly effects: Effect[];
  /** With the status of this write, if they are of a batch. */
  readonly responses: Served[];
  readonly startedMs: number;
  firstSentMs: number;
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
  track(caller: Caller, send: (value: string) => Promise<Written>): Promise<void> {
    const id = `write-${this.writes.size}`;
    // Values differ in size, because a full store still accepts those that add no bytes.
    return this.run({ id, caller, isDelete: false }, () => send(id + '.'.repeat(this.world.dice.range(0, 200))));
  }

  /** Deletes a key that is written once and deleted by no other call. @throws What `send` throws. */
  trackDelete(caller: Caller, key: string, send: () => Promise<Deleted>): Promise<void> {
    return this.run({ id: key, caller, isDelete: true }, send);
  }

  onSent(request: ServerRequest): void {
    const { report, clock } = this.world;
    for (const [write] of this.writesIn(request)) {
      if (write.outcome !== 'pending' || write.caller.isRevoked?.() === true) {
        report.violate('abort', `${nameOf(write)} was sent after its end, its abort or the expiry of its lock`);
      }
      write.firstSentMs ||= clock.nowMs;
      write.lastSentMs = clock.nowMs;
      if (write.wasBatched && !isBatch(request)) {
        report.count('batchedWriteSentAlone');
      }
      write.wasBatched = isBatch(request);
    }
  }

  onChange(change: Change, { revision, entry }: Revision): void {
    const { epoch, permissions, tokens, report, isRecovering } = this.world;
    const write = change.type === 'put' ? this.writeOfValue(change.value) : this.writes.get(change.key);
    if (write === undefined) {
      return;
    }
    const { program, timeoutMs = program.timeoutMs } = write.caller;
    // A recovery can lose the effect of one attempt and commit another, so that the write still takes effect once.
    const earlier = write.effects.filter((effect) => !(isRecovering && isLost(effect, epoch)));
    if (earlier.some(({ generation }) => generation === epoch.generation)) {
      report.violate('at-most-once', `${nameOf(write)} took effect twice`);
    } else if (earlier.some(({ generation }) => !isByDuplicate(write, generation))) {
      report.violate('one-cluster', `${nameOf(write)} took effect again in a rebuilt or recovered cluster`);
    }
    write.effects.push({ generation: epoch.generation, revision, entry, isByRecovery: isRecovering });
    permissions.onWrite(tokens.idsOf(program.tokenName), change.key);
    requireUnexpired({ ...write, name: nameOf(write), program, timeoutMs }, entry);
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
      const isExempt = ({ generation, isByRecovery }: Effect): boolean =>
        isByRecovery || isByDuplicate(write, generation);
      if (outcome === 'notHappened' && !effects.every(isExempt)) {
        const claim = code === '' ? 'deleted 0' : `${code} and mayHaveHappened false`;
        report.violate('outcome', `${nameOf(write)} took effect, but ended with ${claim}`);
      }
      this.countCoverage(write);
    }
  }

  private async run(
    given: Pick<Write, 'id' | 'caller' | 'isDelete'>,
    send: () => Promise<Written & Partial<Deleted>>,
  ): Promise<void> {
    const { report, client, clock } = this.world;
    const unsent = {
      effects: [],
      responses: [],
      startedMs: clock.nowMs,
      firstSentMs: 0,
      lastSentMs: 0,
      wasBatched: false,
    };
    const write: Write = { ...given, ...unsent, outcome: 'pending', code: '' };
    this.writes.set(write.id, write);
    try {
      const result = await send();
      write.outcome = result.deleted === 0 ? 'notHappened' : 'happened';
      if (write.outcome === 'happened') {
        this.requireEffect(write, result);
      }
    } catch (error) {
      const isKnown = error instanceof client.RaftdbError;
      write.outcome = isKnown && !error.mayHaveHappened ? 'notHappened' : 'unknown';
      write.code = isKnown ? error.code : '';
      throw error;
    } finally {
      report.trace(`${write.caller.program.name} ${write.id}: ${write.outcome} ${write.code}`);
    }
  }

  /** A success must name the revision of an effect that has happened already. */
  private requireEffect(write: Write, { revision }: Written): void {
    const { report } = this.world;
    if (write.effects.length === 0) {
      report.violate('outcome', `${nameOf(write)} succeeded without taking effect`);
    } else if (!write.effects.some((effect) => effect.revision === revision)) {
      report.violate('linearizability', `${nameOf(write)} returned the revision ${revision} of another write`);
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

/** Whether a recovery that led to this epoch has discarded the effect. */
function isLost({ generation, entry }: Effect, { origin, commits }: Epoch): boolean {
  return generation >= origin && commits[entry.index - 1]?.entry !== entry;
}

/** Whether the effect in this cluster is that of a duplicate whose original was refused: see docs/reference/guarantees.md. */
function isByDuplicate({ responses }: Write, generation: number): boolean {
  const successes = responses.filter((response) => response.epoch?.generation === generation && response.status < 300);
  const refusals = responses.filter(({ isDuplicate, status }) => !isDuplicate && forgottenStatuses.includes(status));
  return (
    successes.every(({ isDuplicate }) => isDuplicate) &&
    refusals.some(({ request }) => request === successes[0]?.request)
  );
}
