import type { Command, Increment, IncrementCommand, Operation } from '../../../../src/state-machine/index.js';
import type { Log } from '../log.js';

export type IncrementOptions = Partial<Omit<Increment, 'key'>>;

const defaults = { by: 1, min: Number.MIN_SAFE_INTEGER, max: Number.MAX_SAFE_INTEGER };

export function increment(key: string, options: IncrementOptions = {}): IncrementCommand {
  return { kind: 'increment', key, ...defaults, ...options };
}

export function incrementOperation(key: string, options: IncrementOptions = {}): Operation {
  return { op: 'increment', key, ...defaults, ...options };
}

export function get(key: string): Operation {
  return { op: 'get', key };
}

export function erase(key: string): Command {
  return { kind: 'erase', key };
}

/** The idempotency key of each command is its position, so a second call retries them. */
export function sendKeyed(log: Log, commands: readonly Command[]): void {
  commands.forEach((command, position) => log.send(command, { key: `k${position}` }));
}
