import type { HeldLock } from '../../../../packages/client/src/index.js';
import { alarmDelayMsMax } from '../kernel/simulated-process.js';
import type { Program } from '../program/program.js';
import type { World } from '../world.js';

export const semaphore = { name: 'locks/partner', limit: 2 };

interface Worker {
  readonly program: Program;
  readonly ticket: string;
  readonly calledMs: number;
  isAborted: boolean;
}

/** Requires that work starts in the order of the tickets, and that no more than the limit count on a permit. */
export class SemaphoreCheck {
  private readonly workers = new Set<Worker>();

  constructor(private readonly world: World) {}

  /** Work begins. @returns What to call when it ends. */
  enter(program: Program, held: HeldLock, calledMs: number): () => void {
    const { epoch, report } = this.world;
    const worker = { program, ticket: held.name, calledMs, isAborted: false };
    held.signal.addEventListener('abort', () => (worker.isAborted = true));
    this.workers.add(worker);

    const tickets = [...epoch.itemsAt(`${semaphore.name}/tickets/`).values()];
    const olderCount = tickets.filter(({ createRevision }) => createRevision < held.fence).length;
    if (!this.isExempt(worker) && olderCount >= semaphore.limit) {
      report.violate('semaphore', `${program.name} starts with ${held.name}, behind ${olderCount} older tickets`);
    }
    const counting = [...this.workers].filter((each) => this.countsOnPermit(each) && !this.isExempt(each));
    if (counting.length > semaphore.limit) {
      report.violate('semaphore', `${counting.map(({ ticket }) => ticket).join(', ')} work at the same time`);
    } else if (counting.length === semaphore.limit) {
      report.count('semaphoreFull');
    }
    return () => this.workers.delete(worker);
  }

  /** A process that has just resumed finds out when it reads its signal, which the check `exclusion` covers. */
  private countsOnPermit({ program: { process }, isAborted }: Worker): boolean {
    return !isAborted && process.state === 'running' && this.world.clock.nowMs - process.resumedMs > alarmDelayMsMax;
  }

  /** Whether an administrator, a restore, a recovery or a rebuild may have taken its ticket away. */
  private isExempt({ ticket, calledMs }: Worker): boolean {
    const { locks, resetMs } = this.world;
    return resetMs >= calledMs || [...locks.targetedKeys].some((key) => key.startsWith(`${ticket}/`));
  }
}
