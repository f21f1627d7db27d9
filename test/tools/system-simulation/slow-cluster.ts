import { servicePrefix } from './checks/discovery-check.js';
import { dataPrefix } from './checks/watch-check.js';
import { balancerHost } from './cluster/deployment.js';
import { Program } from './program/program.js';
import { electionLock } from './program/writing.js';
import type { Exchange } from './traffic/exchange.js';
import { tokenNames } from './traffic/tokens.js';
import type { World } from './world.js';

/** A cluster whose nodes are all equally slow, and the options of its clients. */
export interface Slowness {
  /** Added to each write of each disk. */
  readonly diskMs?: number;
  /** Added to all connections, also those between nodes. */
  readonly roundTripMs?: number;
  /** Whether the clients have got used to a fast cluster first. */
  readonly isSudden?: boolean;
  readonly isBalanced?: boolean;
  /** How a follower has ended before the clients start. Default: all nodes run. */
  readonly lostFollower?: 'kill' | 'powerLoss';
  readonly attemptMs?: number;
}

/** What has happened while the cluster was slow, in all clients together. */
export type Figures = Record<
  | 'calls'
  | 'failedCalls'
  | 'elections'
  | 'watchReconnects'
  | 'abandonedAttempts'
  | 'expiredKeys'
  | 'probes'
  | 'connections',
  number
>;

const warmUpMs = 5000;
const slowMs = 60_000;

/** Takes the place of the usual scenario: it injects no random faults, and reports {@link Figures}. */
export async function playSlowCluster(world: World, slowness: Slowness): Promise<void> {
  const { clock, deployment, report } = world;
  report.headline('the nodes use the default settings instead');
  deployment.options = {};
  await world.maintenance.bootstrap();
  world.enter('calm');
  if (slowness.lostFollower !== undefined) {
    void deployment.wanted.find((each) => each !== deployment.leader)?.interrupt(slowness.lostFollower, 2 * slowMs);
  }
  await clock.sleep(warmUpMs);
  const counts = { calls: 0, failedCalls: 0 };
  const endpoints = slowness.isBalanced === true ? [balancerHost] : deployment.wanted.map(({ host }) => host);
  for (const [index, token] of [...tokenNames, ...tokenNames].entries()) {
    const program = new Program(world, `${token}${index}`, token, { endpoints, attemptMs: slowness.attemptMs });
    world.programs.push(program);
    program.process.post(startLoad.bind(undefined, program, counts));
  }
  if (slowness.isSudden === true) {
    await clock.sleep(warmUpMs);
  }
  const before = { ...counts, ...totalsOf(world) };
  slowDown(world, slowness);
  await clock.sleep(slowMs);
  report.figures = { ...counts, ...totalsOf(world) };
  for (const name of Object.keys(before) as (keyof Figures)[]) {
    report.figures[name] -= before[name];
  }
}

/** Each of two loops waits for its call, so every delay shows in the number of calls. */
function startLoad(program: Program, counts: Pick<Figures, 'calls' | 'failedCalls'>): void {
  const { client, name } = program;
  const key = dataPrefix + name;
  const count = (call: Promise<unknown>): Promise<number> =>
    call.then(
      () => (counts.calls += 1),
      () => (counts.failedCalls += 1),
    );
  program.repeat(200, () => count(client.put(key, 0)));
  program.repeat(200, async () => {
    await count(client.put(`${key}/other`, 0));
    await count(client.get(key, { level: 'consistent' }));
  });
  void program.spawn(() => client.cached(key));
  void program.spawn(() => client.register(servicePrefix, 0, { id: name }));
  void program.spawn(() =>
    client.elect(electionLock, { ttl: '10s' }, ({ signal }) => program.sleep(2 * slowMs, signal)),
  );
}

function totalsOf({ programs, deployment, epoch }: World): Omit<Figures, 'calls' | 'failedCalls'> {
  const sent = programs.map(({ transport }) => transport.exchangesSince(0));
  const isProbe = ({ request }: Exchange): boolean => request.path.startsWith('/probe');
  const isOpenedWatch = ({ request, status }: Exchange): boolean => status === 200 && request.path.startsWith('/watch');
  const changes = epoch.log.flatMap((revision) => revision.changes);
  return {
    elections: Math.max(...deployment.wanted.map((machine) => machine.status()?.term ?? 0)),
    watchReconnects: sent.flatMap((exchanges) => exchanges.filter(isOpenedWatch).slice(1)).length,
    abandonedAttempts: sent.flat().filter((each) => !isProbe(each) && each.status === null && each.endedMs < Infinity)
      .length,
    expiredKeys: changes.filter((change) => change.type === 'delete' && change.reason === 'expired').length,
    probes: sent.flat().filter(isProbe).length,
    connections: programs.reduce((sum, { process }) => sum + process.connectionCount, 0),
  };
}

function slowDown({ deployment, kernel, report }: World, { diskMs = 0, roundTripMs = 0 }: Slowness): void {
  report.headline(`disks take ${diskMs} ms longer, and round trips ${roundTripMs} ms`);
  kernel.network.addedLatencyMs = roundTripMs / 2;
  for (const { disk } of deployment.wanted) {
    disk.addedLatencyMs = diskMs;
  }
}
