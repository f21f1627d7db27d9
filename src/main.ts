#!/usr/bin/env node
import { hostname } from 'node:os';
import { setImmediate } from 'node:timers/promises';
import { isatty } from 'node:tty';
import { readCommandLine } from './platform/config/reading/command-line.js';
import type { CommandLineOutcome } from './platform/config/reading/command-line.js';
import { takeFlag } from './platform/config/reading/offline-commands.js';
import { setHeapFlags } from './raftd/process/heap-flags.js';
import { outliveReaders } from './platform/process/stdio-errors.js';
import { exitOnStopSignals } from './raftd/process/signals.js';
import { ignoreHangUp, ignoreUserSignals, stopWithShellOfNpm } from './shared/io/signals.js';
import { prepareWorker } from './storage/sqlite/prepared-worker.js';

// Modules that load Nest are imported where they are used, because that takes most of a start.
outliveReaders();
// SIGQUIT keeps its meaning: the process ends at once, with a core dump if the system writes them.
ignoreHangUp();
ignoreUserSignals();
const args = process.argv.slice(2);
const commandLine = await readCommandLine(args, process.env);
Object.assign(process.env, commandLine.environment);
switch (commandLine.kind) {
  case 'exit':
    process.exitCode = commandLine.exitCode;
    if (commandLine.exitCode === 0) {
      process.stdout.write(commandLine.output);
    } else {
      await printRefusal(commandLine.output);
    }
    break;
  case 'certs': {
    const { runMakeCertificates } = await import('./raftd/subcommands/make-certificates.js');
    await runMakeCertificates(commandLine.request);
    break;
  }
  case 'chartSecrets': {
    const { runChartSecrets } = await import('./raftd/subcommands/chart-secrets.js');
    await runChartSecrets(commandLine.plan);
    break;
  }
  case 'restore': {
    await logNotes(commandLine);
    const { restoreData } = await import('./raftd/subcommands/restore-data.js');
    await restoreData(commandLine.request, commandLine.settings);
    break;
  }
  case 'recover': {
    await logNotes(commandLine);
    const { recoverData } = await import('./raftd/subcommands/recover-data.js');
    await recoverData(commandLine.request, commandLine.settings);
    break;
  }
  case 'run':
    await run(commandLine);
}

async function run(accepted: Extract<CommandLineOutcome, { kind: 'run' }>): Promise<void> {
  const { settings } = accepted;
  if (settings.storage === 'sqlite' && settings.dataDir !== null) {
    // The modules of the worker are loaded at the same time as those of the node.
    prepareWorker({ dataDir: settings.dataDir });
  }
  stopWithShellOfNpm(/'?raftd'?|node [^&|;]*dist[/\\]main\.js/);
  const handOverSignals = exitOnStopSignals();
  await logNotes(accepted);
  const { runNode } = await import('./raftd/run-node.js');
  // A signal that came while the modules were loaded is handled in one of the next two turns of the event loop.
  await setImmediate();
  await setImmediate();
  handOverSignals();
  setHeapFlags();
  runNode(settings);
}

async function logNotes({ settings, notes }: Extract<CommandLineOutcome, { settings: unknown }>): Promise<void> {
  if (notes.length > 0) {
    const { createLogger } = await import('./platform/process/node-logger.js');
    const logger = createLogger(settings);
    notes.forEach(({ level, text }) => {
      logger[level === 'warn' ? 'warn' : 'log'](text, 'Settings');
    });
  }
}

/** Prints why the command line is refused: as text for people, or as a line of the log if that is JSON. */
async function printRefusal(output: string): Promise<void> {
  const logFormat = given('log-format', 'RAFTDB_LOG_FORMAT') ?? 'auto';
  if (logFormat !== 'json' && (logFormat !== 'auto' || isatty(process.stderr.fd))) {
    process.stderr.write(output);
    return;
  }
  const { createLogger } = await import('./platform/process/node-logger.js');
  const id = given('id', 'RAFTDB_ID') ?? hostname();
  createLogger({ id, logFormat: 'json', logLevel: 'error' }).fatal(output.replace(/^raftd: /, '').trimEnd(), 'Node');
}

/** What a refused command line says for one setting, if anything. */
function given(flag: string, variable: string): string | null | undefined {
  return [takeFlag(args, flag).text, process.env[variable]].find((text) => (text ?? '') !== '');
}
