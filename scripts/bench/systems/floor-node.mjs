/*
 * The least that a replicated write takes in Node.js: a bare node:http leader sends each body to its followers over TCP, each node commits
 * it to SQLite in a worker thread, and the leader responds once two of the three have. Bodies must not contain line breaks.
 *
 * Arguments: the database file, and for the leader the ports of its followers. It sends its own port to its parent.
 */
import { createServer as createHttpServer } from 'node:http';
import { connect, createServer } from 'node:net';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import Database from 'better-sqlite3';

if (isMainThread) {
  const [file, ...ports] = process.argv.slice(2);
  const storage = new Worker(new URL(import.meta.url), { workerData: file });
  const server = ports.length === 0 ? follower(storage) : leader(storage, ports);
  server.listen(0, '127.0.0.1', () => process.send(server.address().port));
  process.on('disconnect', () => process.exit());
} else {
  store(workerData);
}

/** Acknowledges each entry with one byte. */
function follower(storage) {
  return createServer({ noDelay: true }, (socket) => {
    let rest = '';
    storage.on('message', () => socket.write('.'));
    socket.on('error', () => undefined);
    socket.setEncoding('utf8').on('data', (chunk) => {
      const entries = (rest + chunk).split('\n');
      rest = entries.pop();
      entries.forEach((entry) => storage.postMessage(entry));
    });
  });
}

function leader(storage, ports) {
  const waiting = [];
  const matchIndexes = [0, 0, 0];
  let commitIndex = 0;
  const acknowledge = (node, count) => {
    matchIndexes[node] += count;
    while (matchIndexes.filter((index) => index > commitIndex).length >= 2) {
      commitIndex += 1;
      waiting.shift().end(`{"revision":${commitIndex}}`);
    }
  };
  storage.on('message', () => acknowledge(0, 1));
  const followers = ports.map((port, index) =>
    connect({ host: '127.0.0.1', port, noDelay: true }).on('data', ({ length }) => acknowledge(index + 1, length)),
  );
  return createHttpServer({ keepAliveTimeout: 0 }, (request, response) => {
    let entry = `${request.url} `;
    request.on('data', (chunk) => (entry += chunk));
    request.on('end', () => {
      waiting.push(response);
      followers.forEach((socket) => socket.write(`${entry}\n`));
      storage.postMessage(entry);
    });
  });
}

/** As durable as raftdb's log: one fsync for each commit. */
function store(file) {
  const database = new Database(file, { nativeBinding: process.env.SQLITE_ADDON });
  for (const pragma of ['locking_mode = EXCLUSIVE', 'journal_mode = WAL', 'synchronous = FULL', 'fullfsync = ON']) {
    database.pragma(pragma);
  }
  database.exec('CREATE TABLE log (id INTEGER PRIMARY KEY, entry TEXT)');
  const insert = database.prepare('INSERT INTO log (entry) VALUES (?)');
  parentPort.on('message', (entry) => {
    insert.run(entry);
    parentPort.postMessage(null);
  });
}
