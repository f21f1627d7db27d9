import { raftdbDialect } from '../load/requests.js';
import type { Dialect } from '../load/requests.js';
import { get, put } from '../load/workloads.js';
import type { Workload } from '../load/workloads.js';

const postingDialect: Dialect = {
  ...raftdbDialect,
  put: (key, value) => ({ method: 'POST', path: '/key', body: JSON.stringify({ [key]: value }) }),
};

/** By their names for `--only`. For etcd every write is its plain put. Remembered responses would burden later workloads. */
export const comparedWorkloads = {
  write1: post(1),
  write64: post(64),
  write256: post(256),
  read64: get({ clients: 64 }),
  put64: put({ clients: 64 }),
  idempotent64: { ...put({ clients: 64 }), name: 'PUT with an Idempotency-Key, 64 clients', hasIdempotencyKeys: true },
} satisfies Record<string, Workload>;

function post(clients: number): Workload {
  const workload = put({ clients });
  return {
    ...workload,
    name: workload.name.replace('PUT', 'POST /key'),
    draw: (dialect, random) => workload.draw(dialect === raftdbDialect ? postingDialect : dialect, random),
  };
}
