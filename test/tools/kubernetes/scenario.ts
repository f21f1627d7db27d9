import assert from 'node:assert/strict';
import { follow, manual } from './manual.js';
import type { Namespace } from './namespace.js';
import { splitImage } from './options.js';
import type { Options } from './options.js';
import type { Steps } from './steps.js';
import { apply, change, edit } from './values.js';
import type { Writer } from './writer/writer.js';

export interface Context {
  readonly shell: Namespace;
  readonly writer: Writer;
  readonly steps: Steps;
  readonly options: Options;
  readonly print: (line: string) => void;
  /** Registers what to stop when the scenario ends. */
  readonly defer: (stop: () => Promise<void> | void) => void;
}

export interface Scenario {
  readonly name: string;
  readonly needs?: readonly ('previous-image' | 'previous-chart' | 'host-address' | 'dns-pid')[];
  /** It loads the machine so much that it would cause pauses in other scenarios, or their load would distort its times. */
  readonly runsAlone?: boolean;
  run(context: Context): Promise<void>;
}

export const raftctl = 'kubectl exec raftdb-0 -- raftctl';
export const nodePods = 'pods --selector app.kubernetes.io/component=node';
/** In a shell in a pod, expands to the process id of the node. */
export const nodePid = '$(grep -l "dist/mai[n]" /proc/[0-9]*/cmdline | cut -d / -f 3)';

/** Installs the chart without security, and starts the writer. */
export async function install({ shell, writer }: Context, values: object = {}): Promise<void> {
  await change(shell, values);
  await writer.connect();
  await writer.check();
}

/** Writes the manual's values file, with the change that it names for a single machine. */
export async function writeSecuredValues(shell: Namespace): Promise<void> {
  await shell.run(...manual('kubernetes#Install'));
  edit(shell, { podAntiAffinity: undefined });
}

/** Installs the chart as the manual does. */
export async function followInstallation(shell: Namespace, values: object = {}): Promise<void> {
  await writeSecuredValues(shell);
  edit(shell, values);
  await follow(shell, 'kubernetes#Install', [1]);
}

/** Installs the previous release from the values file. The flags name its image, so the file still names the current one. */
export async function installPrevious({ shell, options }: Context, flags = ''): Promise<void> {
  const { REPOSITORY, TAG } = splitImage(options['previous-image']);
  assert.equal(REPOSITORY, shell.env.REPOSITORY, 'the two images may differ only in their tags');
  shell.copyChart(options['previous-chart'], 'previous');
  await shell.run(`${apply.replace('./helm', './previous')} --set-string image.tag=${TAG} ${flags}`);
}

/** Installs the chart as the manual does, and starts the writer. */
export async function installSecured(context: Context, values: object = {}): Promise<void> {
  await followInstallation(context.shell, values);
  await connectSecurely(context);
  await context.writer.check();
}

/** How the raftctl of the previous release grants all keys. */
export const previousAllKeys = "--write ''";

/** Starts the writer at a release with `secure`. */
export async function connectSecurely(
  { shell, writer }: Pick<Context, 'shell' | 'writer'>,
  allKeys = '--write-all',
): Promise<void> {
  await writer.connect({
    endpoints: 'https://raftdb:8091',
    tls: { ca: await generatedCa(shell) },
    token: await shell.run(`${raftctl} token create writer ${allKeys}`),
  });
}

export function generatedCa(shell: Namespace): Promise<string> {
  return shell.run(`kubectl get configmap raftdb-ca --output jsonpath='{.data.ca\\.crt}'`);
}

interface Member {
  readonly id: string;
  readonly role: string;
  readonly voter: boolean;
  readonly healthy: boolean | null;
}

async function membersOf(shell: Namespace): Promise<Member[]> {
  return JSON.parse(await shell.run(`${raftctl} member list --output json`)) as Member[];
}

export async function leaderOf(shell: Namespace): Promise<string> {
  const leader = (await membersOf(shell)).find(({ role }) => role === 'leader');
  assert.ok(leader !== undefined, 'there is no leader');
  return leader.id;
}

/** The members are exactly the first `count` pods, and all vote. */
export async function expectVoters(shell: Namespace, count: number): Promise<void> {
  assert.deepEqual(
    (await membersOf(shell)).map(({ id, voter }) => (voter ? id : `${id} (learner)`)).sort(),
    Array.from({ length: count }, (_, ordinal) => `raftdb-${ordinal}`),
  );
}

/** Waits until exactly `count` pods exist, all ready and none terminating. */
export function untilReady(shell: Namespace, count: number): Promise<void> {
  return shell.until(`kubectl get ${nodePods} --no-headers`, new RegExp(`^(\\S+ +1/1 +Running .*\\n){${count}}$`));
}

/** Replaces all three pods at once. In the new ones the node is not process 1, which nothing in its container could kill or stop. */
export async function shareProcesses(shell: Namespace): Promise<void> {
  const patch = JSON.stringify({ spec: { template: { spec: { shareProcessNamespace: true } } } });
  await shell.run(`kubectl patch statefulset raftdb --patch '${patch}'`, `kubectl delete ${nodePods}`);
  await untilReady(shell, 3);
}

export async function expectImage(shell: Namespace, image: string): Promise<void> {
  const images = await shell.run(`kubectl get ${nodePods} --output jsonpath='{.items[*].spec.containers[0].image}'`);
  assert.deepEqual(images.split(' '), [image, image, image]);
}

/** Changes when a pod is replaced or its container restarts. */
export function incarnationOf(shell: Namespace, pods = nodePods): Promise<string> {
  return shell.run(`kubectl get ${pods} --output jsonpath='{..containerStatuses[*].containerID}'`);
}

/** Helm or the guard refuses the command for this reason, and no object has changed. */
export async function expectRefusal(shell: Namespace, command: string, reason: RegExp): Promise<void> {
  const applied = `kubectl get statefulset/raftdb pdb/raftdb configmap/raftdb-members --output jsonpath='{..generation} {..data}'`;
  const before = await shell.run('kubectl delete job raftdb-guard --ignore-not-found', applied);
  const message = await shell.refused(command);
  assert.match(message + (await shell.attempt('kubectl logs job/raftdb-guard')).stdout, reason);
  assert.equal(await shell.run(applied), before);
}

/** The request that `kubectl drain` sends for a pod. */
export function eviction(shell: Namespace, pod: string): string {
  const body = JSON.stringify({ apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name: pod } });
  return `echo '${body}' | kubectl create --raw /api/v1/namespaces/${shell.name}/pods/${pod}/eviction --filename -`;
}
