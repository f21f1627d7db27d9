import type { Transport } from '../../src/index.js';

/** A transport that sends through `send`, and closes `transport` when it is closed. */
export function withSend(transport: Transport, send: Transport['send']): Transport {
  return { send, close: transport.close.bind(transport) };
}
