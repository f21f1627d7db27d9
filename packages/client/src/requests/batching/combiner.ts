import { clusterIdHeader } from '../call.js';
import type { Call, Operation } from '../call.js';
import type { Parser } from '../sender.js';
import { BatchSupport } from './batch-support.js';
import { Batch } from './batch.js';
import type { Channel } from './channel.js';

/** A longer operation gains little from a batch, and would delay the others. */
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
 * Combines concurrent gets, puts and deletes into batches (ADR 31). A call leaves at once unless another of its group is in progress.
 * Otherwise it waits for the end of the turn, and travels with the calls that are made until its batch is sent.
 */
export class Combiner {
  private readonly groups = new Map<string, Group>();
  private readonly support: BatchSupport;

  constructor(private readonly channel: Channel) {
    this.support = new BatchSupport(channel);
  }

  /** @param parser - For the response, if the call is sent alone. */
  run(call: Call, operation: Operation, parser: Parser): Promise<unknown> {
    const group = this.groupOf(call, operation);
    const json = group.active > 0 && this.support.isLikely() ? operation.toJson() : null;
    if (json === null || json.length > operationLengthMax) {
      return this.runAlone(group, call, parser);
    }
    if (group.open?.hasRoomFor(json) !== true) {
      group.open = this.openBatch(group, call, operation);
    }
    return group.open.add({ call, operation, parser, json });
  }

  /** Deletes stay apart from puts, because a full store accepts a batch of deletes. */
  private groupOf({ method, timeoutMs, signal, headers }: Call, { level }: Operation): Group {
    const key = `${method} ${level} ${timeoutMs} ${signal === undefined} ${headers?.[clusterIdHeader]}`;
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
      first,
      level,
      onEnd: () => {
        this.leave(group);
      },
    });
    group.active += 1;
    this.channel.scope.runtime.afterTurn(() => {
      batch.start();
    });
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
