import { useMemo } from 'preact/hooks';
import type { Cluster, ClusterWarnings, NodeStatus } from 'raftdb-client';
import { useSession } from '../session/session.js';
import { usePoll } from '../session/use-poll.js';
import type { Poll } from '../session/use-poll.js';
import { healthOf, silenceMsMax } from './health.js';
import type { Health } from './health.js';
import { parseScrape } from './scrape.js';
import { extend } from './timeline.js';
import type { Timeline } from './timeline.js';

/** The data of the polls are null unless the token is an admin's. */
export interface Monitor {
  readonly health: Health;
  readonly cluster: Poll<Cluster | null>;
  readonly status: Poll<NodeStatus | null>;
  readonly timeline: Poll<Timeline | null>;
  readonly survey: Poll<ClusterWarnings | null>;
}

/** Follows the cluster in every view, so that the plots reach back to the opening of the page. */
export function useMonitor(isInView: boolean): Monitor {
  const { client, permissions } = useSession();
  const { isAdmin } = permissions;
  // Behind a load balancer the node can change, and the counters of two nodes cannot be subtracted.
  const timelines = useMemo(() => new Map<string, Timeline>(), []);

  const loadCluster = (signal: AbortSignal): Promise<Cluster | null> => {
    const options = { signal, timeoutMs: silenceMsMax };
    return isAdmin ? client.request<Cluster>('GET', '/cluster', options) : client.ready(options).then(() => null);
  };
  // Neither readiness nor the leader's report notices a lost quorum or a stuck follower as soon as a consistent read does.
  const loadProbe = (signal: AbortSignal): Promise<unknown> =>
    client.request('GET', '/probe', { signal, timeoutMs: silenceMsMax });
  const loadTimeline = async (signal: AbortSignal): Promise<Timeline> => {
    const scrape = parseScrape(await client.metrics({ signal }));
    const extended = extend(timelines.get(scrape.node), scrape, Date.now());
    timelines.set(scrape.node, extended);
    return extended;
  };
  const loadStatus = (signal: AbortSignal): Promise<NodeStatus> => client.request('GET', '/status', { signal });
  const loadWarnings = (signal: AbortSignal): Promise<ClusterWarnings> =>
    client.request('GET', '/cluster/warnings', { signal });
  const nothing = (): Promise<null> => Promise.resolve(null);

  const cluster = usePoll(loadCluster, [isAdmin], 1000);
  const probe = usePoll(loadProbe, [], 1000);
  const timeline = usePoll<Timeline | null>(isAdmin ? loadTimeline : nothing, [isAdmin], isInView ? 2000 : 10_000);
  const status = usePoll<NodeStatus | null>(isAdmin ? loadStatus : nothing, [isAdmin], isInView ? 4000 : 10_000);
  const survey = usePoll<ClusterWarnings | null>(isAdmin ? loadWarnings : nothing, [isAdmin], 10_000);
  const signs = { status: status.data, warningCount: survey.data?.warnings.length, probeError: probe.error };
  return { health: healthOf(cluster, signs), cluster, status, timeline, survey };
}
