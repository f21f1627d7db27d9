import type { Executed } from './lease-times.js';
import { holds } from './violation.js';

/** I39: a node never withdraws a grant that a client received. A node can lag, so either event can come first. */
export class AcknowledgedLocks {
  private readonly fences = new Map<string, number | undefined>();
  private readonly acknowledged = new Set<string>();
  /** The index of the entry that withdrew each grant. */
  private readonly withdrawn = new Map<string, number>();

  constructor(private readonly names: readonly string[]) {}

  /** A client has received this grant. */
  acknowledge(name: string, fence: number): void {
    const grant = grantOf(name, fence);
    this.acknowledged.add(grant);
    this.check(grant);
  }

  note({ entry, envelope: { command }, result, store }: Executed): void {
    if (command.kind === 'lock' && command.step === 'leave' && result.kind === 'deleted') {
      const grant = grantOf(command.name, this.fences.get(command.name) ?? 0);
      this.withdrawn.set(grant, entry.index);
      this.check(grant);
    }
    for (const name of this.names) {
      this.fences.set(name, store.read().locks.holder(name)?.fence);
    }
  }

  private check(grant: string): void {
    const index = this.withdrawn.get(grant);
    const isBroken = index !== undefined && this.acknowledged.has(grant);
    holds(!isBroken, 'I39', () => `a client received ${grant}, and a node withdrew it at ${index ?? 0}`);
  }
}

function grantOf(name: string, fence: number): string {
  return `fence ${fence} of ${name}`;
}
