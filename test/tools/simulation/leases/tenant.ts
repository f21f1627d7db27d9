import type { LeaseId } from '../../../../src/state-machine/index.js';
import { pickWeighted, uniform } from '../../../support/draw.js';
import type { LeaseClient } from './lease-client.js';

/** Mean time between two steps, in milliseconds of the log. */
const stepMs = 600;

const ttlMs = { from: 1000, until: 8000 };

/** Keys that its clients write, so few that they meet. */
const keys = 6;

/** A client with a lease and keys that go by themselves. */
export class Tenant {
  private lease: LeaseId | null = null;

  constructor(private readonly client: LeaseClient) {}

  run(): void {
    this.client.later(stepMs, () => {
      this.act();
      this.run();
    });
  }

  private act(): void {
    const { client, lease } = this;
    const { random } = client;
    const key = `t${random.between({ from: 0, until: keys })}`;
    const step = pickWeighted(random, [
      [20, 'keepAlive'],
      [15, 'bind'],
      [15, 'putForTime'],
      [4, 'putForGood'],
      [4, 'delete'],
      [2, 'revoke'],
      [2, 'forget'],
    ] as const);
    switch (step) {
      case 'putForTime':
        client.put(key, { lifetime: { ttlMs: this.drawTime() } });
        return;
      case 'putForGood':
        client.put(key, {});
        return;
      case 'delete':
        client.delete(key);
        return;
      default:
        if (lease === null) {
          this.grant();
        } else {
          this.useLease(step, key, lease);
        }
    }
  }

  private useLease(step: 'keepAlive' | 'bind' | 'revoke' | 'forget', key: string, lease: LeaseId): void {
    const { client } = this;
    switch (step) {
      case 'keepAlive':
        client.ask({ idempotency: null, command: { kind: 'lease', step, ids: [lease] } }, (result) => {
          this.lease = result?.kind === 'keptAlive' && result.ttlsMs[0] === null ? null : this.lease;
        });
        return;
      case 'bind':
        client.put(key, { lifetime: { lease } });
        return;
      case 'revoke':
        client.ask({ idempotency: null, command: { kind: 'lease', step, id: lease } });
        this.lease = null;
        return;
      case 'forget':
        this.lease = null;
    }
  }

  private grant(): void {
    const { client } = this;
    const command = { kind: 'lease', step: 'grant', id: client.drawNumber(), ttlMs: this.drawTime() } as const;
    client.ask({ idempotency: client.drawIdempotency(), command }, (result) => {
      this.lease = result?.kind === 'leased' ? result.lease : this.lease;
    });
  }

  private drawTime(): number {
    return Math.round(uniform(this.client.random, ttlMs));
  }
}
