import { Injectable } from '@nestjs/common';
import { RaftService } from '../../consensus/raft.service.js';
import { Periodic } from '../../platform/lifecycle/periodic-task.js';
import type { PeriodicTask } from '../../platform/lifecycle/periodic-task.js';
import { KeyValueStore } from '../../state-machine/index.js';
import type { AccessRefusal, RequiredPermission, TokenTable } from '../../state-machine/index.js';
import type { Caller } from '../context/request-context.js';
import { Access, accessProblem } from './access.js';

/** How often an idle node checks for expired tokens, in milliseconds. */
const intervalMs = 250;

interface OpenRequest {
  readonly request: Caller;
  readonly permissions: readonly RequiredPermission[];
  readonly end: (refusal: AccessRefusal) => void;
}

/** Ends long-running requests when their credentials no longer permit them. */
@Injectable()
@Periodic({ stage: 'listening' })
export class RevocationMonitor implements PeriodicTask {
  readonly intervalMs = intervalMs;
  private readonly checked = new Set<OpenRequest>();
  private readonly unchecked = new Set<OpenRequest>();
  /** Checked requests stay authorized until the store replaces this table or `nextExpiryMs` is reached. */
  private tokens: TokenTable;
  private nextExpiryMs = Infinity;

  constructor(
    raft: RaftService,
    private readonly store: KeyValueStore,
    private readonly access: Access,
  ) {
    this.tokens = store.peek().auth.tokens;
    // Services that inject this class subscribe later, so a request is ended before they send it the new changes.
    raft.onApplied(() => {
      this.run();
    });
  }

  /**
   * Calls `end` once if the request loses a required permission.
   *
   * @returns A function to call when the request has finished.
   */
  add(request: Caller, permissions: readonly RequiredPermission[], end: OpenRequest['end']): () => void {
    const open = { request, permissions, end };
    this.unchecked.add(open);
    return () => {
      this.unchecked.delete(open);
      this.checked.delete(open);
    };
  }

  /** Waits for `work` while the request is permitted. @throws Problem UNAUTHENTICATED, FORBIDDEN. */
  during<T>(request: Caller, permissions: readonly RequiredPermission[], work: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const remove = this.add(request, permissions, (refusal) => {
        reject(accessProblem(refusal, request.client));
      });
      void work.finally(remove).then(resolve, reject);
    });
  }

  run(): void {
    const { tokens } = this.store.peek().auth;
    if (!tokens.required || this.checked.size + this.unchecked.size === 0) {
      return;
    }
    if (tokens !== this.tokens || Date.now() >= this.nextExpiryMs) {
      this.tokens = tokens;
      this.nextExpiryMs = Infinity;
      this.checked.forEach((open) => this.unchecked.add(open));
      this.checked.clear();
    }
    for (const open of this.unchecked) {
      this.unchecked.delete(open);
      this.checkOne(open);
    }
  }

  private checkOne(open: OpenRequest): void {
    const refusal = this.access.refusal(open.request, open.permissions);
    if (refusal !== null) {
      open.end(refusal);
      return;
    }
    const endsMs = this.tokens.find(open.request.client?.tokenId ?? '')?.endsMs;
    this.nextExpiryMs = Math.min(this.nextExpiryMs, endsMs ?? Infinity, open.request.client?.jwt?.endsMs ?? Infinity);
    this.checked.add(open);
  }
}
