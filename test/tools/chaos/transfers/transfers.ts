import { at } from '../../../../src/lib/assert.js';
import { pick, shuffled, spread } from '../../../support/draw.js';
import type { FinalState } from '../checks/final-state.js';
import { Client } from '../workload/client.js';
import type { ClientParts } from '../workload/client.js';
import type { Finding } from '../workload/observation.js';
import { listPast, readPastKey } from '../workload/past-reads.js';
import { listKeys } from '../workload/reads.js';
import type { Level, Page } from '../workload/reads.js';
import type { Workload } from '../workload/workload.js';
import { accountKeys, accountPrefix, balance, openingUnits, unitsOf } from './accounts.js';
import { PagesSeen } from './pages-seen.js';
import { checkReplay } from './replay.js';
import { transact } from './transact.js';
import type { Change, Transaction } from './transact.js';

/** Mean pauses of a client between two transfers and between two reads, in milliseconds. */
const transferPauseMs = 150;
const readPauseMs = 150;

/** How long a transaction may take to be answered once everything is healed, in milliseconds. */
const answeredWithinMs = 60_000;

/** Earlier revisions that each client reads in the end. */
const lastPastReads = 20;

const levels: readonly Level[] = ['stale', 'default', 'consistent'];

/**
 * Clients that move units between accounts by transactions, and meanwhile read all accounts at once, of now and of any
 * earlier revision. Whatever they see, no unit is made or lost.
 */
export class Transfers implements Workload {
  private readonly clients: readonly Client[];
  private readonly pages: PagesSeen;
  private readonly transactions: Transaction[] = [];
  private unanswered = 0;
  /** The revision that opened the accounts, 0 before; and the newest that was seen. */
  private opened = 0;
  private newest = 0;
  private readonly stopping = new AbortController();
  /** Aborts when unknown outcomes are no longer asked for. */
  private readonly patience = new AbortController();
  private running: Promise<unknown> = Promise.resolve();

  constructor(
    names: readonly string[],
    private readonly parts: ClientParts,
  ) {
    this.clients = names.map((name) => new Client(name, { ...parts, random: parts.random.fork() }));
    this.pages = new PagesSeen((finding) => {
      parts.recorder.find(finding);
    });
  }

  start(): void {
    this.running = this.run();
  }

  async finish(): Promise<void> {
    this.stopping.abort();
    const timer = setTimeout(() => {
      this.patience.abort();
    }, answeredWithinMs);
    await this.running;
    clearTimeout(timer);
    for (const client of this.clients) {
      await this.read(client, 'consistent');
      for (let count = 0; count < lastPastReads; count += 1) {
        await this.readPast(client, 'stale');
      }
    }
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    this.patience.abort();
    await this.running;
  }

  close(): void {
    for (const client of this.clients) {
      client.close();
    }
  }

  judge(states: readonly FinalState[]): readonly Finding[] {
    return this.unanswered > 0
      ? [{ check: 'answers', text: `${this.unanswered} transactions were not answered after everything was healed` }]
      : checkReplay(this.transactions, { pages: this.pages.inOrder, states });
  }

  private async run(): Promise<void> {
    while (this.opened === 0 && !this.stopping.signal.aborted) {
      await this.open(at(this.clients, 0));
    }
    await Promise.all(
      this.clients.flatMap((client) => [
        this.repeat(client, transferPauseMs, () => this.transfer(client)),
        this.repeat(client, readPauseMs, () => this.readSomething(client)),
      ]),
    );
  }

  private async repeat(client: Client, pauseMs: number, act: () => Promise<unknown>): Promise<void> {
    while (!this.stopping.signal.aborted) {
      await act();
      await client.think(pauseMs);
    }
  }

  private async open(client: Client): Promise<void> {
    const name = client.nextWriteName();
    const seen = accountKeys.map((key) => ({ key, modRevision: 0, value: '' }));
    const writes = Object.fromEntries(accountKeys.map((key) => [key, balance(openingUnits, name)]));
    const done = await this.transact(client, { seen, comparesValues: false, writes, name });
    this.opened = done?.revision ?? 0;
  }

  private async transfer(client: Client): Promise<void> {
    const { random } = client.parts;
    const page = await this.read(client, pick(random, levels));
    const [from, to] = shuffled(random, page?.items ?? []);
    if (from === undefined || to === undefined || unitsOf(from) === 0) {
      return;
    }
    const name = client.nextWriteName();
    const units = random.between({ from: 1, until: unitsOf(from) + 1 });
    const writes = {
      [from.key]: balance(unitsOf(from) - units, name),
      [to.key]: balance(unitsOf(to) + units, name),
    };
    const done = await this.transact(client, { seen: [from, to], comparesValues: random.chance(0.5), writes, name });
    this.parts.recorder.note(
      done === null ? 'transfers that failed' : done.succeeded ? 'transfers' : 'transfers refused',
    );
  }

  private async transact(client: Client, change: Change): Promise<Transaction | null> {
    const see = (page: Page): void => {
      this.see(page);
    };
    const end = await transact(client, change, { patience: this.patience.signal, see });
    if (typeof end === 'string') {
      this.unanswered += end === 'unknown' ? 1 : 0;
      return null;
    }
    this.transactions.push(end);
    return end;
  }

  private async readSomething(client: Client): Promise<void> {
    const { random } = client.parts;
    const level = pick(random, levels);
    await (random.chance(0.5) ? this.read(client, level) : this.readPast(client, level));
  }

  private async read(client: Client, level: Level): Promise<Page | null> {
    const keys = [pick(client.parts.random, accountKeys)];
    const page = await listKeys(client, { prefix: accountPrefix, keys }, level);
    if (page !== null) {
      this.see(page);
      this.parts.recorder.note('reads of now');
    }
    return page;
  }

  private async readPast(client: Client, level: Level): Promise<void> {
    const { random } = client.parts;
    const revision = this.newest + 1 - spread(random, { from: 1, to: this.newest - this.opened + 1 });
    const key = random.chance(0.3) ? pick(random, accountKeys) : null;
    const page =
      key === null
        ? await listPast(client, { prefix: accountPrefix, revision }, level)
        : await readPastKey(client, { key, revision }, level);
    if (typeof page === 'string') {
      this.parts.recorder.note(`reads of the past ${page}`);
      return;
    }
    this.parts.recorder.note('reads of the past');
    if (key === null) {
      this.see(page);
    } else {
      this.pages.addItem(page);
    }
  }

  private see(page: Page): void {
    this.newest = Math.max(this.newest, page.revision);
    // A node that is behind may not have the accounts yet.
    if (page.items.length > 0 || page.revision >= this.opened) {
      this.pages.add(page);
    }
  }
}
