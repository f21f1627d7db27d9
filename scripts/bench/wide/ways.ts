import type { Api } from './api.js';
import type { Build } from './build.js';
import type { Way } from './feature.js';
import type { Job } from './job.js';

export type HttpWay = (api: Api, build: Build) => Job | Promise<Job>;

/** The same requests at the leader and through the proxy. */
export function overHttp(way: HttpWay): Record<'REST' | 'proxy', Way> {
  return { REST: (build) => way(build.rest, build), proxy: (build) => way(build.proxy, build) };
}

/** The least that a command of raftctl could take: its start, and the requests at the leader. */
export function startAndRest(way: HttpWay): Record<'start + REST', Way> {
  return {
    async 'start + REST'(build) {
      const job = await way(build.rest, build);
      return { ...job, run: () => build.ctl.run(['--version']).then(() => job.run()) };
    },
  };
}
