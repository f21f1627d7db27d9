import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Scope } from '../../../client/src/lifetime/scope.js';

/** A request with its response. */
export interface Caller {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  /** Ends when the response is complete or the connection is closed. */
  readonly scope: Scope;
}
