import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { appendFileSync, cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { parseDocument, stringify } from 'yaml';
import { splitImage } from './options.js';
import type { Options } from './options.js';

export const valuesFile = 'raftdb-values.yaml';

const commandMsMax = 360_000;
const conditionMsMax = 180_000;

export interface Outcome {
  readonly isSuccess: boolean;
  readonly stdout: string;
  readonly stderr: string;
}

/** A shell whose kubectl and helm know one context only, set to a new namespace under Pod Security "restricted". */
export class Namespace {
  readonly name: string;
  /** The working directory, with the chart in ./helm, the examples, a values file that names the image, and a transcript. */
  readonly folder: string;
  readonly env: NodeJS.ProcessEnv;

  constructor(
    scenario: string,
    private readonly options: Options,
  ) {
    this.name = `raftdb-${scenario}-${randomBytes(3).toString('hex')}`;
    this.folder = mkdtempSync(join(tmpdir(), `${this.name}-`));
    // These would point helm at another cluster or namespace.
    const inherited = Object.entries(process.env).filter(([name]) => !/^HELM_(KUBE|NAMESPACE)/.test(name));
    const KUBECONFIG = join(this.folder, 'kubeconfig');
    this.env = { ...Object.fromEntries(inherited), ...splitImage(options.image), NAMESPACE: this.name, KUBECONFIG };
  }

  async create(): Promise<void> {
    const view = ['config', 'view', '--minify', '--flatten', `--context=${this.options.context}`];
    this.write('kubeconfig', (await promisify(execFile)('kubectl', view)).stdout);
    this.copyChart(fileURLToPath(new URL('../../../helm', import.meta.url)), 'helm');
    cpSync(new URL('../../../examples/kubernetes', import.meta.url), join(this.folder, 'examples/kubernetes'), {
      recursive: true,
    });
    this.write(valuesFile, stringify({ image: { repository: this.env.REPOSITORY, tag: this.env.TAG }, secure: false }));
    await this.run(
      `kubectl config set-context --current --namespace ${this.name}`,
      `kubectl create namespace ${this.name}`,
      `kubectl label namespace ${this.name} pod-security.kubernetes.io/enforce=restricted`,
    );
    await this.until('kubectl get serviceaccount default');
  }

  /** The copy requests less CPU, so that several releases fit on a small machine. Nothing else differs. */
  copyChart(source: string, name: string): void {
    cpSync(source, join(this.folder, name), { recursive: true });
    const values = parseDocument(readFileSync(join(source, 'values.yaml'), 'utf8'));
    values.setIn(['resources', 'requests', 'cpu'], '100m');
    this.write(`${name}/values.yaml`, values.toString());
  }

  read(file: string): string {
    return readFileSync(join(this.folder, file), 'utf8');
  }

  write(file: string, content: string): void {
    writeFileSync(join(this.folder, file), content, { mode: 0o600 });
  }

  /** Runs commands without a pause between them. @returns The output of the last. @throws if one fails. */
  async run(...commands: readonly string[]): Promise<string> {
    let output = '';
    for (const command of commands) {
      const { isSuccess, stdout, stderr } = await this.attempt(command);
      assert.ok(isSuccess, `${command}\nfailed: ${stderr}${stdout}`);
      output = stdout.trim();
    }
    return output;
  }

  /** @returns The error output. @throws if the command succeeds. */
  async refused(command: string): Promise<string> {
    const { isSuccess, stderr } = await this.attempt(command);
    assert.ok(!isSuccess, `${command}\nwas not refused`);
    return stderr;
  }

  /** Repeats a command until it succeeds with matching output. */
  async until(command: string, expected = /^/): Promise<void> {
    const endMs = performance.now() + conditionMsMax;
    for (;;) {
      const { isSuccess, stdout, stderr } = await this.attempt(command);
      if (isSuccess && expected.test(stdout)) {
        return;
      }
      assert.ok(performance.now() < endMs, `${command}\nnever printed ${String(expected)}: ${stderr}${stdout}`);
      await sleep(1000);
    }
  }

  async attempt(command: string): Promise<Outcome> {
    const transcript = join(this.folder, 'transcript');
    appendFileSync(transcript, `${new Date().toISOString()} $ ${command}\n`);
    const child = this.start(command, commandMsMax);
    child.stdin.end();
    let [stdout, stderr] = ['', ''];
    child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text));
    child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text));
    await once(child, 'close');
    appendFileSync(transcript, stdout + stderr);
    return { isSuccess: child.exitCode === 0, stdout, stderr: child.killed ? `timed out\n${stderr}` : stderr };
  }

  start(command: string, timeout = 0): ChildProcessWithoutNullStreams {
    return spawn('bash', ['--norc', '-o', 'pipefail', '-c', command], { cwd: this.folder, env: this.env, timeout });
  }

  /** Adds the state of the namespace to the transcript. */
  async describe(): Promise<void> {
    await this.attempt('kubectl get pods,jobs,pvc,pdb --output wide; kubectl events');
    await this.attempt('kubectl logs --selector app.kubernetes.io/name=raftdb --prefix --tail 200 --ignore-errors');
  }

  /** The credentials of the cluster are deleted in either case. */
  async delete(kept: 'nothing' | 'transcript'): Promise<void> {
    await this.attempt(`kubectl delete namespace ${this.name} --wait=false`);
    rmSync(kept === 'nothing' ? this.folder : join(this.folder, 'kubeconfig'), { recursive: true, force: true });
  }
}
