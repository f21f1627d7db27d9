import assert from 'node:assert/strict';
import { awaitOperator, requireReadyNodes } from '../checks/convergence-check.js';
import { reconcile } from '../operator/reconcile.js';
import type { Procedure } from '../run.js';
import type { World } from '../world.js';
import { beginnings, outageMs } from './procedures.js';
import type { Begun } from './procedures.js';

const pauseMs = 2 * outageMs;

/**
 * Takes the place of the usual scenario: it stops a node in one event of a procedure, and starts it again. The node must finish the
 * procedure without an operator. Runs of one seed are equal up to the stop, so that their steps cover all events.
 */
export async function playStop(world: World, procedure: Procedure, step: number | undefined): Promise<void> {
  const { deployment, maintenance, operator, report } = world;
  report.headline('the nodes are operated as the chart does instead, with the default settings');
  deployment.style = 'chart';
  deployment.options = {};
  world.enter('calm');
  void maintenance.agenda.add(procedure, async () => {
    await interrupt(world, await beginnings[procedure](world), step);
    await reconcile(world);
    await operator.insist((client) => client.put('afterwards', true));
  });
  if (await awaitOperator(world)) {
    await requireReadyNodes(world);
  }
}

/** Resolves when the procedure is finished. */
async function interrupt({ clock, report }: World, begun: Begun, step: number | undefined): Promise<void> {
  const { machine, hasHappened = (): boolean => true } = begun;
  const { process } = machine;
  assert(process !== undefined);
  let stepCount = 0;
  let restarted = Promise.resolve();
  process.onEvent = (): void => {
    stepCount += 1;
    if (stepCount === step) {
      process.onEvent = undefined;
      report.headline(`${machine.id} is stopped in the phase ${machine.status()?.phase ?? 'starting'}`);
      restarted = machine.interrupt('stopEmbedded', pauseMs);
    }
  };
  while (!hasHappened() || !machine.isServing) {
    await clock.sleep(10);
    await restarted;
  }
  process.onEvent = undefined;
  report.stepCount = stepCount;
}
