/** Runs the manual's procedures for Kubernetes on a real cluster. `--help` shows how. */
import { Namespace } from './namespace.js';
import { readOptions, usage } from './options.js';
import type { Options } from './options.js';
import type { Scenario } from './scenario.js';
import { fullStore, s3Backups } from './scenarios/backups.js';
import { defaults, securingUpgrade } from './scenarios/defaults.js';
import { frozenDns } from './scenarios/dns.js';
import { encryption } from './scenarios/encryption.js';
import { frozenPod } from './scenarios/freeze.js';
import { identity } from './scenarios/identity.js';
import { crashingPods, installation, kills, postgres } from './scenarios/lifecycle.js';
import { lostCluster } from './scenarios/lost-cluster.js';
import { foreignObjects, secureUpgrade } from './scenarios/ownership.js';
import { lostQuorum, lostVolume } from './scenarios/recovery.js';
import { scale, upgrade } from './scenarios/rollouts.js';
import { security } from './scenarios/security.js';
import { sidecar } from './scenarios/sidecar.js';
import { Steps } from './steps.js';
import { Writer } from './writer/writer.js';

/** The longest first. */
const scenarios = [
  identity,
  encryption,
  secureUpgrade,
  foreignObjects,
  security,
  upgrade,
  securingUpgrade,
  sidecar,
  scale,
  lostQuorum,
  lostVolume,
  lostCluster,
  s3Backups,
  installation,
  postgres,
  kills,
  crashingPods,
  frozenPod,
  frozenDns,
  fullStore,
  defaults,
];

process.exitCode = await main(process.argv.slice(2));

async function main(args: string[]): Promise<number> {
  const help = `${usage}\n\nScenarios (default: all): ${scenarios.map(({ name }) => name).join(', ')}`;
  if (args.includes('--help')) {
    console.log(help);
    return 0;
  }
  try {
    const options = readOptions(args);
    return await runAll(choose(options), options);
  } catch (error) {
    console.error(`${String(error)}\n\n${help}`);
    return 2;
  }
}

function choose(options: Options): Scenario[] {
  const usual = scenarios.filter((scenario) => scenario !== frozenDns || options['dns-pid'] !== '');
  const names = options.scenarios.length > 0 ? options.scenarios : usual.map(({ name }) => name);
  return names.map((name) => {
    const scenario = scenarios.find((each) => each.name === name);
    const missing = scenario?.needs?.find((option) => options[option] === '');
    if (scenario === undefined || missing !== undefined) {
      throw new Error(missing === undefined ? `unknown scenario ${name}` : `the scenario ${name} needs --${missing}`);
    }
    return scenario;
  });
}

async function runAll(chosen: readonly Scenario[], options: Options): Promise<number> {
  const failed: string[] = [];
  const work = async (queue: Iterable<Scenario>): Promise<void> => {
    for (const scenario of queue) {
      if (!(await passes(scenario, options))) {
        failed.push(scenario.name);
      }
    }
  };
  const shared = chosen.filter(({ runsAlone }) => runsAlone !== true).values();
  await Promise.all(Array.from({ length: options.jobs }, () => work(shared)));
  await work(chosen.filter(({ runsAlone }) => runsAlone === true));
  console.log(
    `${chosen.length - failed.length} of ${chosen.length} scenarios passed in ${Math.round(process.uptime())} s, ` +
      `with planned pauses limited to ${options.pauseMsMax} ms.${failed.length > 0 ? ` Failed: ${failed.join(', ')}` : ''}`,
  );
  return failed.length > 0 ? 1 : 0;
}

async function passes(scenario: Scenario, options: Options): Promise<boolean> {
  const print = (line: string): void => {
    console.log(`${scenario.name.padEnd(16)}${line}`);
  };
  const shell = new Namespace(scenario.name, options);
  // Outside the try block: without its kubeconfig, no command may run, not even to clean up.
  await shell.create();
  print(`started in namespace ${shell.name}`);
  const stops: (() => Promise<void> | void)[] = [];
  try {
    const writer = await Writer.start(shell, options.image);
    stops.push(writer.stop.bind(writer));
    const steps = new Steps(writer, options.pauseMsMax, print);
    await scenario.run({ shell, writer, steps, options, print, defer: (stop) => void stops.unshift(stop) });
    await shell.delete('nothing');
    print('passed');
    return true;
  } catch (error) {
    await shell.describe();
    print(`FAILED: ${String(error)}\nCommands, events and logs: ${shell.folder}/transcript`);
    if (!options.keep) {
      await shell.delete('transcript');
    }
    return false;
  } finally {
    for (const stop of stops) {
      await stop();
    }
  }
}
