/*
 * A program that makes concurrent calls with a client package: `etcd3`, or the file of a built `raftdb-client`. It is plain JavaScript, so
 * that any version of Node.js runs it. Each message from its parent asks for one block.
 */
const [module] = process.argv.slice(2);
const { Etcd3, RaftdbClient } = await import(module);

/** With the quotes of JSON, 256 bytes. */
const value = '.'.repeat(254);
/** Keeping the latency of every call would take time from the calls. */
const sampledEvery = 7;
const stores = new Map();

process.on('disconnect', () => process.exit());
process.on('message', async ({ url, group, clients, isApart, seconds, keys }) => {
  const latenciesMs = [];
  const sinceMs = performance.now();
  let [started, count] = [0, 0];
  const loop = async (_, index) => {
    const name = `${url} ${isApart ? index : 0}`;
    stores.set(name, stores.get(name) ?? connect(url));
    const call = stores.get(name)[group];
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
  process.send({ count, seconds: (performance.now() - sinceMs) / 1000, latenciesMs });
});
process.send('ready');

function connect(url) {
  if (module === 'etcd3') {
    const etcd = new Etcd3({ hosts: url, grpcOptions: { 'grpc.enable_http_proxy': 0 } });
    return { put: (key) => etcd.put(key).value(`"${value}"`).exec(), get: (key) => etcd.get(key).string() };
  }
  const store = new RaftdbClient(url);
  return { put: (key) => store.put(key, value), get: (key) => store.get(key, { level: 'consistent' }) };
}
