import { Build } from './build.js';
import type { EtcdStore } from './etcd-store.js';
import { isInVersion } from './feature.js';
import type { Feature, Row, Way } from './feature.js';
import type { Store } from './store.js';
import type { MeasuredRow } from './table.js';
import { takeTurns } from './turns.js';
import type { Entrant, Timing } from './turns.js';

interface Bench {
  /** This build comes first. */
  readonly builds: readonly Build[];
  readonly etcd: EtcdStore;
  /** Multiplies the turns and the warm-up. */
  readonly repeat: number;
}

/** Times the ways that `rows` name, and prepares only the stores that they use. */
export async function measure(
  feature: Feature,
  rows: readonly Row[],
  { builds, etcd, repeat }: Bench,
): Promise<MeasuredRow[]> {
  const entrants = new Map<string, Entrant>();
  const tearDowns: (() => unknown)[] = [];
  const preparations = new Map<Store, Promise<unknown>>();
  const prepare = async (store: Store): Promise<void> => {
    await store.prepare(feature.needs ?? []);
    const tearDown = await (store instanceof Build ? feature.setUp?.(store) : undefined);
    tearDowns.push(() => tearDown?.());
  };
  const enter = <Own extends Store>(store: Own, name: string, way: Way<Own>): Timing => {
    const open: Entrant['open'] = async () => {
      preparations.set(store, preparations.get(store) ?? prepare(store));
      await preparations.get(store);
      return way(store);
    };
    const entrant = entrants.get(`${name} of ${store.name}`) ?? { open, timing: { turns: [] } };
    entrants.set(`${name} of ${store.name}`, entrant);
    return entrant.timing;
  };
  const timingOf = (name: string | undefined = '', build?: Build): Timing | undefined => {
    const [ours, theirs] = [feature.ways[name], feature.etcd?.[name as 'gateway' | 'etcdctl']];
    if (theirs !== undefined) {
      return enter(etcd, name, theirs);
    }
    return ours && build && isInVersion(feature, build.version) ? enter(build, name, ours) : undefined;
  };
  const measured = rows.map(({ name, way, reference, etcdWay }) => {
    // The turns of one way in all builds are neighbors, so the machine's speed drifts least between them.
    const ofWay = builds.map((build) => timingOf(way, build));
    const pairs = builds.map((build, place) => ({
      build: build.name,
      way: ofWay[place],
      reference: timingOf(reference, build),
    }));
    return { name, reference, pairs, etcd: timingOf(etcdWay) };
  });
  const { warmUps, turns, turnMs } = feature.pace;
  await takeTurns([...entrants.values()], { warmUps: warmUps * repeat, turns: turns * repeat, turnMs });
  // A store that cannot clean up fails the rows that follow.
  await Promise.allSettled(tearDowns.map(async (tearDown) => await tearDown()));
  return measured;
}
