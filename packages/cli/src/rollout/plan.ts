import { parseOrdinalName } from '../../../../src/shared/rules/ordinal-name.js';

/** One revision of a Helm release: `raftdb.release` in helm/templates/_helpers.tpl. */
export interface Release {
  readonly replicas: number;
  readonly members: number;
  readonly httpPort: number;
  /** A hash. If it changes, Kubernetes restarts every pod. */
  readonly podTemplate: string;
  /** The values that Kubernetes refuses to change in a StatefulSet. */
  readonly storage: string;
  /** Missing before version 0.9.0, when a secure release named that in its values. */
  readonly secure?: boolean;
}

/** What helm/templates/guard-job.yaml tells the guard. */
export interface Plan {
  /** Of the StatefulSet. */
  readonly name: string;
  /** A pod's host name is its name, a dot and this. */
  readonly domain: string;
  readonly target: Release;
  /** Deployed storage that may differ from the target, because the chart has checked the StatefulSet itself. */
  readonly approvedStorage: string;
  /** Whether the values do not name `secure`, and the chart could not check that the deployed release is. */
  readonly assumesSecure: boolean;
  /** The recovery ticket, which ends in a cluster id; empty without one. */
  readonly recovery: string;
  /** Whether the deployed nodes may lack TLS. */
  readonly allowHttp: boolean;
  /** How long Kubernetes takes to act on a change of a pod's readiness. */
  readonly settleMs: number;
}

/** -1 for a member outside the StatefulSet, which is neither restarted nor scaled away. */
export function ordinalOf(id: string, { name }: Plan): number {
  const parsed = parseOrdinalName(id);
  return parsed?.family === name ? parsed.ordinal : -1;
}
