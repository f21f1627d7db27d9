import { Injectable } from '@nestjs/common';
import type { Count, DeletionPage, Incremented } from '../../shared/protocol/answers.js';
import { assert } from '../../shared/lib/assert.js';
import { KeyValueStore } from '../../state-machine/index.js';
import type {
  Condition,
  CurrentView,
  DeleteCommand,
  DeletePrefixCommand,
  FolderResult,
  Increment,
  IncrementRefusal,
  KeyChanges,
  KeyScope,
  Lifetime,
  PastView,
  PutCommand,
  RangeRequest,
  RangeResult,
  Result,
  StoredValue,
} from '../../state-machine/index.js';
import { Access } from '../auth/access.js';
import type { RequestContext, Caller } from '../context/request-context.js';
import { Problem } from '../context/problem.js';
import { Gateway } from '../gateway/gateway.js';
import type { Handlers, WriteOptions } from '../gateway/gateway.js';
import { linearizable, ReadBarrier } from '../gateway/read-barrier.js';
import type { Freshness } from '../gateway/read-barrier.js';
import { refuseWith, revisionGone } from '../gateway/refusals.js';
import { incrementProblem } from './increment-problem.js';

/** Ends a page before the keys and values in it are longer than this, in bytes: a response is made in memory. */
const pageBytesMax = 8 * 1024 * 1024;

/** Which state a read sees. */
export interface ReadAt {
  readonly freshness: Freshness;
  /** Null: the current one. At most `freshness.minRevision`. */
  readonly revision: number | null;
}

/** Turns what was read into a result. Stored values are views that the next write invalidates, so it must copy what it keeps. */
export type Render<Found, T> = (found: Found, view: StoreView) => T;

/** The state that a read saw. */
export interface StoreView {
  readonly revision: number;
  /** Null if the key is permanent, or the read was at a given revision. */
  readonly lifetimeOf: (key: string) => Lifetime | null;
}

export interface ListView extends StoreView {
  /** Whether a listed key had a lease or a time to live, also at a given revision. */
  readonly isExpiring: (key: string) => boolean;
}

interface ListRequest extends Omit<RangeRequest, 'bytesMax'> {
  readonly delimiter?: string;
  /** Whether the page names erased keys instead of being refused for them. Not with a delimiter. */
  readonly markErased?: boolean;
}

export type ListedPage = (RangeResult | FolderResult) & { readonly erased?: readonly string[] };

/** One of several reads that share a barrier. */
export interface KeyRead {
  readonly key: string;
  /** Null: the current one. */
  readonly revision: number | null;
}

/** What one of them found, or why it was refused. */
export type ReadOutcome = { readonly stored: StoredValue | undefined; readonly view: StoreView } | Problem;

/** A condition on the revision of one key. A revision of null means that the key does not exist. */
export interface Precondition {
  /** Null if one condition of a command cannot express it. */
  readonly asCondition: Condition | null;
  allows(modRevision: number | null): boolean;
  /** A condition that holds only at this revision, and never if that is not allowed. */
  conditionAt(modRevision: number | null): Condition;
}

export interface KeyWriteOptions extends WriteOptions {
  /** Only for a write to one key. */
  readonly precondition: Precondition | null;
}

export type WriteResult = Result<'written' | 'deleted' | 'conditionFailed'>;

type WriteCommand = PutCommand | DeleteCommand | DeletePrefixCommand;

const pass = (result: WriteResult): WriteResult => result;
const handlers: Handlers<WriteCommand, WriteResult> = { written: pass, deleted: pass, conditionFailed: pass };

/** Reads and writes keys. Every method can throw `Problem` or `ConsensusError`. */
@Injectable()
export class KeyService {
  private readonly currentLifetime = (key: string): Lifetime | null => this.store.read().keyspace.lifetimeOf(key);

  constructor(
    private readonly store: KeyValueStore,
    private readonly gateway: Gateway,
    private readonly barrier: ReadBarrier,
    private readonly access: Access,
  ) {}

