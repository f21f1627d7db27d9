import { EventEmitter, once } from 'node:events';
import { abortAfter } from '../../../../src/cluster/client/abort-after.js';
import { pick, spread } from '../../../support/draw.js';
import type { WatchedChange, WatchedEvent } from '../../../support/watch/events.js';
import type { ChaosNode } from '../cluster/chaos-node.js';
import { interruptibleSleep } from '../schedule.js';
import { allKeys } from '../workload/all-keys.js';
import type { ClientParts } from '../workload/client.js';
import { NoAnswerError } from '../workload/http-request.js';
import { eventsOf } from './connection.js';
import { KnownKeys } from './known-keys.js';
import type { KnownItem } from './known-keys.js';
import type { Ledger, LedgerReader, Span } from './ledger.js';
import { isWanted } from './manner.js';
import type { Manner } from './manner.js';

/** How long a connection lives before the reader ends it, and the pause after it, in milliseconds. */
const lifeMs = { from: 100, to: 25_000 };
const pauseMs = { from: 1, to: 200 };

/** How long a page of keys may take, in milliseconds. */
const pageWithinMs = 5000;

export interface FollowerParts extends ClientParts {
  /** For the report. */
  readonly name: string;
  /** Name of its links to the nodes. */
  readonly linkName: string;
  readonly ledger: Ledger;
  readonly manner: Manner;
  /** Reads from this node alone, and every change after the revision; null: from any, and begins as its manner says. */
  readonly pinned: { readonly node: ChaosNode; readonly since: number } | null;
}

/**
 * A client that follows changes as the documentation says: it goes on after the last id at another node whenever a connection
 * ends, and reads the keys anew where its place is gone. Each event is judged as it comes.
 */
export class Follower implements LedgerReader {
  readonly name: string;
  readonly manner: Manner;
  readonly spans: Span[] = [];
  readonly counts = { events: 0, connections: 0, gone: 0 };
  private readonly number: number;
  /** What it has had since it last began; null: it has to begin. */
  private current: { readonly span: Span; readonly keys: KnownKeys } | null = null;
  /** Changes that came without an id: an event with one completes them, or they come again. */
  private parts: WatchedChange[] = [];
  private readonly moved = new EventEmitter<{ event: [] }>();
  private readonly stopping = new AbortController();
  private running: Promise<void> = Promise.resolve();

  constructor(private readonly setting: FollowerParts) {
    this.name = setting.name;
    this.manner = setting.manner;
    this.number = setting.ledger.join(this);
  }

  start(): void {
    this.running = this.run();
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    await this.running;
  }

  /** Resolves when the reader has everything up to the revision, or the signal aborts. */
  async reach(revision: number, signal: AbortSignal): Promise<void> {
    while ((this.current?.span.to ?? -1) < revision && !signal.aborted) {
      await once(this.moved, 'event', { signal }).catch(() => undefined);
    }
    if (signal.aborted) {
      this.find(`it has not come to revision ${revision}, but to ${this.current?.span.to ?? 'none'}`);
    }
  }

  /** Compares what a stopped reader knows with the keys as a node had them at that revision. */
  async compare(node: ChaosNode): Promise<void> {
    const { current } = this;
    const items = current === null ? null : await this.keysAt(node, current.span.to);
    const difference = items === null ? 'the keys cannot be read' : (current?.keys.differenceFrom(items) ?? null);
    if (difference !== null) {
      this.find(`at revision ${current?.span.to ?? 'none'} of ${node.id}: ${difference}`);
    }
  }

  private async run(): Promise<void> {
    const { random, cluster, pinned } = this.setting;
    const { signal } = this.stopping;
    while (!signal.aborted) {
      const node = pinned?.node ?? pick(random, cluster.nodes);
      if (pinned !== null && this.current === null) {
        this.begin(pinned.since, await this.keysAt(node, pinned.since));
      }
      const life = abortAfter(spread(random, lifeMs), [signal]);
      await this.connect(node, life.signal);
      life.stop();
      await interruptibleSleep(spread(random, pauseMs), signal);
    }
  }

