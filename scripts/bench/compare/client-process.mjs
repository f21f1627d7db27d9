/*
 * A program that makes calls with a client package: `etcd3`, `node:http`, or the file of a built `raftdb-client`. It is plain JavaScript, so
 * that any version of Node.js runs it. Each message from its parent asks for one block.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { connect } from './client-calls.mjs';

const client = await import(process.argv[2]);

/** Keeping the latency of every call would take time from the calls. */
const sampledEvery = 7;
const stores = new Map();
let seriesCalls = 0;

process.on('disconnect', () => process.exit());
process.on('message', async (block) => process.send(await ('seconds' in block ? runLoops(block) : runSeries(block))));
process.send('ready');

async function runLoops({ url, group, clients, isApart, seconds, keys }) {
  const latenciesMs = [];
  const sinceMs = performance.now();
  let [started, count] = [0, 0];
  const loop = async (_, index) => {
    const call = storeOf(url, isApart ? index : 0)[group];
    for (let nowMs = sinceMs; nowMs < sinceMs + seconds * 1000; count += 1) {
      const sentMs = nowMs;
      started += 1;
      // A prime step visits all keys in an order that is far from that of the index.
      if (!(await call(keys[(started * 7919) % keys.length]))) {
        throw new Error(`a ${group} has no result`);
      }
      nowMs = performance.now();
      if (count % sampledEvery === 0) {
        latenciesMs.push(nowMs - sentMs);
      }
    }
  };
  await Promise.all(Array.from({ length: clients }, loop));
  return { count, seconds: (performance.now() - sinceMs) / 1000, latenciesMs };
}

async function runSeries({ url, group, calls, width = 1, keyCount = 100, pauseMs }) {
  const store = storeOf(url, 0);
  const call = () => store[group](`series/${seriesCalls++ % keyCount}`);
  const latenciesMs = [];
  while (latenciesMs.length * width < calls) {
    if (pauseMs !== undefined) {
      await pause(pauseMs);
    }
    const sentMs = performance.now();
    const results = await Promise.all(Array.from({ length: width }, call));
    if (!results.every(Boolean)) {
      throw new Error(`a ${group} has no result`);
    }
    latenciesMs.push((results[0].endMs ?? performance.now()) - sentMs);
  }
  return latenciesMs;
}

function storeOf(url, index) {
  const name = `${url} ${index}`;
  stores.set(name, stores.get(name) ?? connect(client, url));
  return stores.get(name);
}