  async get<T>(
    context: RequestContext,
    key: string,
    at: ReadAt,
    render: Render<StoredValue | undefined, T>,
  ): Promise<T> {
    await this.barrier.wait(context, at.freshness);
    const view = this.view(context, { key }, at);
    return render(this.valueAt(key, at), view);
  }

  /** Reads keys independently after one barrier. `render` must copy the values that it keeps. */
  getEach<T>(
    context: RequestContext,
    reads: readonly KeyRead[],
    freshness: Freshness,
    render: (outcomes: ReadOutcome[], currentRevision: number) => T,
  ): Promise<T> {
    return this.barrier.scan(context, { ...freshness, operations: reads.length }, () => {
      this.access.require(context, []);
      const outcomes = reads.map((read) => this.getOne(context, read));
      return render(outcomes, this.store.revision());
    });
  }

  list<T>(
    context: RequestContext,
    { delimiter = '', markErased = false, ...range }: ListRequest,
    at: ReadAt,
    render: (page: ListedPage, view: ListView) => T,
  ): Promise<T> {
    return this.barrier.scan(context, at.freshness, () => {
      const view = this.view(context, { prefix: range.prefix, after: range.after, delimiter, markErased }, at);
      const page = { ...range, bytesMax: pageBytesMax };
      const past = this.store.read().keyspace.historyReader.at(view.revision);
      const flat = (): ListedPage => (markErased ? past.listBesideErased(page) : this.keysAt(at).list(page));
      const found = delimiter === '' ? flat() : past.folder({ ...page, delimiter });
      return render(found, { ...view, isExpiring: (key) => past.isExpiring(key) });
    });
  }

  count(context: RequestContext, prefix: string, at: ReadAt): Promise<Count> {
    return this.barrier.scan(context, at.freshness, () => {
      const { revision } = this.view(context, { prefix }, at);
      return { count: this.keysAt(at).count(prefix), revision };
    });
  }

  /** The deleted permanent keys that the history still has. */
  deletions(
    context: RequestContext,
    range: Pick<RangeRequest, 'prefix' | 'after' | 'limit'>,
    freshness: Freshness,
  ): Promise<DeletionPage> {
    return this.barrier.scan(context, freshness, () => {
      const { revision } = this.view(context, { prefix: range.prefix }, { revision: null });
      const page = this.store.read().keyspace.historyReader.deletions(range);
      const deletions = page.deletions.map(({ timeMs, tokenName, ...deletion }) => ({
        ...deletion,
        time: timeMs === null ? null : new Date(timeMs).toISOString(),
        token: tokenName === '' ? null : tokenName,
      }));
      return { deletions, next: page.next, revision };
    });
  }

  /** The changes of one key before a revision, newest first. */
  history<T>(
    context: RequestContext,
    { key, before, limit }: { readonly key: string; readonly before: number | null; readonly limit: number },
    freshness: Freshness,
    render: Render<KeyChanges, T>,
  ): Promise<T> {
    return this.barrier.scan(context, freshness, () => {
      const view = this.view(context, { key }, { revision: null });
      return render(
        this.store.read().keyspace.historyReader.changes(key, { before, limit, bytesMax: pageBytesMax }),
        view,
      );
    });
  }

  /** Writes all entries in one step. */
  put(
    context: RequestContext,
    { entries, lifetime, isBytes }: Omit<PutCommand, 'kind' | 'condition'>,
    options: KeyWriteOptions,
  ): Promise<WriteResult> {
    return this.write(
      context,
      { kind: 'put', entries, condition: options.precondition?.asCondition ?? null, lifetime, isBytes },
      options,
    );
  }

  increment(context: RequestContext, increment: Increment, { idempotency, fence }: WriteOptions): Promise<Incremented> {
    const command = { kind: 'increment', ...increment } as const;
    const refuse = refuseWith((refusal: IncrementRefusal) => incrementProblem(refusal, command));
    return this.gateway.propose(
      context,
      { command, idempotency, fence },
      {
        incremented: ({ value, revision, remainingMs }) => ({ value, revision, remainingMs }),
        outOfRange: refuse,
        notAnInteger: refuse,
      },
    );
  }

