import type { Command, Lifetime, Operation, PutCommand } from '../../../../src/state-machine/index.js';
import { json, put } from '../builders.js';
import { attach, schema } from '../level-6/builders.js';
import type { Log, SendOptions } from '../log.js';

export function keep(key: string, value = json(2), ifCreated?: Lifetime): PutCommand {
  return { ...put(key, value), lifetime: { ifCreated } };
}

export function keepOperation(key: string, value = json(2), ifCreated?: Lifetime): Operation {
  return { op: 'put', key, value, lifetime: { ifCreated } };
}

/** Gives a key its own schema, and with it lasting versions. */
export function track(key: string): Command {
  return attach(schema({ key }, '{}'));
}

/** Sends each write as valid under the schemas that are current at its turn. */
export function sendValid(log: Log, commands: readonly Command[], options: SendOptions = {}): void {
  for (const command of commands) {
    const isChecked = ['put', 'batch', 'transaction'].includes(command.kind);
    log.send(command, { ...options, check: isChecked ? log.check() : undefined });
  }
}
