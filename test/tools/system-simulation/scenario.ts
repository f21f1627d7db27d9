import { awaitOperator, requireReadyNodes } from './checks/convergence-check.js';
import { requireFinishedErases } from './checks/erasure-check.js';
import { boundsMs } from './checks/progress-check.js';
import { delayMsMax } from './faults/request-faults.js';
import type { Schedule } from './faults/schedule.js';
import { reconcile } from './operator/reconcile.js';
import { requireLiveInstances } from './program/registry.js';
import { electionLock } from './program/writing.js';
import type { World } from './world.js';

/** Programs keep writing for so long after the faults. */
const calmMs = 5000;

/** A delayed response can open a watch that is silent, which the client notices after 40 seconds. */
const quietMs = delayMsMax + 45_000;

/** Longer than the pause between two renewals of the leader. */
const noticeMs = 5000;

/** A program that has not exited after this time hangs. */
const exitMsMax = 90_000;

/** A request takes effect within this time after its arrival. */
const serveMsMax = 5000;

/** The course of every run. It ends early if the cluster does not return from its faults. */
export async function playScenario(world: World, schedule: Schedule): Promise<void> {
  const { clock, maintenance } = world;
  void maintenance.agenda.add('bootstrap', () => maintenance.bootstrap());
  await schedule.disturbBootstrap();
  if (!(await awaitOperator(world))) {
    return;
  }
  await schedule.run();
  if (!(await settle(world))) {
    return;
  }
  await checkFinalState(world);
  await deposeLeader(world);
  await exitAll(world);
  world.enter('idle');
  await clock.sleep(world.lateRequests.lastArrivalMs + serveMsMax - clock.nowMs);
  world.writes.finish();
  world.counters.finish();
}

/** A restore, a removal or an erase whose call has failed can still take effect. The quiet time then begins again. */
async function settle(world: World): Promise<boolean> {
  const { clock, maintenance } = world;
  world.enter('calm');
  void maintenance.agenda.add('repair', () => reconcile(world));
  if (!(await awaitOperator(world))) {
    return false;
  }
  const [{ resetMs }, { members }] = [world, world.epoch];
  const { erasedIndex } = world.epoch.store;
  await clock.sleep(calmMs);
  world.enter('quiet');
  await clock.sleep(world.workload === 'failover' ? boundsMs.handover : quietMs);
  const { epoch } = world;
  return (
    (resetMs === world.resetMs && members === epoch.members && erasedIndex === epoch.store.erasedIndex) || settle(world)
  );
}

async function checkFinalState(world: World): Promise<void> {
  const { locks, report } = world;
  for (const check of world.runningPrograms.flatMap(({ finalChecks }) => [...finalChecks])) {
    check();
  }
  requireLiveInstances(world);
  requireFinishedErases(world);
  if (locks.hasHolder(electionLock)) {
    report.count('leaderFound');
  } else {
    report.violate('leader', 'nobody leads');
  }
  await requireReadyNodes(world);
}

/** The leader writes nothing by now and keeps its lease, so only a renewal can tell it. Random faults seldom arrange that. */
async function deposeLeader({ locks, operator, clock }: World): Promise<void> {
  for (const { key } of locks.current().filter(({ name }) => name === electionLock)) {
    locks.targetedKeys.add(key);
    await operator.attempt((client) => client.delete(key));
    await clock.sleep(noticeMs);
  }
}

async function exitAll({ clock, dice, report, programs, runningPrograms }: World): Promise<void> {
  for (const program of runningPrograms) {
    program.exit(dice.pick(['close', 'abort'] as const));
  }
  const remaining = (): string[] =>
    programs.filter(({ hasExited, process }) => !hasExited && process.state !== 'dead').map(({ name }) => name);
  for (const untilMs = clock.nowMs + exitMsMax; remaining().length > 0 && clock.nowMs < untilMs;) {
    await clock.sleep(1000);
  }
  for (const name of remaining()) {
    report.violate('cleanup', `${name} does not exit: close() or a call never ends`);
  }
}
