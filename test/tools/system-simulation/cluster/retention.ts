import type { Change, Item } from '../../../../src/shared/protocol/answers.js';
import type { Revision } from './epoch.js';

/** Upper bounds of what the history needs besides keys and replaced values: about twice the figures of docs/reference/api.md. */
const overheadBytes = { change: 160, erase: 400 };

/** Selects the keys of a read or a watch. */
export type Covers = (key: string) => boolean;

/** A change of one key. */
export interface Version {
  readonly revision: number;
  readonly change: Change;
}

export interface Erase {
  readonly key: string;
  /** Of its log entry. */
  readonly index: number;
  /** Of the key's latest change before it; 0 if there was none since the latest restore. */
  readonly revision: number;
  readonly isPresent: boolean;
  /** The values that the key has had, except the current one. */
  readonly values: readonly unknown[];
}

/** What the history of one epoch must still have, and what it must not. It follows from the log, without asking a store. */
export class Retention {
  readonly erases: Erase[] = [];
  /** Of each key since the latest restore, oldest first. */
  readonly versions = new Map<string, Version[]>();
  private readonly values = new Map<string, Set<unknown>>();
  private readonly charges: { readonly revision: number; readonly bytes: number }[] = [];

  constructor(private readonly historyBytesMax: number) {}

  /** The size limit, a restore or a recovery can have discarded the changes up to this revision, but no later ones. */
  get horizon(): number {
    let total = 0;
    return this.charges.findLast(({ bytes }) => (total += bytes) > this.historyBytesMax)?.revision ?? 0;
  }

  /** @param before - All keys before that revision. */
  onRevision({ revision, changes, isRestore }: Revision, before: ReadonlyMap<string, Item>): void {
    if (isRestore) {
      this.versions.clear();
      this.charges.push({ revision, bytes: Infinity });
    }
    for (const change of changes) {
      const { key } = change;
      const replacedBytes = JSON.stringify(before.get(key)?.value ?? '').length;
      this.charges.push({ revision, bytes: overheadBytes.change + key.length + replacedBytes });
      const version = { revision: change.type === 'put' ? change.modRevision : revision, change };
      this.versions.set(key, [...(this.versions.get(key) ?? []), version]);
      if (change.type === 'put') {
        this.values.set(key, (this.values.get(key) ?? new Set()).add(change.value));
      }
    }
  }

  onErase(key: string, index: number): void {
    const { revision = 0, change } = this.versions.get(key)?.at(-1) ?? {};
    const current = change?.type === 'put' ? change.value : undefined;
    const values = [...(this.values.get(key) ?? [])].filter((value) => value !== current);
    this.erases.push({ key, index, revision, isPresent: current !== undefined, values });
    this.charges.push({ revision: this.charges.at(-1)?.revision ?? 0, bytes: overheadBytes.erase + key.length });
  }

  /** The erases up to a log index have removed the values of these keys below this revision. */
  erasedBelow(covers: Covers, throughIndex = Infinity): number {
    const erases = this.erases.filter(({ key, index }) => index <= throughIndex && covers(key));
    return Math.max(0, ...erases.map(({ revision }) => revision));
  }

  /** These keys must be readable at this revision and all later ones. */
  keptFrom(covers: Covers): number {
    return Math.max(this.horizon, this.erasedBelow(covers));
  }
}
