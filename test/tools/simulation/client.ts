import { OutcomeUnknownError, OverloadedError } from '../../../src/consensus/callers/consensus.errors.js';
import type { ConsensusError } from '../../../src/consensus/callers/consensus.errors.js';
import type { Random } from '../../../src/shared/lib/random.js';
import { decodeCommand, encodeCommand, expiryLevel, historyLevel } from '../../../src/state-machine/index.js';
import type { CommandResult } from '../../../src/state-machine/index.js';
import { asTransaction } from './as-transaction.js';
import type { WriteRecord } from './checkers/client-history.js';
import type { ReadCheck } from './checkers/read-check.js';
import type { RegisterHistory } from './checkers/register-history.js';
import { exponential, pick, spread } from '../../support/draw.js';
import type { Operation, ReadLevel } from './operations.js';
import { OperationSource } from './operations.js';
import type { ProposalContent, SimProcess } from './sim-process.js';
import type { SimWorld } from './sim-world.js';
import { logRate } from './sim-world.js';

type Write = Extract<Operation, { kind: 'write' }>;
type Read = Exclude<Operation, { kind: 'write' }>;

/** How one attempt ended for the client. `lost`: no answer came. */
type AttemptEnd = 'done' | 'refused' | 'unknown' | 'lost';

/** After its timeout the client waits this long for an answer, in milliseconds. */
const graceMs = 200;

/** How often a repeatable write with an expiry has a copy that arrives late. */
const lateRate = 0.2;

/** One client: asks some node, waits for the answer, thinks, and goes on. */
export class Client {
  private readonly source: OperationSource;
  private readonly seenRevisions = new Map<string, number | null>();
  private isStopped = false;

  constructor(
    private readonly name: string,
    private readonly world: SimWorld,
    private readonly parts: {
      /** Nodes that may be asked. */
      readonly nodes: () => readonly SimProcess[];
      readonly reads: ReadCheck;
      readonly history: RegisterHistory;
      readonly random: Random;
      /** Attempts at one write before the client turns to something else. */
      readonly attemptsMax: number;
    },
  ) {
    this.source = new OperationSource(name, parts.random, world.parameters.workload);
  }

  run(): void {
    const { thinkMeanMs } = this.world.parameters.workload;
    this.world.timeline.after(exponential(this.parts.random, thinkMeanMs), () => {
      if (!this.isStopped) {
        this.perform(
          this.source.next((key) => this.seenRevisions.get(key)),
          () => {
            this.run();
          },
        );
      }
    });
  }

  /** Begins nothing new. */
  stop(): void {
    this.isStopped = true;
  }

  /** Asks for one read, or for one put, whatever else is in progress. */
  once(what: ReadLevel | 'put'): void {
    const operation: Operation = what === 'put' ? this.source.put() : { kind: 'read', level: what, key: 'k0' };
    this.perform(operation, () => undefined);
  }

  /** Performs a put that must succeed, and then a consistent read, on any node. */
  probe(onEnd: (isServed: boolean) => void): void {
    this.perform(this.source.put(), (put) => {
      this.probeRead(this.parts.attemptsMax, (isRead) => {
        onEnd(put === 'done' && isRead);
      });
    });
  }

  private probeRead(attempts: number, onEnd: (isRead: boolean) => void): void {
    this.perform({ kind: 'read', level: 'consistent', key: 'k0' }, (end) => {
      if (end === 'refused' && attempts > 1) {
        this.probeRead(attempts - 1, onEnd);
      } else {
        onEnd(end === 'done');
      }
    });
  }

  private perform(operation: Operation, onEnd: (end: AttemptEnd) => void): void {
    if (operation.kind === 'write') {
      const record = this.world.watch.clients.begin(operation.id, this.world.timeline.nowMs);
      if (operation.command.kind === 'put' && operation.command.condition === null) {
        const keys = [...operation.command.entries].map((entry) => entry.key);
        this.parts.history.noteWrite(operation.id, keys);
      }
      this.attemptWrite(operation, { record, attempts: 1, mayAppear: false }, onEnd);
    } else {
      this.attemptRead(operation, onEnd);
    }
  }

