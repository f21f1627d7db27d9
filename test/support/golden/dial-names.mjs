/**
 * Loaded by `node --import` into nodes whose addresses are names that nobody resolves: connections to a name and port of
 * GOLDEN_DIALS, a JSON object from `host:port` to `host:port`, go where it says. So stored members can be dialled whatever
 * ports are free; the program itself knows nothing of it.
 */
import net from 'node:net';
// Other connections to these names, such as those to the HTTP ports, must not reach the machine's name server.
import '../cluster/hosts-file.mjs';

const dials = JSON.parse(process.env.GOLDEN_DIALS ?? '{}');
const { connect } = net.Socket.prototype;

net.Socket.prototype.connect = function (...args) {
  // Releases up to 0.6.0 pass a port and a host, and later ones pass options.
  const [port, host, ...rest] = typeof args[0] === 'object' ? [args[0].port, args[0].host, ...args.slice(1)] : args;
  const target = typeof host === 'string' ? dials[`${host}:${port}`] : undefined;
  if (target === undefined) {
    return connect.apply(this, args);
  }
  const [toHost, toPort] = target.split(':');
  return connect.call(this, Number(toPort), toHost, ...rest);
};
