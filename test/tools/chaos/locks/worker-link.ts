import type { ClientSurroundings } from '../workload/client.js';
import type { Finding, Observation } from '../workload/observation.js';
import { sharedClockOffsetMs, shifted } from './worker-messages.js';
import type { Granted, RenewalState, WorkerMessage } from './worker-messages.js';

/**
 * Tells the run what a worker sees. Each message is in the pipe when its method returns, so that a worker that is killed
 * has told everything it did.
 */
export class WorkerLink implements Pick<ClientSurroundings['recorder'], 'begin' | 'add' | 'find' | 'note'> {
  private readonly offsetMs = sharedClockOffsetMs();
  private begun = 0;
  /** The write that has ended and is observed next. */
  private ended: number | null = null;

  begin(observation: Observation): () => void {
    this.begun += 1;
    const id = this.begun;
    this.tell({ kind: 'begun', id, observation: shifted(observation, this.offsetMs) });
    return () => {
      this.ended = id;
    };
  }

  add(observation: Observation): void {
    const id = this.ended;
    this.ended = null;
    this.tell({ kind: 'observed', id, observation: shifted(observation, this.offsetMs) });
  }

  find(finding: Finding): void {
    this.tell({ kind: 'found', finding });
  }

  note(name: string): void {
    this.tell({ kind: 'note', name });
  }

  granted({ turn, fence, sentMs, answeredMs }: Granted): void {
    const [sent, answered] = [sentMs + this.offsetMs, answeredMs + this.offsetMs];
    this.tell({ kind: 'granted', turn, fence, sentMs: sent, answeredMs: answered });
  }

  renewal(turn: string, state: RenewalState, atMs = performance.now()): void {
    this.tell({ kind: 'renewal', turn, state, atMs: atMs + this.offsetMs });
  }

  private tell(message: WorkerMessage): void {
    process.send?.(message);
  }
}
