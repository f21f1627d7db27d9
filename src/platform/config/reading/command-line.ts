import { configOption } from '../table/settings.js';
import { SettingsError } from '../values/messages.js';
import { helpPage } from './help.js';
import { loadSettings, noFiles } from './load-settings.js';
import type { CommandLine, FileSettings } from './load-settings.js';
import { readCertificates, readRecover, readRestore, takeFlag } from './offline-commands.js';
import type { CertificatesRequest, RecoverCommand, RestoreRequest } from './offline-commands.js';
import { programVersion } from './program-version.js';
import { configFilesIn, hasQuestion } from './read-arguments.js';
import type { Environment } from './read-variables.js';

/** The settings, and notes about them for the log. */
type Accepted = Omit<Extract<CommandLine, { kind: 'run' }>, 'kind'>;

/** What the process does next. `exit`: print `output`, to stderr if the code is not 0, and end. */
export type CommandLineOutcome =
  | ({ readonly kind: 'run' } & Accepted)
  | ({ readonly kind: 'restore'; readonly request: RestoreRequest } & Accepted)
  | ({ readonly kind: 'recover'; readonly request: RecoverCommand } & Accepted)
  | { readonly kind: 'certs'; readonly request: CertificatesRequest }
  | { readonly kind: 'chartSecrets'; readonly plan: string }
  | { readonly kind: 'exit'; readonly exitCode: 0 | 2; readonly output: string };

interface FromFiles {
  /** Variables of the configuration files that the process must add to its environment. */
  readonly environment: Environment;
}

/** Read from the environment itself: by the OpenTelemetry SDK, and by the log line for refused settings. */
const exported = /^(?:OTEL_.*|RAFTDB_ID|RAFTDB_LOG_FORMAT)$/;

/**
 * Decides by the arguments, the environment and the configuration files what the process does: run a node, run a command
 * on its data, answer `--help` or `--version` (exit code 0), or refuse the arguments with one line (exit code 2).
 */
export async function readCommandLine(
  args: readonly string[],
  env: Environment,
): Promise<CommandLineOutcome & FromFiles> {
  let environment: Environment = {};
  try {
    const certificates = hasQuestion(args) ? null : readCertificates(args);
    if (certificates !== null) {
      return { kind: 'certs', request: certificates, environment };
    }
    // Not in the help, because only the chart can supply its plan.
    const plan = args[0] === 'chart-secrets' ? takeFlag(args, 'plan').text : null;
    if (plan !== null) {
      return { kind: 'chartSecrets', plan, environment };
    }
    const names = configFilesIn(args, env[configOption.env]);
    // This loads Nest, which takes most of a start.
    const files = names.length === 0 ? noFiles : await (await import('./config-files.js')).readConfigFiles(names);
    environment = Object.fromEntries(
      Object.entries(files.variables).filter(([name]) => exported.test(name) && env[name] === undefined),
    );
    return { ...readNodeCommand(args, env, files), environment };
  } catch (error) {
    if (error instanceof SettingsError) {
      return { kind: 'exit', exitCode: 2, output: `raftd: ${error.message}\n`, environment };
    }
    throw error;
  }
}

/** For all that concerns a node. @throws SettingsError. */
function readNodeCommand(args: readonly string[], env: Environment, files: FileSettings): CommandLineOutcome {
  const [restore, recover] = hasQuestion(args) ? [null, null] : [readRestore(args), readRecover(args)];
  const line = loadSettings((restore ?? recover)?.args ?? args, env, files);
  switch (line.kind) {
    case 'run':
      if (restore !== null) {
        return { ...line, kind: 'restore', request: restore.request };
      }
      return recover === null ? line : { ...line, kind: 'recover', request: recover.request };
    case 'help':
    case 'helpAll':
      return { kind: 'exit', exitCode: 0, output: helpPage(line.kind === 'helpAll') };
    case 'version':
      return { kind: 'exit', exitCode: 0, output: `${programVersion}\n` };
  }
}
