import type { RenewalState } from './worker-messages.js';

/** A request that may renew a lease. */
interface Renewal {
  readonly sentMs: number;
  /** Null: it is under way. */
  end: { readonly state: RenewalState; readonly atMs: number } | null;
}

/** Knows until when which lease may have been renewed: a lock may stay with its holder for the time of a lease from then on. */
export class Renewals {
  private readonly byTurn = new Map<string, Renewal[]>();

  note(turn: string, state: RenewalState, atMs: number): void {
    const renewals = this.byTurn.get(turn) ?? [];
    this.byTurn.set(turn, renewals);
    if (state === 'sent') {
      renewals.push({ sentMs: atMs, end: null });
      return;
    }
    const last = renewals.at(-1);
    if (last?.end === null) {
      last.end = { state, atMs };
    } else {
      renewals.push({ sentMs: atMs, end: { state, atMs } });
    }
  }

  /** The process that takes its turns under this name has ended: nothing answers its requests any more. */
  ended(name: string, atMs: number): void {
    for (const [turn, renewals] of this.byTurn) {
      if (turn.startsWith(`${name}-`)) {
        renewals.filter(({ end }) => end === null).forEach((renewal) => (renewal.end = { state: 'givenUp', atMs }));
      }
    }
  }

  /**
   * The last moment at which a request that was sent before `until` may have renewed the lease; 0: there is none.
   *
   * @param calmAfter - When nothing is left on the way of what was sent before a moment.
   */
  lastOf(turn: string, until: number, calmAfter: (moment: number) => number): number {
    const moments = (this.byTurn.get(turn) ?? [])
      .filter(({ sentMs, end }) => sentMs < until && end?.state !== 'refused')
      .map(({ sentMs, end }) => (end?.state === 'renewed' ? end.atMs : calmAfter(end?.atMs ?? sentMs)));
    return Math.max(0, ...moments);
  }
}
