import { Injectable } from '@nestjs/common';
import type { OnModuleDestroy } from '@nestjs/common';
import { asError } from '../../shared/lib/as-error.js';
import { assert } from '../../shared/lib/assert.js';
import { Deferred } from '../../shared/lib/deferred.js';

/**
 * - `starting`: loads its data; nothing can be read or written.
 * - `joining`: is empty, and joins or bootstraps a cluster.
 * - `running`: takes part in its cluster.
 * - `storageUnavailable`: serves stale reads until the storage is back.
 * - `stopping`: transfers leadership and serves the last requests.
 * - `failed`: cannot continue, and is about to exit.
 */
export type NodePhase = ActivePhase | 'stopping' | 'failed';

type ActivePhase = 'starting' | 'joining' | 'running' | 'storageUnavailable';

/** The phases that may follow each phase. docs/internals/architecture.md has the diagram. */
const nextPhases: Readonly<Record<NodePhase, readonly NodePhase[]>> = {
  starting: ['joining', 'running', 'storageUnavailable', 'stopping', 'failed'],
  joining: ['running', 'stopping', 'failed'],
  running: ['starting', 'storageUnavailable', 'stopping', 'failed'],
  storageUnavailable: ['running', 'stopping', 'failed'],
  stopping: ['failed'],
  failed: [],
};

/** What to do with the data of this instance before the node starts again in the same process. */
export interface Restart {
  readonly kind: 'recover' | 'rejoin';
  readonly instanceId: string;
}

/** Owns the phase of a node, and cancels its background work when it stops or fails. */
@Injectable()
export class NodeLifecycle implements OnModuleDestroy {
  private currentPhase: NodePhase = 'starting';
  private firstFailure: Error | null = null;
  private readonly controllers: AbortController[] = [];
  private readonly signal = this.createSignal();
  private readonly failed = new Deferred<Error>();
  private readonly restartRequested = new Deferred<Restart>();

  get phase(): NodePhase {
    return this.currentPhase;
  }

  /** False for good once the node is stopping or has failed. */
  get isActive(): boolean {
    return this.currentPhase !== 'stopping' && this.currentPhase !== 'failed';
  }

  /** Null unless the node has failed. */
  get failure(): Error | null {
    return this.firstFailure;
  }

  get whenFailed(): Promise<Error> {
    return this.failed.promise;
  }

  get whenRestartRequested(): Promise<Restart> {
    return this.restartRequested.promise;
  }

  /**
   * A signal that aborts when the node stops or fails. Each provider creates one and keeps it: Node would warn about the number of
   * listeners on a shared signal.
   */
  createSignal(): AbortSignal {
    const controller = new AbortController();
    this.controllers.push(controller);
    if (!this.isActive) {
      controller.abort();
    }
    return controller.signal;
  }

  /** @throws AbortError if the node has stopped or failed while the caller was waiting. */
  enter(phase: ActivePhase): void {
    this.signal.throwIfAborted();
    this.transition(phase);
  }

  /** Fails the node if `work` rejects. A rejection during the shutdown is ignored, because that is how aborted work ends. */
  async supervise(work: Promise<void>): Promise<void> {
    try {
      await work;
    } catch (error) {
      if (this.isActive) {
        this.fail(asError(error));
      }
    }
  }

  /** Only the first failure counts. */
  fail(error: Error): void {
    if (this.firstFailure === null) {
      this.firstFailure = error;
      this.transition('failed');
      this.failed.resolve(error);
    }
  }

  /** Asks the supervisor to replace this application. Only the first request counts, and none during the shutdown. */
  requestRestart(restart: Restart): void {
    if (this.isActive) {
      this.restartRequested.resolve(restart);
    }
  }

  onModuleDestroy(): void {
    if (this.isActive) {
      this.transition('stopping');
    }
  }

  private transition(next: NodePhase): void {
    assert(nextPhases[this.currentPhase].includes(next), `the phase ${next} may follow ${this.currentPhase}`);
    this.currentPhase = next;
    if (!this.isActive) {
      for (const controller of this.controllers) {
        controller.abort();
      }
    }
  }
}
