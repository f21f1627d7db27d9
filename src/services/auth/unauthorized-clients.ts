import { Injectable } from '@nestjs/common';
import type { Visitor } from '../../shared/protocol/tokens.js';

/** Maximum number of recorded clients. The least recently seen one is evicted first. */
const clientsMax = 200;

/** Records the clients that would be refused if tokens were required. */
@Injectable()
export class UnauthorizedClients {
  private readonly seen = new Map<string, Visitor>();

  get all(): readonly Visitor[] {
    return [...this.seen.values()];
  }

  record(client: Pick<Visitor, 'from' | 'request' | 'token'>): void {
    const key = JSON.stringify([client.from, client.token]);
    const count = (this.seen.get(key)?.count ?? 0) + 1;
    // The entry moves to the end, so that the first one is the oldest.
    this.seen.delete(key);
    this.seen.set(key, { ...client, count, last: new Date().toISOString() });
    const [oldest] = this.seen.keys();
    if (this.seen.size > clientsMax && oldest !== undefined) {
      this.seen.delete(oldest);
    }
  }
}
