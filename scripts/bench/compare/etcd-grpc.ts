import { execFile, spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { latenciesOf } from '../figures.js';
import type { Block } from '../load/block.js';
import { keyOf } from '../load/workloads.js';
import type { Workload } from '../load/workloads.js';
import { cpuTimeUs } from '../processes.js';
import { scratchFolder } from '../scratch-folder.js';
import type { System } from '../systems/system.js';

const VALUE_BYTES = 256;

let folder: string | null = null;

export function hasH2load(): boolean {
  return spawnSync('h2load', ['--version'], { stdio: 'ignore' }).error === undefined;
}

/**
 * Sends puts or linearizable reads to etcd's leader by gRPC. The clients are streams of one connection, as with etcd's Go client.
 * h2load has one body for all calls, so they all name one key.
 *
 * @throws Error unless etcd has counted every call as successful: gRPC has status 200 for errors too.
 */
export async function runGrpcBlock(system: System, { group, clients }: Workload, seconds: number): Promise<Block> {
  folder ??= scratchFolder('h2load-');
  const [body, log] = [join(folder, 'body'), join(folder, 'log')];
  const method = group === 'get' ? 'Range' : 'Put';
  writeFileSync(body, grpcMessage(method === 'Put' ? [keyOf(1), '.'.repeat(VALUE_BYTES)] : [keyOf(0)]));
  writeFileSync(log, '');
  const [url = ''] = await system.urls();
  const succeeded = async (): Promise<number> => successesIn(await (await fetch(`${url}/metrics`)).text(), method);
  const before = { calls: await succeeded(), cpuUs: cpuTimeUs(system.pids) };
  const words = ['-c1', `-m${clients}`, `-D${seconds}`, '-d', body, '--log-file', log];
  const headers = ['-H', 'content-type: application/grpc', '-H', 'te: trailers'];
  const target = `${url}/etcdserverpb.KV/${method}`;
  const { stdout } = await promisify(execFile)('h2load', [...words, ...headers, target], {
    timeout: (seconds + 30) * 1000,
  });
  const cpuUs = cpuTimeUs(system.pids) - before.cpuUs;
  const rows = [...readFileSync(log, 'utf8').matchAll(/^\d+\t200\t(\d+)/gm)];
  const { count, p50Ms, p99Ms } = latenciesOf(rows.map((row) => Number(row[1]) / 1000));
  const confirmed = (await succeeded()) - before.calls;
  const hasValues = method === 'Put' || Number(/\((\d+)\) data/.exec(stdout)?.[1]) >= count * VALUE_BYTES;
  if (count === 0 || confirmed < count || !hasValues) {
    throw new Error(
      `calls of ${method} failed or returned no value; etcd confirms ${confirmed} of ${count}:\n${stdout}`,
    );
  }
  if ((await system.urls())[0] !== url) {
    throw new Error(`the leader of etcd changed during the calls of ${method}; repeat the run on a quiet machine`);
  }
  return { perSecond: count / seconds, p50Ms, p99Ms, cpuUs: cpuUs / count };
}

/** A gRPC frame with a protobuf message whose fields 1, 2, ... are these ASCII strings, each shorter than 16 KiB. */
export function grpcMessage(fields: readonly string[]): Buffer {
  const message = fields.flatMap((text, place) => {
    const length = text.length < 0x80 ? [text.length] : [(text.length & 0x7f) | 0x80, text.length >> 7];
    return [((place + 1) << 3) | 2, ...length, ...Buffer.from(text)];
  });
  const frame = Buffer.from([0, 0, 0, 0, 0, ...message]);
  frame.writeUInt32BE(message.length, 1);
  return frame;
}

function successesIn(metrics: string, method: string): number {
  const series = new RegExp(`^grpc_server_handled_total\\{grpc_code="OK",grpc_method="${method}",.*\\} (\\S+)$`, 'm');
  return Number(series.exec(metrics)?.[1] ?? 0);
}
