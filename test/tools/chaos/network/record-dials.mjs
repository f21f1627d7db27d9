// Preloaded into nodes. Records who opened each connection, which TLS hides from the proxies. See dialler.ts.
import { writeFileSync } from 'node:fs';
import { Socket } from 'node:net';
import { join } from 'node:path';

const { CHAOS_DIALS: folder, CHAOS_NODE_ID: nodeId } = process.env;
const { connect } = Socket.prototype;

Socket.prototype.connect = function (...args) {
  this.prependOnceListener('connect', () =>
    writeFileSync(join(folder, `${this.localPort}-${this.remotePort}`), nodeId),
  );
  return connect.apply(this, args);
};
