import { Etcd3 } from 'etcd3';
import type { RaftdbClient } from '../../../packages/client/src/index.js';
import { eventually } from '../../../test/support/eventually.js';
import { raftdbApplication } from '../../../test/support/failover/raftdb-application.js';
import { ttlSeconds, watchedPrefix } from '../../../test/support/failover/traffic.js';
import type { Application } from '../../../test/support/failover/traffic.js';
import { builtClient } from '../built-client.js';
import { Balancer } from '../systems/balancer.js';
import type { Plan } from './plan.js';

interface Nodes {
  readonly urls: readonly string[];
  /** Of a node that the fault spares. */
  readonly healthyUrl: string;
}

/** One application for each node. They run until this process ends. */
export async function startApplications(plan: Plan, nodes: Nodes): Promise<Application[]> {
  const { urls, healthyUrl } = nodes;
  if (plan.setup === 'etcd') {
    return Promise.all(urls.map((_, place) => etcdApplication(`app${place}`, nodes, plan.etcdAttemptMs)));
  }
  const Client = await builtClient(plan.build);
  const witness = new Client(healthyUrl);
  const balancer = await Balancer.start(urls);
  const applications: Application[] = [];
  for (const [place, url] of urls.entries()) {
    // With random first connections, the fault would miss all clients in some runs.
    balancer.targets = [url];
    const client = plan.setup === 'balanced' ? new Client(balancer.url) : await clientAt(url, urls, Client);
    applications.push(await raftdbApplication(`app${place}`, { client, witness }));
  }
  balancer.targets = urls;
  return applications;
}

/** The npm package etcd3 picks a random member for each call and stream. By default it has no deadline, and would wait forever. */
async function etcdApplication(id: string, { urls, healthyUrl }: Nodes, attemptMs: number): Promise<Application> {
  const client = new Etcd3({
    hosts: [...urls],
    defaultCallOptions: ({ isStream }) => (isStream ? {} : { deadline: Date.now() + attemptMs }),
  });
  const witness = new Etcd3({ hosts: healthyUrl });
  const arrivalsMs = new Map<string, number>();
  const watcher = await client.watch().prefix(watchedPrefix).create();
  watcher.on('put', ({ key }) => arrivalsMs.set(key.toString(), performance.now())).on('error', console.error);
  await client.lock(`locks/${id}`).ttl(ttlSeconds).acquire();
  await client.lease(ttlSeconds).put(`services/${id}`).value(id).exec();
  return {
    arrivalsMs,
    put: (key) => client.put(key).value(id).exec(),
    kept: async () => ({
      lock: await witness.get(`locks/${id}`).exists(),
      registration: await witness.get(`services/${id}`).exists(),
    }),
  };
}

/** A client starts at a random endpoint, so this creates clients until one starts at `url`. */
function clientAt(url: string, endpoints: readonly string[], Client: typeof RaftdbClient): Promise<RaftdbClient> {
  const create = async (): Promise<RaftdbClient | null> => {
    let used = '';
    const client = new Client({ endpoints, onAttempt: ({ endpoint }) => void (used = endpoint) });
    await client.get('none');
    if (used.includes(new URL(url).host)) {
      return client;
    }
    await client.close();
    return null;
  };
  return eventually(create, { intervalMs: 0, failure: () => `no client started at ${url}` });
}