  private attemptWrite(
    write: Write,
    progress: { readonly record: WriteRecord; readonly attempts: number; readonly mayAppear: boolean },
    onEnd: (end: AttemptEnd) => void,
  ): void {
    const { record, attempts } = progress;
    this.ask(
      (process, end) => {
        this.note(process, `${record.id} ${write.command.kind}, attempt ${attempts}`);
        if (!progress.mayAppear) {
          this.chooseExpiry(record, process);
        }
        const resolve = (result: unknown): void => {
          if ((result as CommandResult).kind === 'expiryRejected') {
            end('refused');
          } else if (end('done')) {
            this.recordResult(write, record, { process, result: result as CommandResult });
          }
        };
        const reject = (error: ConsensusError): void => {
          end(this.endOf(error));
        };
        process.propose(
          this.contentFor(write, record, process),
          { resolve, reject },
          this.world.parameters.workload.timeoutMs,
        );
      },
      (end) => {
        const mayAppear = progress.mayAppear || end === 'unknown' || end === 'lost';
        if (end !== 'done' && attempts < this.parts.attemptsMax && (write.isRepeatable || !mayAppear)) {
          this.attemptWrite(write, { record, attempts: attempts + 1, mayAppear }, onEnd);
          return;
        }
        if (end !== 'done') {
          this.giveUp(record, mayAppear);
        }
        this.maybeDeliverLate(write, record);
        onEnd(end);
      },
    );
  }

  /** A client may choose a new expiry until an attempt has an unknown outcome (ADR 36). */
  private chooseExpiry(record: WriteRecord, { stateMachine }: SimProcess): void {
    const { parameters, watch } = this.world;
    if (parameters.hasExpiries && stateMachine.level >= expiryLevel) {
      const { random } = this.parts;
      const retentionMs = this.shortRetentionMs;
      const lifeMs = random.chance(0.8) ? retentionMs : spread(random, { from: 1, to: retentionMs });
      record.expiresMs = watch.committed.timeAt(watch.committed.lastIndex) + lifeMs;
    }
  }

  /** Delivers a copy whose response nobody reads, before or after the end of the retention. */
  private maybeDeliverLate(write: Write, record: WriteRecord): void {
    const { timeline, parameters, temper } = this.world;
    const { nodes, random } = this.parts;
    if (
      record.expiresMs === undefined ||
      !write.isRepeatable ||
      record.outcome === 'failed' ||
      !random.chance(lateRate)
    ) {
      return;
    }
    const { timeoutMs } = parameters.workload;
    timeline.after(exponential(random, (2 * this.shortRetentionMs) / logRate(parameters)), () => {
      if (!temper.isHealed && nodes().length > 0) {
        const process = pick(random, nodes());
        const ignore = (): void => undefined;
        this.note(process, `${record.id} arrives late`);
        process.propose(this.contentFor(write, record, process), { resolve: ignore, reject: ignore }, timeoutMs);
      }
    });
  }

  private contentFor(write: Write, { expiresMs }: WriteRecord, process: SimProcess): ProposalContent {
    const data = this.dataFor(write, process);
    if (expiresMs === undefined) {
      return { kind: 'command', data };
    }
    const envelope = decodeCommand(data);
    const idempotency = envelope.idempotency && { ...envelope.idempotency, retentionMs: this.shortRetentionMs };
    return { kind: 'command', data: encodeCommand({ ...envelope, idempotency, expiresMs }) };
  }

  /** The retention of writes with an expiry. Few runs last long enough for a copy to arrive after the usual one. */
  private get shortRetentionMs(): number {
    return Math.floor(this.world.parameters.workload.idempotencyRetentionMs / 10);
  }

  /** Where the level allows it, a node may say in a command who asked for it, or write by a transaction. */
  private dataFor(write: Write, { stateMachine }: SimProcess): Uint8Array {
    const { random, coverage } = this.world;
    if (stateMachine.level < historyLevel || random.upgrades.chance(0.5)) {
      return write.data;
    }
    const envelope = decodeCommand(write.data);
    if (random.upgrades.chance(0.5)) {
      coverage.add('transaction');
      return encodeCommand({ ...envelope, command: asTransaction(envelope.command) });
    }
    if (envelope.idempotency !== null) {
      // An answer is remembered for the name of a token, which a client does not lose from one attempt to the next.
      return write.data;
    }
    coverage.add('actorNamed');
    return encodeCommand({ ...envelope, actor: { tokenId: this.name, tokenName: 'client' } });
  }

