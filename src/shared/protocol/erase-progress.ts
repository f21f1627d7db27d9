import type { Cluster, ClusterWarnings, Warning } from './cluster.js';

export interface EraseProgress {
  /** The members that may still have the values in their files, or do not report. */
  readonly unfinished: readonly string[];
  readonly remnants: readonly Warning[];
}

export interface EraseSurvey extends EraseProgress {
  /** `settled`: all have finished or need an operator. `unknown`: the node has not loaded its data, and so knows no members. */
  readonly state: 'settled' | 'working' | 'heldUp' | 'unknown';
}

/**
 * Asks how far the members are with the erase at `index`.
 *
 * @param finished - Gets the members that have finished, because a later erase gives them new remnants.
 */
export async function surveyErase(
  client: { request<Body>(method: 'GET', path: string): Promise<Body> },
  index: number,
  finished: Set<string>,
): Promise<EraseSurvey> {
  const [{ members }, { storage, warnings }] = await Promise.all([
    client.request<Cluster>('GET', '/cluster'),
    client.request<ClusterWarnings>('GET', '/cluster/warnings'),
  ]);
  const remnants = warnings.filter(({ code, member }) => code === 'REMNANTS' && !finished.has(member));
  const purged = storage.filter(({ erasedIndex }) => erasedIndex >= index);
  for (const { member, hasRemnants } of purged) {
    if (!hasRemnants && !remnants.some((warning) => warning.member === member)) {
      finished.add(member);
    }
  }
  const unfinished = members.map(({ id }) => id).filter((id) => !finished.has(id));
  const areAllAmong = (some: typeof storage): boolean =>
    unfinished.every((id) => some.some(({ member }) => member === id));
  if (areAllAmong(purged.filter(({ needsOperator }) => needsOperator === true))) {
    return { unfinished, remnants, state: members.length === 0 ? 'unknown' : 'settled' };
  }
  return { unfinished, remnants, state: remnants.length === 0 && areAllAmong(storage) ? 'working' : 'heldUp' };
}
