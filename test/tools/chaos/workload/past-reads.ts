import type { Client, Reply } from './client.js';
import { noteFaults, numberHeader, numberIn, pageOf } from './reads.js';
import type { Item, Level, Page } from './reads.js';

/** Why a read of the past shows nothing: the history no longer reaches back to the revision, or there is no answer. */
type Absence = 'that was gone' | 'without an answer';

/** Reads all keys of a prefix as they were at a revision. */
export async function listPast(
  client: Client,
  { prefix, revision }: { readonly prefix: string; readonly revision: number },
  level: Level,
): Promise<Page | Absence> {
  const reply = await askPast(client, { path: '/key', query: `prefix=${prefix}&limit=10000`, revision }, level);
  return typeof reply === 'string' ? reply : pageOf(reply);
}

/** Reads one key as it was at a revision, as a page of its own. The key must have been there. */
export async function readPastKey(
  client: Client,
  { key, revision }: { readonly key: string; readonly revision: number },
  level: Level,
): Promise<Page | Absence> {
  const reply = await askPast(client, { path: `/key/${key}`, query: 'meta=true', revision }, level);
  return typeof reply === 'string' ? reply : { ...pageOf(reply), revision, items: [reply.body as Item] };
}

async function askPast(
  client: Client,
  { path, query, revision }: { readonly path: string; readonly query: string; readonly revision: number },
  level: Level,
): Promise<Reply | Absence> {
  const asked = { kind: 'past', method: 'GET', path, query: `${query}&level=${level}&revision=${revision}` } as const;
  const reply = await client.ask(asked);
  const find = (check: string, text: string): void => {
    client.parts.recorder.find({ check, text: `${reply.node.id} was asked for revision ${revision} and ${text}` });
  };
  if (reply.meaning === 'missing') {
    const oldest = numberIn(reply.body, 'oldest');
    if (!(oldest > revision)) {
      find('reach of the history', `refused it, though ${oldest} is the oldest`);
    }
    return 'that was gone';
  }
  if (reply.meaning !== 'done') {
    return 'without an answer';
  }
  noteFaults(client, reply, level);
  if (numberHeader(reply, 'raftdb-revision') !== revision) {
    find('documented answers', `answered with ${numberHeader(reply, 'raftdb-revision') ?? 'none'}`);
  }
  return reply;
}
