import type { DeletionReason } from '../../../src/state-machine/index.js';
import type { Kept } from '../kept.js';
import type { WatchedChange } from './events.js';
import type { Wanted } from './reader-check.js';

type Keys = ReadonlyMap<string, Kept>;

interface KeyChange {
  readonly key: string;
  /** Undefined: the key was new. */
  readonly old: Kept | undefined;
  /** Undefined: it was deleted. */
  readonly now: Kept | undefined;
  /** Why it was deleted. */
  readonly reason: DeletionReason;
}

/** All changes of a store by revision, from the states of a plain model. Values must be short JSON texts. */
export class TrueChanges {
  private readonly steps: { readonly revision: number; readonly changes: readonly KeyChange[] }[] = [];
  private readonly latest = new Map<string, Kept>();

  /**
   * Adds what the next command did.
   *
   * @param keys - All keys after it.
   * @param names - The keys that it may have changed.
   * @param reasonOf - Why a key went.
   */
  note(
    revision: number,
    keys: Keys,
    names: Iterable<string> = new Set([...this.latest.keys(), ...keys.keys()]),
    reasonOf: (key: string) => DeletionReason = () => 'deleted',
  ): void {
    const changes: KeyChange[] = [];
    for (const key of names) {
      const [old, now] = [this.latest.get(key), keys.get(key)];
      if (old === now) {
        continue;
      }
      changes.push({ key, old, now, reason: reasonOf(key) });
      if (now === undefined) {
        this.latest.delete(key);
      } else {
        this.latest.set(key, now);
      }
    }
    if (changes.length > 0) {
      this.steps.push({ revision, changes });
    }
  }

  /** What a reader gets between two places. The keys of one revision can come in another order. */
  between({ after, to }: { readonly after: number; readonly to: number }, wanted: Wanted): WatchedChange[] {
    const first = this.steps.findLastIndex(({ revision }) => revision <= after) + 1;
    const changes: WatchedChange[] = [];
    for (let place = first; place < this.steps.length; place += 1) {
      const step = this.steps[place];
      if (step === undefined || step.revision > to) {
        break;
      }
      changes.push(...step.changes.filter(({ key }) => isWanted(key, wanted)).map(shown));
    }
    return changes;
  }

  /** The keys that a reader gets first. */
  present(at: number, wanted: Wanted): WatchedChange[] {
    const keys = new Map<string, KeyChange>();
    for (const { changes } of this.steps.filter(({ revision }) => revision <= at)) {
      changes.forEach((change) => keys.set(change.key, change));
    }
    const present = [...keys.values()].filter(({ key, now }) => now !== undefined && isWanted(key, wanted));
    return present.map(shown).map(({ previous: _, ...change }) => change);
  }
}

function isWanted(key: string, { keys, prefixes }: Wanted): boolean {
  return keys.includes(key) || prefixes.some((prefix) => key.startsWith(prefix));
}

function shown({ key, old, now, reason }: KeyChange): WatchedChange {
  const previous = old === undefined ? null : (JSON.parse(old.value) as unknown);
  if (now === undefined) {
    return { type: 'delete', key, reason, previous };
  }
  const { value, createRevision, modRevision, version } = now;
  return { type: 'put', key, value: JSON.parse(value) as unknown, createRevision, modRevision, version, previous };
}
