import assert from 'node:assert/strict';
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import type { TrafficReport } from '../../../support/failover/traffic.js';
import type { Namespace } from '../namespace.js';
import type { Connection, Order, Report } from './protocol.js';

const orderMsMax = 300_000;

/** Controls main.ts in a pod, through `kubectl exec`. */
export class Writer {
  private readonly lines: AsyncIterator<string, undefined>;
  private errors = '';

  private constructor(private readonly child: ChildProcessWithoutNullStreams) {
    this.lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
    child.stderr.setEncoding('utf8').on('data', (text: string) => (this.errors += text));
    child.stdin.on('error', (error) => (this.errors += error.message));
  }

  /** It writes nothing before {@link connect}. */
  static async start(namespace: Namespace, image: string): Promise<Writer> {
    await build({
      entryPoints: [fileURLToPath(new URL('main.ts', import.meta.url))],
      outfile: join(namespace.folder, 'writer.mjs'),
      bundle: true,
      platform: 'node',
      format: 'esm',
    });
    namespace.write('writer.json', JSON.stringify(podOf(image)));
    await namespace.run(
      'kubectl create configmap writer --from-file=writer.mjs',
      'kubectl create --filename writer.json',
      'kubectl wait pod/writer --for=condition=Ready --timeout=3m',
    );
    return new Writer(namespace.start('exec kubectl exec --stdin writer -- node /writer/writer.mjs'));
  }

  connect(connection: Connection = { endpoints: 'http://raftdb:8091' }): Promise<null> {
    return this.order({ kind: 'connect', connection });
  }

  check(): Promise<Report> {
    return this.order({ kind: 'check' });
  }

  fill(): Promise<number> {
    return this.order({ kind: 'fill' });
  }

  /** Starts further clients that each write, watch, and hold a lock and a registration. */
  startTraffic(): Promise<null> {
    return this.order({ kind: 'startTraffic' });
  }

  finishTraffic(): Promise<TrafficReport> {
    return this.order({ kind: 'finishTraffic' });
  }

  stop(): void {
    this.child.kill();
  }

  private async order<Response>(order: Order): Promise<Response> {
    const deadline = setTimeout(() => this.child.kill(), orderMsMax);
    this.child.stdin.write(`${JSON.stringify(order)}\n`);
    const { value } = await this.lines.next();
    clearTimeout(deadline);
    assert.ok(value !== undefined, `the writer failed or timed out at "${order.kind}": ${this.errors}`);
    return JSON.parse(value) as Response;
  }
}

function podOf(image: string): object {
  const container = {
    name: 'writer',
    image,
    imagePullPolicy: 'IfNotPresent',
    command: ['sleep', '3600'],
    // Twice the share of a node. On a saturated machine, the time that the writer waits for a CPU counts as a pause of the store.
    resources: { requests: { cpu: '200m' } },
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
    volumeMounts: [{ name: 'writer', mountPath: '/writer' }],
  };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'writer' },
    spec: {
      terminationGracePeriodSeconds: 0,
      securityContext: { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } },
      containers: [container],
      volumes: [{ name: 'writer', configMap: { name: 'writer' } }],
    },
  };
}
