import { utf8Length } from '../../values/bytes.js';
import type { Parser } from '../attempts/attempt.js';
import { clusterIdHeader } from '../call.js';
import type { Call, Operation } from '../call.js';
import type { Outlet } from '../ordering/write-order.js';
import { QueuedBatchSize, smallBatchBytesMax } from './batch-size.js';
import { BatchSupport } from './batch-support.js';
import { Batch } from './batch.js';
import type { CallParts } from './batched-call.js';
import type { Channel } from './channel.js';

/** A longer operation gains little from a batch, and would delay the others. That is not so for the queued writes to one key. */
const operationLengthMax = 4096;

/** The calls that can share a request. */
interface Group {
  readonly key: string;
  /** Its requests and batches that have not ended. */
  active: number;
  /** The batch that further calls join. */
  open: Batch | null;
}

/**
 * Combines concurrent calls for single keys into batches (ADR 31). A call leaves at once unless another of its group is in progress.
 * Otherwise it waits for the end of the turn, and travels with the calls that are made until its batch is sent.
 *
 * The callers of a batch get their results together, and usually call again together. The first of them therefore waits for a microtask:
 * sending it alone would split each burst into two requests and two disk writes.
 *
 * A call that has waited for earlier writes travels with those that are released at the same moment.
 */
export class Combiner implements Outlet {
  private readonly groups = new Map<string, Group>();
  private readonly support: BatchSupport;
  private readonly size: QueuedBatchSize;
  /** The group of the batch that has ended last, unless that had only one call. */
  private burstKey: string | null = null;

  constructor(private readonly channel: Channel) {
    this.support = new BatchSupport(channel);
    this.size = new QueuedBatchSize(channel);
  }

  /** @param parser - For the response, if the call is sent alone. */
  send(call: Call, parser: Parser): Promise<unknown> {
    const { operation } = call;
    if (operation === undefined || call.after !== undefined) {
      return this.channel.perform(call, parser).then(({ body }) => body);
    }
    const group = this.groupOf(groupKey(call));
    const hasCompany = group.active > 0 || call.hasWaited === true || group.key === this.burstKey;
    const parts = hasCompany && this.support.isLikely() ? partsOf(call, parser) : null;
    if (parts === null) {
      return this.runAlone(group, call, parser);
    }
    if (group.open?.hasCapacityFor(parts, smallBatchBytesMax) !== true) {
      group.open = this.openBatch(group, call, operation);
    }
    return group.open.add(parts);
  }

  sendBehind(call: Call, parser: Parser, previous: Promise<unknown>): Promise<unknown> | null {
    const batch = this.groups.get(groupKey(call))?.open;
    if (batch?.lastResult !== previous || call.after !== undefined) {
      return null;
    }
    const parts = partsOf(call, parser);
    return parts !== null && batch.hasCapacityFor(parts, this.size.bytesMax) ? batch.add(parts) : null;
  }

  private groupOf(key: string): Group {
    let group = this.groups.get(key);
    if (group === undefined) {
      group = { key, active: 0, open: null };
      this.groups.set(key, group);
    }
    return group;
  }

  private async runAlone(group: Group, call: Call, parser: Parser): Promise<unknown> {
    group.active += 1;
    try {
      return (await this.channel.perform(call, parser)).body;
    } finally {
      this.leave(group);
    }
  }

  private openBatch(group: Group, first: Call, { level }: Operation): Batch {
    // A full batch need not wait for the end of the turn.
    group.open?.start();
    const batch = new Batch({
      channel: this.channel,
      support: this.support,
      size: first.hasWaited === true ? this.size : null,
      first,
      level,
      onEnd: (callCount) => {
        this.burstKey = callCount > 1 ? group.key : null;
        this.leave(group);
      },
    });
    group.active += 1;
    const start = batch.start.bind(batch);
    if (first.hasWaited !== true && group.active > 1) {
      this.channel.scope.runtime.afterTurn(start);
    } else {
      void Promise.resolve().then(start);
    }
    return batch;
  }

  private leave(group: Group): void {
    group.active -= 1;
    if (group.active === 0) {
      this.groups.delete(group.key);
    } else if (group.active === 1) {
      // Under the fake timers of a test, no turn ends by itself.
      group.open?.start();
    }
  }
}

/** Deletes stay apart from puts, because a full store accepts a batch of deletes. Only the queue of one key must mix them. */
function groupKey({ method, operation, timeoutMs, hasWaited, signal, headers }: Call): string {
  const kind = operation?.level ?? (hasWaited === true ? 'queued' : method);
  const clusterId = headers?.[clusterIdHeader];
  const isExact = operation?.isExact === true;
  // A constant needs neither joining nor hashing.
  return (timeoutMs ?? signal ?? clusterId) === undefined && !isExact
    ? kind
    : `${kind} ${isExact} ${timeoutMs} ${signal === undefined} ${clusterId}`;
}

/** Null if the call cannot travel in a batch. */
function partsOf(call: Call, parser: Parser): CallParts | null {
  const { operation } = call;
  const lengthMax = call.hasWaited === true ? Infinity : operationLengthMax;
  const json = operation?.toJson(lengthMax) ?? null;
  return operation === undefined || json === null || json.length > lengthMax
    ? null
    : { call, operation, parser, json, bytes: utf8Length(json) };
}
