import { EventEmitter, once } from 'node:events';

/** With the quotes of JSON, 256 bytes. */
const value = '.'.repeat(254);
const json = JSON.stringify(value);

/** The calls that benchmarks make, by the exports of `etcd3`, `raftdb-client` or `node:http`. */
export function connect(client, url) {
  if ('Etcd3' in client) {
    return etcdCalls(new client.Etcd3({ hosts: url, grpcOptions: { 'grpc.enable_http_proxy': 0 } }));
  }
  return 'RaftdbClient' in client ? raftdbCalls(new client.RaftdbClient(url)) : httpCalls(client, new URL(url));
}

function etcdCalls(etcd) {
  const put = (key) => etcd.put(key).value(json).exec();
  return {
    put,
    get: (key) => etcd.get(key).string(),
    lock: () => etcd.lock('free').do(() => true),
    watch: watchedPut(put, (key) => etcd.watch().key(key).create()),
  };
}

function raftdbCalls(store) {
  const put = (key) => store.put(key, value);
  return {
    put,
    get: (key) => store.get(key, { level: 'consistent' }),
    lock: () => store.lock('free', () => true),
    watch: watchedPut(put, (key) => {
      const watcher = new EventEmitter();
      void (async () => {
        for await (const event of store.watch({ keys: key })) {
          watcher.emit('put', event);
        }
      })();
      return watcher;
    }),
  };
}

function httpCalls({ Agent, request }, { hostname: host, port }) {
  const agent = new Agent({ keepAlive: true });
  const put = (key) =>
    new Promise((resolve) => {
      request({ method: 'PUT', host, port, path: `/key/${key}`, agent }, (response) => {
        response.resume().on('end', () => resolve(response.statusCode < 300));
      }).end(json);
    });
  return { put };
}

/** A put whose `endMs` is when its watcher got the change. */
function watchedPut(put, openWatcher) {
  let watcher;
  return async () => {
    watcher ??= await openWatcher('watched');
    const [endMs] = await Promise.all([once(watcher, 'put').then(() => performance.now()), put('watched')]);
    return { endMs };
  };
}