  private async connect(node: ChaosNode, signal: AbortSignal): Promise<void> {
    const { cluster, linkName } = this.setting;
    const complain = (text: string): void => {
      this.find(`${node.id}: ${text}`);
    };
    const port = cluster.clientPort(linkName, node);
    const cursor = this.current?.span.to ?? null;
    this.counts.connections += 1;
    this.parts = [];
    let isFirst = this.manner.form !== 'answers';
    for await (const event of eventsOf({ port, manner: this.manner, cursor, signal, complain })) {
      this.counts.events += 1;
      if (isFirst && event.event === 'change' && event.id !== null) {
        complain('a change comes before the event that says where the watch begins');
      }
      isFirst = false;
      const problem = await this.take(event, node);
      if (problem !== null) {
        complain(`${problem}: ${JSON.stringify(event).slice(0, 300)}`);
      }
      this.moved.emit('event');
      // Without a beginning, be it that the keys could not be read, it has to begin again.
      const mustBegin = this.current === null && (event.event === 'gone' || event.id !== null);
      if (signal.aborted || mustBegin) {
        return;
      }
    }
  }

  /** @returns What is wrong with the event; null: nothing. */
  private async take(event: WatchedEvent, node: ChaosNode): Promise<string | null> {
    const { id, changes = [] } = event;
    this.parts.push(...changes);
    if (event.event === 'gone') {
      return this.lose(event, node);
    }
    if (id === null) {
      return event.event === 'end' || event.more === true ? null : 'it has no id';
    }
    const { parts } = this;
    this.parts = [];
    if (!parts.every(({ key }) => isWanted(this.manner, key))) {
      return 'nobody asked for that key';
    }
    return this.current === null ? this.takeFirst(event, { id, parts, node }) : this.takeNext(event, { id, parts });
  }

  private async takeFirst(
    { event }: WatchedEvent,
    { id, parts, node }: { readonly id: number; readonly parts: readonly WatchedChange[]; readonly node: ChaosNode },
  ): Promise<string | null> {
    const { isInitial } = this.manner;
    if (event !== (isInitial ? 'synced' : 'progress')) {
      return 'the watch does not begin with it';
    }
    const items = await this.keysAt(node, id);
    this.begin(id, isInitial ? (parts as readonly KnownItem[]) : items);
    return isInitial && items !== null ? (this.current?.keys.differenceFrom(items) ?? null) : null;
  }

  private takeNext(
    { event }: WatchedEvent,
    { id, parts }: { readonly id: number; readonly parts: readonly WatchedChange[] },
  ): string | null {
    const { span, keys } = this.current ?? {};
    if (span === undefined || keys === undefined) {
      return null;
    }
    const { to } = span;
    span.to = Math.max(to, id);
    if (event === 'progress') {
      return id >= to && parts.length === 0 ? null : `it comes after ${to}`;
    }
    if (event !== 'change' || id <= to || parts.length === 0) {
      return `it comes after ${to}`;
    }
    const { hasPrevious } = this.manner;
    const problems = parts.flatMap((change) => [
      keys.take(change, { revision: id, hasPrevious }),
      this.setting.ledger.add(this.number, id, change),
    ]);
    return problems.find((problem) => problem !== null) ?? null;
  }

  /** The history does not reach back to the reader's place. With a new one it goes on; else it begins anew. */
  private async lose({ id, oldest = 0 }: WatchedEvent, node: ChaosNode): Promise<string | null> {
    const { current } = this;
    this.counts.gone += 1;
    this.current = null;
    this.parts = [];
    if (id !== null && !this.manner.isInitial) {
      this.begin(id, await this.keysAt(node, id));
    }
    return current === null || oldest > current.span.to ? null : `the history reaches back to ${current.span.to}`;
  }

  /** @param items - The keys at that revision; null: they cannot be read, so it has to begin again. */
  private begin(revision: number, items: readonly KnownItem[] | null): void {
    if (items !== null) {
      const span = { after: revision, to: revision };
      this.current = { span, keys: new KnownKeys(items) };
      this.spans.push(span);
    }
  }

  /** Those that the reader follows, as they were at a revision; null: the node does not say, or not any more. */
  private async keysAt(node: ChaosNode, revision: number): Promise<KnownItem[] | null> {
    const port = this.setting.cluster.clientPort(this.setting.linkName, node);
    try {
      const items = await allKeys(port, { revision, pageWithinMs });
      return (items as KnownItem[] | null)?.filter(({ key }) => isWanted(this.manner, key)) ?? null;
    } catch (error) {
      if (error instanceof NoAnswerError) {
        return null;
      }
      throw error;
    }
  }

  private find(text: string): void {
    this.setting.recorder.find({ check: 'watches', text: `${this.name}, ${text}` });
  }
}
