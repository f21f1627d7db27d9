import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { assert } from '../../../src/shared/lib/assert.js';
import { patienceMs } from '../eventually.js';
import { freePorts } from '../ports.js';
import { NodeProcess } from '../cluster/node-process.js';
import { endOf, startIn } from '../raftctl.js';
import type { Run } from '../raftctl.js';

const preload = new URL('./dial-names.mjs', import.meta.url);

const rootSecret = 'root-secret-of-the-golden-test-data';

/** Addresses of a member: names of no network, so that stored members do not depend on the ports that were free. */
export function nameOf(id: string): { readonly httpAddr: string; readonly raftAddr: string } {
  return { httpAddr: `${id}.test:8091`, raftAddr: `${id}.test:8089` };
}

/** A node that is known under names and listens where there is room. */
export class NamedNode extends NodeProcess {
  constructor(
    place: { readonly id: string; readonly folder: string; readonly httpBind: string; readonly raftBind: string },
    args: readonly string[],
    env: Readonly<Record<string, string>>,
  ) {
    const { httpAddr: http, raftAddr: raft } = nameOf(place.id);
    const binds = ['--http-bind', place.httpBind, '--raft-bind', place.raftBind];
    super({ id: place.id, folder: place.folder, http, raft }, [...binds, ...args], [], env);
    this.httpBind = place.httpBind;
    this.rootHeaders = 'RAFTDB_ROOT_TOKEN_FILE' in env ? { authorization: `Bearer root.${rootSecret}` } : {};
  }

  readonly httpBind: string;
  private readonly rootHeaders: Readonly<Record<string, string>>;

  override get url(): string {
    return `http://${this.httpBind}`;
  }

  /** The options of a client that uses this node with the root token. */
  get clientOptions(): { readonly endpoints: string; readonly token: string } {
    return { endpoints: this.url, token: `root.${rootSecret}` };
  }

  /** Sends the root token, if the node has one and the request has no other. */
  override json(path: string, init?: RequestInit): ReturnType<NodeProcess['json']> {
    return super.json(path, {
      ...init,
      headers: { ...this.rootHeaders, ...Object.fromEntries(new Headers(init?.headers)) },
    });
  }

  /** Sends JSON, and requires success. @returns The body of the response. */
  async send(
    method: string,
    path: string,
    headers: Readonly<Record<string, string>>,
    body?: unknown,
  ): Promise<unknown> {
    const response = await this.json(path, { method, headers, body: body === undefined ? null : JSON.stringify(body) });
    assert(response.status < 300, `${method} ${path} succeeds: ${JSON.stringify(response.body)}`);
    return response.body;
  }

  /** Runs the built raftctl against this node, with the root token. */
  raftctl(...args: readonly string[]): Promise<Run> {
    const { endpoints, token } = this.clientOptions;
    return endOf(startIn(dirname(this.dataDir), args, { RAFTDB_ENDPOINTS: endpoints, RAFTDB_TOKEN: token }));
  }

  async download(path: string): Promise<Buffer> {
    return Buffer.from(await (await this.get(path)).arrayBuffer());
  }

  /** Sends the root token, and requires success. */
  async get(path: string): Promise<Response> {
    const response = await fetch(`${this.url}${path}`, {
      headers: this.rootHeaders,
      signal: AbortSignal.timeout(patienceMs),
    });
    assert(response.ok, `GET ${path} succeeds`);
    return response;
  }
}

/** Writes the root token of the golden data into `folder`. @returns The variable that gives it to a node. */
export function rootTokenEnv(folder: string): Record<string, string> {
  const file = join(folder, 'root-token');
  writeFileSync(file, rootSecret, { mode: 0o600 });
  return { RAFTDB_ROOT_TOKEN_FILE: file };
}

/** Writes an encryption key into `folder`. @returns The variable that gives it to a node; none without a key. */
export function encryptionEnv(folder: string, key: string | undefined): Record<string, string> {
  if (key === undefined) {
    return {};
  }
  const file = join(folder, 'data-keys');
  writeFileSync(file, key, { mode: 0o600 });
  return { RAFTDB_ENCRYPTION_KEY_FILE: file };
}

/**
 * Nodes that reach each other under their names.
 *
 * @param strangers - Members that have no process; whoever dials them is turned away at once.
 */
export async function namedNodes(
  ids: readonly string[],
  options: {
    readonly folder: string;
    readonly args?: readonly string[];
    readonly env?: Readonly<Record<string, string>>;
    readonly strangers?: readonly string[];
  },
): Promise<NamedNode[]> {
  const ports = await freePorts(2 * ids.length);
  const places = ids.map((id, position) => ({
    id,
    folder: options.folder,
    httpBind: `127.0.0.1:${ports[2 * position] ?? 0}`,
    raftBind: `127.0.0.1:${ports[2 * position + 1] ?? 0}`,
  }));
  const dials: Record<string, string> = {};
  places.forEach(({ id, raftBind }) => {
    dials[nameOf(id).raftAddr] = raftBind;
  });
  options.strangers?.forEach((id) => {
    dials[nameOf(id).raftAddr] = '127.0.0.1:1';
  });
  const env = { ...options.env, NODE_OPTIONS: `--import ${preload.href}`, GOLDEN_DIALS: JSON.stringify(dials) };
  return places.map((place) => new NamedNode(place, options.args ?? [], env));
}
