import { createHash } from 'node:crypto';
import { ProxiedNode } from '../../../../packages/cli/test/support/proxied-node.js';
import { Replica } from '../../../../src/consensus/replica.js';
import { decodeCommand } from '../../../../src/state-machine/index.js';
import type { Command } from '../../../../src/state-machine/index.js';
import type { TokenNode } from '../../../support/http/token-node.js';
import { limits } from './examples.js';
import type { Example } from './examples.js';
import type { Framing, Message } from './framings.js';
import { Wire } from './wire.js';

export const entrances = ['a node', 'the proxy'] as const;
export type Entrance = (typeof entrances)[number];

/** What a request has come to. */
export interface Outcome {
  readonly status: number;
  readonly code: string | undefined;
  /** The commands that it has proposed, from which the state follows, and its changes of the members and the leader. */
  readonly effects: readonly string[];
  /** How far it has raised the revision. */
  readonly revisions: number;
  /** Whether it reached consensus with no time left. The stand-in responds even then, and a cluster would give 504. */
  readonly isOutOfTime: boolean;
}

/** Fields of commands that differ between two runs. */
const randomFields = new Set(['id', 'ids', 'lease', 'asker', 'digest']);

/** A new node behind a proxy, to one of which requests are sent. */
export class Testbed {
  private readonly commands: Command[] = [];

  private constructor(
    private readonly proxied: ProxiedNode,
    private readonly entrance: Entrance,
  ) {
    const { app, raft } = this.node.http;
    const propose = raft.propose.bind(raft);
    raft.propose = (data, options): Promise<unknown> => {
      this.commands.push(decodeCommand(data).command);
      return propose(data, options);
    };
    // The harness lacks what only the bootstrap report and the feature level need.
    Object.assign(app.get(Replica), { identity: { nodeId: 'node01', instanceId: 'instance-1' } });
    Object.assign(raft, { recordEvent: () => undefined });
  }

  /** Stops the node and the proxy when the work has ended. */
  static async use<Result>(entrance: Entrance, work: (testbed: Testbed) => Promise<Result>): Promise<Result> {
    const settings = { ...limits, membersFile: '/dev/null', requestTimeoutMs: 120_000 };
    const proxied = await ProxiedNode.start({ settings });
    try {
      return await work(new Testbed(proxied, entrance));
    } finally {
      await proxied.stop();
    }
  }

  get node(): TokenNode {
    return this.proxied.node;
  }

  messageOf(method: string, { url, body = Buffer.of(), headers = [] }: Example): Message {
    const credentials = this.entrance === 'a node' ? [`Authorization: Bearer ${this.node.root}`] : [];
    const bytes = Buffer.isBuffer(body) ? body : Buffer.from(JSON.stringify(body));
    return { method, url, headers: [...credentials, ...headers], body: bytes };
  }

  /** Sends a message on a new connection. */
  async send(framing: Framing, message: Message): Promise<Outcome> {
    const { raft, store } = this.node.http;
    const revision = store.revision();
    const records = [this.commands, raft.changes, raft.handOvers];
    records.forEach((record) => record.splice(0));
    Object.assign(raft, { lastTimeoutMs: null });
    const wire = await Wire.open(this.entrance === 'a node' ? this.proxied.link.nodePort : this.proxied.proxy.port);
    try {
      const { status, body, isJson } = await framing(wire, message);
      return {
        status,
        code: isJson ? (JSON.parse(body) as { code?: string }).code : undefined,
        effects: records.flat().map((effect) => JSON.stringify(effect, comparable)),
        revisions: store.revision() - revision,
        isOutOfTime: raft.lastTimeoutMs === 1,
      };
    } catch (cause) {
      throw new Error(`${message.method} ${message.url} got no valid response`, { cause });
    } finally {
      wire.close();
    }
  }
}

/** Leaves out what is random, and shortens bytes to their digest. */
function comparable(this: Readonly<Record<string, unknown>>, name: string, value: unknown): unknown {
  const original = this[name];
  if (randomFields.has(name)) {
    return undefined;
  }
  return ArrayBuffer.isView(original)
    ? createHash('sha256')
        .update(original as Uint8Array)
        .digest('base64url')
    : value;
}
