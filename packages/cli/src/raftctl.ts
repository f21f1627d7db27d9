#!/usr/bin/env node
import { readFileSync } from 'node:fs';
import { CommanderError } from 'commander';
import { ignoreUserSignals } from '../../../src/shared/io/signals.js';
import { variables } from './connection.js';
import { exitCodes, failureOf } from './exit-codes.js';
import { printable } from './output/escape.js';
import { makeProgram } from './program.js';
import { redactContents } from './redaction.js';
import { resolveAliases } from './command-aliases.js';

ignoreUserSignals();
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  // The reader has left, such as `head`.
  if (error.code === 'EPIPE') {
    process.exit(exitCodes.done);
  }
  process.stderr.write(`raftctl: Cannot write to standard output: ${error.message}\n`);
  process.exit(exitCodes.failed);
});
// A note that nobody reads is no reason to abandon a lock or a job.
process.stderr.on('error', () => undefined);

const { version } = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8')) as {
  readonly version: string;
};
try {
  const args = resolveAliases(process.argv.slice(2));
  const program = await makeProgram(version, args);
  await program.parseAsync(args, { from: 'user' });
} catch (error) {
  if (error instanceof CommanderError) {
    // It has said what is wrong.
    process.exitCode = error.exitCode === 0 ? exitCodes.done : exitCodes.wrongUse;
  } else {
    const { message, exitCode } = failureOf(error);
    const given = [...process.argv, ...Object.values(variables).map((name) => process.env[name] ?? '')];
    process.stderr.write(`raftctl: ${printable(redactContents(message, given))}\n`);
    process.exitCode = exitCode;
  }
}
