import { assert } from '../../../src/shared/lib/assert.js';
import { raftdbDialect } from '../load/requests.js';
import type { Dialect } from '../load/requests.js';
import { entryOf, get, KEYS, put } from '../load/workloads.js';
import type { Workload } from '../load/workloads.js';

const postingDialect: Dialect = {
  ...raftdbDialect,
  put: (key, value) => ({ method: 'POST', path: '/key', body: JSON.stringify({ [key]: value }) }),
};

/** Sent by `wrk` as separate requests, or made as calls of a client package in one process. */
export interface ComparedWorkload extends Workload {
  readonly isByClient?: boolean;
  /** Each caller has a client object of its own, so that no calls are combined. */
  readonly isApart?: boolean;
}

/** By their names for `--only`. For etcd every write is its plain put. Remembered responses would burden later workloads. */
export const comparedWorkloads = {
  write64: post(64),
  write256: post(256),
  bulk16: postMany(16),
  read64: get({ clients: 64 }),
  gets256: byClient('256 concurrent consistent gets', get({ clients: 256 })),
  puts1: byClient('one writer', put({ clients: 1 })),
  puts64: byClient('64 concurrent puts', put({ clients: 64 })),
  puts256: byClient('256 concurrent puts', put({ clients: 256 })),
} satisfies Record<string, ComparedWorkload>;

function byClient(name: string, workload: Workload): ComparedWorkload {
  return { ...workload, name: `client: ${name}`, isByClient: true };
}

function post(clients: number): Workload {
  const workload = put({ clients });
  return {
    ...workload,
    name: workload.name.replace('PUT', 'POST /key'),
    draw: (dialect, random) => workload.draw(dialect === raftdbDialect ? postingDialect : dialect, random),
  };
}

function postMany(clients: number): Workload {
  const count = 64;
  return {
    name: `POST /key with ${count} keys, ${clients} clients`,
    group: 'put',
    clients,
    requests: 512,
    draw: (dialect, random) => {
      const first = random.between({ from: 0, until: KEYS - count });
      const request = dialect.putMany(Array.from({ length: count }, (_, place) => entryOf(first + place)));
      assert(request !== null, 'this workload is for systems that write several keys at once');
      return request;
    },
  };
}
