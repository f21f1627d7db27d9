import type { Change } from '../../../src/api/answers.js';
import type { World } from '../world.js';
import type { Served } from '../world/connection.js';

/** The store does not remember these refusals under the idempotency key. */
const forgottenStatuses = [403, 503, 507];

interface Write {
  readonly id: string;
  readonly who: string;
  /** The generation of the cluster for each time that it took effect. */
  readonly effects: number[];
  readonly responses: Served[];
  outcome: 'unknown' | 'happened' | 'notHappened';
  code: string;
}

/** Gives each write a unique value, and compares what the client reported with how often the store put that value. */
export class WriteCheck {
  private readonly writes = new Map<string, Write>();

  constructor(private readonly world: World) {}

  /** Makes one write of the value that `send` is given. @throws What `send` throws. */
  async track(who: string, send: (value: string) => Promise<unknown>): Promise<void> {
    const { dice, report, client } = this.world;
    const id = `write-${this.writes.size}`;
    const write: Write = { id, who, effects: [], responses: [], outcome: 'unknown', code: '' };
    this.writes.set(id, write);
    try {
      // Values differ in size, because a full store still accepts those that add no bytes.
      await send(id + '.'.repeat(dice.range(0, 200)));
      write.outcome = 'happened';
    } catch (error) {
      if (error instanceof client.RaftdbError) {
        write.outcome = error.mayHaveHappened ? 'unknown' : 'notHappened';
        write.code = error.code;
      }
      throw error;
    } finally {
      report.trace(`${who} ${id}: ${write.outcome} ${write.code}`);
    }
  }

  onChange(generation: number, change: Change): void {
    const write = change.type === 'put' ? this.writeIn(change.value) : undefined;
    if (write?.effects.includes(generation) === true) {
      this.world.report.violate('at-most-once', `${write.id} of ${write.who} took effect twice`);
    }
    write?.effects.push(generation);
  }

  onServed(served: Served): void {
    this.writeIn(served.request.body)?.responses.push(served);
  }

  /** Call it when no request is on its way any more. */
  finish(): void {
    const { report } = this.world;
    for (const write of this.writes.values()) {
      const { id, who, outcome, effects, code } = write;
      if (outcome === 'happened' && effects.length === 0) {
        report.violate('outcome', `${id} of ${who} succeeded without taking effect`);
      }
      if (outcome === 'notHappened' && effects.some((generation) => isKnowable(write, generation))) {
        report.violate('outcome', `${id} of ${who} took effect, but failed with ${code} and mayHaveHappened false`);
      }
      this.countCoverage(write);
    }
  }

  private countCoverage({ outcome, effects, responses, code }: Write): void {
    const met = [
      ['writeSentAgainAfterEffect', responses.filter(({ status }) => status < 300).length > 1],
      ['writeFailedWithoutEffect', outcome === 'notHappened' && effects.length === 0],
      ['writeUnclearWithEffect', outcome === 'unknown' && code !== '' && effects.length > 0],
      ['writeRefusedAtFullStore', code === 'STORAGE_FULL'],
      ['writeForbidden', code === 'FORBIDDEN'],
    ] as const;
    for (const [situation] of met.filter(([, isMet]) => isMet)) {
      this.world.report.count(situation);
    }
  }

  private writeIn(text: unknown): Write | undefined {
    return typeof text === 'string' ? this.writes.get(/write-\d+/.exec(text)?.[0] ?? '') : undefined;
  }
}

/** Whether the client could have known of an effect in this cluster: see the bounds in README.md. */
function isKnowable({ responses }: Write, generation: number): boolean {
  const own = responses.filter(({ isDuplicate }) => !isDuplicate);
  const isDecidedElsewhere = own.some((response) => response.generation !== generation && response.status === 412);
  const isByDuplicate =
    responses.some(({ isDuplicate, status }) => isDuplicate && status < 300) &&
    own.some(({ status }) => forgottenStatuses.includes(status)) &&
    own.every(({ status }) => status >= 300);
  return !isDecidedElsewhere && !isByDuplicate;
}
