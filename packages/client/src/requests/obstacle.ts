import { RaftdbError } from '../errors.js';
import { asSentence } from '../message-of.js';

/** The error of a call that has timed out in a queue. */
export function queueTimeout(message: string, obstacle: RaftdbError | null, cause?: RaftdbError): RaftdbError {
  return new RaftdbError(withObstacle(message, obstacle), { code: 'UNREACHABLE', status: null, cause });
}

/** Adds the likely cause to the message of a timeout. @param obstacle - Why the client reaches no node; null if it does. */
export function withObstacle(message: string, obstacle: RaftdbError | null): string {
  return obstacle === null ? message : `${message} The client's last attempt failed: ${asSentence(obstacle.message)}`;
}
