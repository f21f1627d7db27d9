import { execFile, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Latencies } from '../figures.js';
import { scratchFolder } from '../scratch-folder.js';
import { rawRequest } from './requests.js';
import type { Load } from './requests.js';

/** Later answers count as errors, in seconds. */
const TIMEOUT_S = 30;

let found: boolean | null = null;
let folder: string | null = null;

/** Whether wrk is on the PATH. It needs far less processor time than clients in JavaScript. */
export function hasWrk(): boolean {
  found ??= spawnSync('wrk', ['-v'], { stdio: 'ignore' }).error === undefined;
  return found;
}

/** Runs wrk in one thread. @throws Error when it cannot be run or one answer is not 2xx. */
export async function sendByWrk(load: Load): Promise<Latencies & { readonly seconds: number }> {
  const words = ['-t1', `-c${load.clients}`, `-d${load.seconds}s`, '--timeout', `${TIMEOUT_S}s`, '-s', scriptOf(load)];
  const { stdout } = await promisify(execFile)('wrk', [...words, load.url]);
  return resultIn(stdout, load.url);
}

/** Reads the output of wrk with our script. @throws Error when it has no result, or one answer is not 2xx. */
export function resultIn(output: string, url: string): Latencies & { readonly seconds: number } {
  const line = output.split('\n').find((each) => each.startsWith('{'));
  if (line === undefined) {
    throw new Error(`wrk printed no result:\n${output}`);
  }
  const { errors, ...result } = JSON.parse(line) as Latencies & { readonly seconds: number; readonly errors: number };
  if (errors > 0 || result.count === 0) {
    throw new Error(`of ${result.count} requests to ${url} ${errors} failed`);
  }
  return result;
}

/** A script with ready-made requests: to make them would take processor time from the servers. */
function scriptOf({ url, requests }: Load): string {
  folder ??= scratchFolder('wrk-');
  const { host } = new URL(url);
  const raw = requests.map((request) => rawRequest(host, request)).join('\x01');
  const name = join(folder, createHash('sha256').update(raw).digest('hex').slice(0, 16));
  if (!existsSync(`${name}.lua`)) {
    writeFileSync(`${name}.requests`, raw);
    writeFileSync(`${name}.lua`, scriptOver(`${name}.requests`));
  }
  return `${name}.lua`;
}

function scriptOver(file: string): string {
  return `local requests = {}
for raw in io.open(${JSON.stringify(file)}, 'rb'):read('*a'):gmatch('([^\\1]+)') do
  requests[#requests + 1] = raw
end
local sent = 0
function request()
  local raw = requests[sent % #requests + 1]
  sent = sent + 1
  return raw
end
function done(summary, latency, _)
  local e = summary.errors
  print(string.format('{"count":%d,"seconds":%f,"errors":%d,"p50Ms":%f,"p99Ms":%f}',
    summary.requests, summary.duration / 1e6, e.connect + e.read + e.write + e.status + e.timeout,
    latency:percentile(50) / 1000, latency:percentile(99) / 1000))
end
`;
}