  delete(context: RequestContext, key: string, options: KeyWriteOptions): Promise<WriteResult> {
    return this.write(context, { kind: 'delete', key, condition: options.precondition?.asCondition ?? null }, options);
  }

  /** Deletes all keys that begin with a prefix, in one step. */
  deletePrefix(context: RequestContext, prefix: string, options: WriteOptions): Promise<WriteResult> {
    return this.propose(context, { kind: 'deletePrefix', prefix }, options);
  }

  private getOne(caller: Caller, read: KeyRead): ReadOutcome {
    if ((read.revision ?? 0) > this.store.revision()) {
      return new Problem(
        'INVALID_PARAMETER',
        'This node has not reached that revision. Pass min-revision to wait for it.',
      );
    }
    try {
      const view = this.view(caller, { key: read.key }, read);
      return { stored: this.valueAt(read.key, read), view };
    } catch (error) {
      if (error instanceof Problem) {
        return error;
      }
      throw error;
    }
  }

  /** Call it in the turn in which the store is read. @throws Problem UNAUTHENTICATED, FORBIDDEN, REVISION_GONE. */
  private view(
    caller: Caller,
    scope: Exclude<KeyScope, { covers: unknown }>,
    { revision }: Pick<ReadAt, 'revision'>,
  ): StoreView {
    this.access.require(caller, [
      'key' in scope ? { access: 'read', key: scope.key } : { access: 'read', prefix: scope.prefix },
    ]);
    if (revision === null) {
      return { revision: this.store.revision(), lifetimeOf: this.currentLifetime };
    }
    const horizon = this.store.read().keyspace.horizonAfter(revision, scope);
    if (horizon !== null) {
      throw revisionGone(this.store.revision(), horizon);
    }
    return { revision, lifetimeOf: () => null };
  }

  private valueAt(key: string, at: Pick<ReadAt, 'revision'>): StoredValue | undefined {
    return at.revision === null ? this.store.read().keyspace.get(key) : this.keysAt(at).get(key);
  }

  private keysAt({ revision }: Pick<ReadAt, 'revision'>): CurrentView | PastView {
    const { keyspace } = this.store.read();
    return revision === null ? keyspace.current : keyspace.historyReader.at(revision);
  }

  private write(
    context: RequestContext,
    command: PutCommand | DeleteCommand,
    options: KeyWriteOptions,
  ): Promise<WriteResult> {
    const { precondition } = options;
    return precondition === null || command.condition !== null
      ? this.propose(context, command, options)
      : this.writeIfAllowed(context, command, precondition, options);
  }

  /**
   * Writes under a precondition that a command cannot express: on the condition that the key keeps its current revision, and again if
   * another write was faster. With an idempotency key the first result counts, since a retry gets that.
   */
  private async writeIfAllowed(
    context: RequestContext,
    command: PutCommand | DeleteCommand,
    precondition: Precondition,
    options: WriteOptions,
  ): Promise<WriteResult> {
    const key = command.kind === 'put' ? command.entries.at(0)?.key : command.key;
    assert(key !== undefined, 'a put has an entry');
    await this.barrier.wait(context, linearizable);
    let modRevision = this.store.read().keyspace.get(key)?.modRevision ?? null;
    for (;;) {
      const result = await this.propose(
        context,
        { ...command, condition: precondition.conditionAt(modRevision) },
        options,
      );
      if (
        result.kind !== 'conditionFailed' ||
        options.idempotency !== null ||
        !precondition.allows(result.modRevision)
      ) {
        return result;
      }
      modRevision = result.modRevision;
    }
  }

  private propose(
    context: RequestContext,
    command: WriteCommand,
    { idempotency, fence }: WriteOptions,
  ): Promise<WriteResult> {
    return this.gateway.propose(context, { command, idempotency, fence }, handlers);
  }
}