  private giveUp(record: WriteRecord, mayAppear: boolean): void {
    if (mayAppear) {
      record.outcome = 'unknown';
    } else {
      this.world.coverage.add('definiteFailure');
      this.world.watch.clients.fail(record);
    }
  }

  private recordResult(
    write: Write,
    record: WriteRecord,
    answer: { readonly process: SimProcess; readonly result: CommandResult },
  ): void {
    const { timeline, coverage, watch } = this.world;
    const appliedIndex = answer.process.stateMachine.lastIndex;
    watch.clients.acknowledge(record, { result: answer.result, appliedIndex, nowMs: timeline.nowMs });
    this.note(answer.process, `${record.id} gets ${JSON.stringify(answer.result)}`);
    coverage.add('writeAcknowledged');
    if (answer.result.kind === 'conditionFailed') {
      coverage.add('conditionFailed');
    } else if (answer.result.kind === 'written' && write.command.kind === 'put') {
      for (const { key } of write.command.entries) {
        this.seenRevisions.set(key, answer.result.revision);
      }
    }
  }

  private attemptRead(read: Read, onEnd: (end: AttemptEnd) => void): void {
    const begun = this.parts.reads.begin(this.name, read.level);
    this.ask((process, end) => {
      const show = (): void => {
        if (end('done')) {
          this.look(read, begun, process);
        }
      };
      if (read.level === 'stale') {
        process.readStale(show);
        return;
      }
      const resolve = (): void => {
        process.afterTurn(show);
      };
      const reject = (error: ConsensusError): void => {
        end(this.endOf(error));
      };
      const confirmation = read.level === 'consistent' ? 'quorum' : 'contact';
      process.read(confirmation, { resolve, reject }, this.world.parameters.workload.timeoutMs);
    }, onEnd);
  }

  private look(read: Read, begun: ReturnType<ReadCheck['begin']>, process: SimProcess): void {
    if (read.kind === 'list') {
      this.parts.reads.list(begun, process);
      return;
    }
    const stored = this.parts.reads.value(begun, process, read.key);
    this.note(process, `${this.name} reads ${read.key} (${read.level}) at revision ${stored?.modRevision ?? 'none'}`);
    this.seenRevisions.set(read.key, stored?.modRevision ?? null);
  }

  /**
   * Asks a node and waits: for its answer, or until the client gives up.
   *
   * @param start - Gets a function that ends the attempt; it returns false where the client is gone already.
   */
  private ask(
    start: (process: SimProcess, end: (how: AttemptEnd) => boolean) => void,
    onEnd: (end: AttemptEnd) => void,
  ): void {
    const { timeline, parameters } = this.world;
    const { nodes, random } = this.parts;
    const running = nodes();
    if (running.length === 0) {
      timeline.after(50, () => {
        onEnd('refused');
      });
      return;
    }
    let isOver = false;
    const end = (how: AttemptEnd): boolean => {
      if (isOver) {
        return false;
      }
      isOver = true;
      timeline.after(how === 'done' ? 0 : exponential(random, 20), () => {
        onEnd(how);
      });
      return true;
    };
    timeline.after(parameters.workload.timeoutMs + graceMs, () => {
      end('lost');
    });
    start(pick(random, running), end);
  }

  private endOf(error: ConsensusError): AttemptEnd {
    const { coverage } = this.world;
    if (error instanceof OutcomeUnknownError) {
      coverage.add('outcomeUnknown');
      return 'unknown';
    }
    if (error instanceof OverloadedError) {
      coverage.add('overloaded');
    }
    return 'refused';
  }

  private note(process: SimProcess, detail: string): void {
    this.world.trace.note({ atMs: this.world.timeline.nowMs, node: process.nodeId, what: 'client', detail });
  }
}
