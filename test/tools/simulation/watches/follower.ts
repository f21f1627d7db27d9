import { eventFormat } from '../../../../src/http/routes/watch/event-writer.js';
import type { Random } from '../../../../src/shared/lib/random.js';
import type { Reader } from '../../../../src/services/watch/hub/reader.js';
import { EventReader } from '../../../support/watch/events.js';
import type { WatchedEvent } from '../../../support/watch/events.js';
import { ReaderCheck } from '../../../support/watch/reader-check.js';
import type { Wanted } from '../../../support/watch/reader-check.js';
import { holds } from '../checkers/violation.js';
import { exponential, pick, uniform } from '../../../support/draw.js';
import type { WatchParameters } from '../parameters.js';
import { electionTimeoutMs } from '../sim-world.js';
import type { SimWorld } from '../sim-world.js';
import { Socket } from './socket.js';
import type { WatchServer } from './watch-server.js';

/** Few, so that several readers share a stream. */
const wantedKinds: readonly Wanted[] = [
  { keys: [], prefixes: [''] },
  { keys: [], prefixes: [''] },
  { keys: ['k0', 'k3'], prefixes: ['k1'] },
  { keys: ['k0', 'k1', 'k2'], prefixes: [] },
];

/** How often a reader stops reading for a while, hangs up, or has forgotten its latest ids when it connects again. */
const pauseRate = 0.05;
const hangUpRate = 0.01;
const forgetRate = 0.1;

/** How far back it may go, in ids. */
const forgottenMax = 20;

/** An open connection. */
interface Connection {
  readonly server: WatchServer;
  readonly socket: Socket;
  readonly events: EventReader;
  /** Null: the node has not answered yet. */
  reader: Reader | null;
}

/** A client that follows the changes, now at one node and then at another. What it gets is I32. */
export class Follower {
  private readonly wanted: Wanted;
  private readonly check: ReaderCheck;
  private readonly ids: number[] = [];
  private readonly random: Random;
  private readonly timeoutMs: number;
  private connection: Connection | null = null;
  private lastServer: WatchServer | null = null;
  private isReadScheduled = false;
  private isHealed = false;

  constructor(
    private readonly name: string,
    private readonly world: SimWorld,
    private readonly parts: { readonly servers: () => readonly WatchServer[]; readonly sizes: WatchParameters },
  ) {
    this.random = world.random.watches.fork();
    this.timeoutMs = electionTimeoutMs(world.parameters);
    this.wanted = pick(this.random, wantedKinds);
    this.check = new ReaderCheck(world.watch.reference.changes, this.wanted, null);
  }

  /** The last id that it got; -1: none. */
  get cursor(): number {
    return this.check.cursor;
  }

  /** Connects, again and again. */
  run(): void {
    this.world.timeline.after(exponential(this.random, this.timeoutMs / 2), () => {
      this.connect();
      this.lookLater();
    });
  }

  /** Ends its pause, which could outlast the final check. It takes no more of them, and does not hang up. */
  heal(): void {
    this.isHealed = true;
    if (this.isReadScheduled) {
      this.isReadScheduled = false;
      this.readLater();
    }
  }

  private connect(): void {
    const servers = this.parts.servers();
    if (servers.length === 0) {
      return;
    }
    if (this.ids.length > 0 && !this.isHealed && this.random.chance(forgetRate)) {
      this.check.goBack(pick(this.random, this.ids.slice(-forgottenMax)));
    }
    const server = pick(this.random, servers);
    const socket = new Socket(this.parts.sizes.socketBytes, () => {
      this.readLater();
    });
    const connection: Connection = { server, socket, events: new EventReader(), reader: null };
    this.connection = connection;
    const subscription = { ...this.wanted, hasPrevious: true, keysOnly: false, format: eventFormat('sse') };
    server.follow({ subscription, cursor: this.cursor < 0 ? null : this.cursor }, socket, (reader) => {
      if (this.connection !== connection) {
        if (reader !== null) {
          server.remove(reader);
        }
      } else if (reader === null) {
        this.connection = null;
      } else {
        connection.reader = reader;
        this.note(`${this.name} follows from ${this.cursor} on`);
      }
    });
  }

  /** Now and then it finds its connection lost, or hangs up. */
  private lookLater(): void {
    this.world.timeline.after(exponential(this.random, this.timeoutMs), () => {
      const { connection } = this;
      if (connection === null) {
        this.connect();
      } else if (connection.server.process.phase === 'gone') {
        this.take(connection, connection.socket.readRest(this.random));
        this.hangUp(connection);
      } else if (!this.isHealed && this.random.chance(hangUpRate)) {
        this.hangUp(connection);
      }
      this.lookLater();
    });
  }

  private hangUp({ server, reader }: Connection): void {
    this.connection = null;
    this.check.disconnect();
    if (reader !== null) {
      server.remove(reader);
    }
  }

  private readLater(): void {
    if (this.isReadScheduled) {
      return;
    }
    this.isReadScheduled = true;
    const isPause = !this.isHealed && this.random.chance(pauseRate);
    const delayMs = isPause
      ? exponential(this.random, 10 * this.timeoutMs)
      : uniform(this.random, { from: 0, until: 5 });
    this.world.timeline.after(delayMs, () => {
      this.isReadScheduled = false;
      this.read();
    });
  }

  private read(): void {
    const { connection } = this;
    if (connection === null || connection.server.process.phase === 'gone') {
      return;
    }
    const { server, socket, reader } = connection;
    const wasFull = socket.isFull;
    this.take(connection, socket.read());
    if (socket.isEnded) {
      this.hangUp(connection);
    } else if (wasFull && reader !== null) {
      this.world.coverage.add('watchTooSlow');
      socket.isFull = false;
      server.resume(reader);
    }
  }

  private take(connection: Connection, text: string): void {
    for (const event of connection.events.add(text)) {
      this.noteCoverage(connection.server, event);
      const problem = this.check.take(event);
      const { nodeId } = connection.server.process;
      holds(problem === null, 'I32', () => `${this.name} at ${nodeId}: ${problem ?? ''}`);
      if (event.id !== null) {
        this.ids.push(event.id);
      }
    }
  }

  private noteCoverage(server: WatchServer, { event, revision, more }: WatchedEvent): void {
    const { coverage } = this.world;
    if (this.cursor >= 0 && this.lastServer !== null && this.lastServer !== server) {
      coverage.add('watchMoved');
    }
    this.lastServer = server;
    if (event === 'gone') {
      coverage.add('watchGone');
    } else if (event === 'change' && this.cursor >= 0) {
      coverage.add('watchInParts', more === true ? 1 : 0);
      coverage.add('watchOverSnapshot', revision <= server.process.stateMachine.installedRevision ? 1 : 0);
    }
  }

  private note(detail: string): void {
    const node = this.connection?.server.process.nodeId ?? '';
    this.world.trace.note({ atMs: this.world.timeline.nowMs, node, what: 'watch', detail });
  }
}
