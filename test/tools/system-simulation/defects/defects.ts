import type { Edit } from '../../mutants/mutant.js';
import type { FaultKind } from '../faults/kinds.js';
import type { Check } from '../report.js';
import type { Procedure, Workload } from '../run.js';
import { clientDefects } from './client.js';
import { clusterDefects } from './cluster.js';
import { failoverDefects } from './failover.js';
import { jobDefects } from './jobs.js';
import { serverDefects } from './server.js';
import { shutdownDefects } from './shutdown.js';

/** A bug that the product once had or could easily have, as edits of its present sources. */
export interface Defect {
  readonly name: string;
  readonly bug: string;
  readonly edits: readonly Edit[];
  /** The check that it violates. */
  readonly check: Check;
  /** With {@link faults}, it shortens the search for a seed. Without them, that search is the ordinary random one. */
  readonly workload?: Workload;
  readonly faults?: readonly FaultKind[];
  /** The search tries the steps of this procedure instead of seeds. */
  readonly stop?: Procedure;
}

export const defects: readonly Defect[] = [
  ...clientDefects,
  ...clusterDefects,
  ...failoverDefects,
  ...jobDefects,
  ...serverDefects,
  ...shutdownDefects,
];

export function defectNamed(name: string): Defect {
  const defect = defects.find((each) => each.name === name);
  if (defect === undefined) {
    throw new Error(`${name} is none of ${defects.map((each) => each.name).join(', ')}.`);
  }
  return defect;
}
