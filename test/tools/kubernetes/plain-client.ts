/**
 * Runs beside `raftctl proxy`, with plain HTTP and no retries. It creates one key after another until its input ends, and fails if a
 * write is refused or its watch does not deliver each key once and in order.
 */
import assert from 'node:assert/strict';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';

const proxy = 'http://127.0.0.1:8090';
const prefix = 'shop/orders/';
const intervalMs = 50;

const watch = await fetch(`${proxy}/watch?prefix=${prefix}`, { headers: { accept: 'application/x-ndjson' } });
assert.ok(watch.ok && watch.body !== null, `the watch got ${watch.status}`);
const keys = changedKeys(Readable.from(watch.body));

let [writes, slowestMs] = [0, 0];
process.stdin.resume();
for (; !process.stdin.readableEnded; writes += 1) {
  const key = `${prefix}${writes}`;
  const startMs = performance.now();
  // A write that the proxy applied twice would fail this condition.
  const response = await fetch(`${proxy}/key/${key}`, { method: 'PUT', headers: { 'if-none-match': '*' }, body: '1' });
  const body = await response.text();
  assert.ok(response.ok, body);
  slowestMs = Math.max(slowestMs, performance.now() - startMs);
  assert.equal((await keys.next()).value, key);
  await sleep(intervalMs);
}
console.log(JSON.stringify({ writes, slowestMs }));
process.exit(0);

async function* changedKeys(input: Readable): AsyncGenerator<string, void> {
  for await (const line of createInterface({ input })) {
    const { changes = [] } = JSON.parse(line) as { changes?: { key: string }[] };
    yield* changes.map(({ key }) => key);
  }
}
