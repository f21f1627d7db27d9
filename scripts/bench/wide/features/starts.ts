import { eventually } from '../../../../test/support/eventually.js';
import { builtClientUrl } from '../../built-client.js';
import { base64 } from '../../load/requests.js';
import { urlOf } from '../../systems/raftdb.js';
import { Api } from '../api.js';
import type { Build } from '../build.js';
import { fromBase64 } from '../etcd-store.js';
import type { EtcdResponse, EtcdStore } from '../etcd-store.js';
import type { Feature } from '../feature.js';
import type { Entry, Folder } from '../inputs.js';
import { after, gives } from '../job.js';
import type { Job } from '../job.js';
import { Program } from '../program.js';
import { read } from '../requests.js';
import { paces } from '../turns.js';

const STOP_GRACE_MS = 15_000;

export function starts(many: Folder): Feature[] {
  const script = (code: string): Job =>
    new Program(process.execPath, () => ['--input-type=module', '-e']).prints([`${code}; console.log('ran')`], 'ran');
  return [
    {
      name: 'start of a follower on 100,000 keys',
      pace: paces.long,
      needs: [many],
      ways: { raftd: (build) => restartNode(build, many.last) },
      etcd: { gateway: (etcd) => restartMember(etcd, many.last) },
      against: { raftd: 'gateway' },
    },
    {
      name: 'start',
      pace: { ...paces.command, turns: 5 },
      ways: {
        raftctl: ({ ctl, version }) => ctl.prints(['--version'], version),
        client: ({ folder }) => script(`import '${builtClientUrl(folder)}'`),
        'empty Node.js': () => script(''),
      },
      etcd: { etcdctl: ({ ctl }) => ctl.prints(['version'], 'etcdctl version') },
      against: { client: 'empty Node.js' },
    },
  ];
}

/** From the launch until it serves a consistent read. */
async function restartNode({ system }: Build, [key, value]: Entry): Promise<Job> {
  const leader = await system.leader();
  const follower = system.nodes.find((node) => node !== leader) ?? leader;
  const { id } = follower.plan;
  let ready: Promise<void>;
  const run = async (): Promise<unknown> => {
    const served = firstResult(() => read(new Api(urlOf(follower)), key));
    // The cluster polls too seldom to time the start, but reports a node that has ended.
    ready = system.restart(id);
    return Promise.race([served, ready.then(() => served)]);
  };
  const job = gives(value, run);
  return {
    ...job,
    before: () => system.node(id).stop(STOP_GRACE_MS),
    check: (result) => ready.then(() => job.check(result)),
  };
}

function restartMember({ system }: EtcdStore, [key, value]: Entry): Job {
  let member: Awaited<ReturnType<typeof system.stopFollower>>;
  const run = async (): Promise<string> => {
    member.start();
    const api = new Api(member.url);
    const { kvs } = await firstResult(() => api.json<EtcdResponse>('POST', '/v3/kv/range', { key: base64(key) }));
    return fromBase64(kvs?.[0]?.value ?? '');
  };
  return after(async () => (member = await system.stopFollower()), gives(value, run));
}

function firstResult<Result>(call: () => Promise<Result>): Promise<Result> {
  return eventually(() => call().catch(() => null), { failure: () => 'the follower serves no read', intervalMs: 10 });
}
