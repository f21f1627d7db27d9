import { readFileSync } from 'node:fs';
import type { RaftdbClient } from '../../../../packages/client/src/index.js';
import { rootTokenFile } from '../cluster/deployment.js';
import type { Machine } from '../cluster/machine.js';
import { SimulatedProcess } from '../kernel/simulated-process.js';
import { ObservedTransport } from '../traffic/observed-transport.js';
import type { World } from '../world.js';

const token = `root.${readFileSync(rootTokenFile, 'utf8').trim()}`;

const pauseMs = 1000;

type Call<Result> = (client: RaftdbClient) => Promise<Result>;

/** The machine from which the cluster is operated, with the real client and the root token. */
export class Operator {
  readonly process: SimulatedProcess;
  /** The number of calls that have failed with an unknown outcome. */
  doubtCount = 0;
  private readonly transport: ObservedTransport;
  private readonly clients = new Map<Machine | undefined, RaftdbClient>();

  constructor(private readonly world: World) {
    this.process = new SimulatedProcess(world.kernel, 'operator', '127.0.4.1');
    // Programs write enough keys under faults, and filling the store would take minutes.
    this.transport = new ObservedTransport(world, this.process, ({ path }) => !/^\/(key|batch)/.test(path));
  }

  /** @param at - The only node to ask. @returns Undefined if the call fails. */
  attempt<Result>(call: Call<Result>, at?: Machine): Promise<Result | undefined> {
    const { client, report } = this.world;
    return this.process.run(() =>
      call(this.clientOf(at)).catch((error: unknown) => {
        if (!(error instanceof client.RaftdbError)) {
          throw error;
        }
        report.trace(`the operator gets ${error.code}: ${error.message}`);
        this.doubtCount += Number(error.mayHaveHappened);
        return undefined;
      }),
    );
  }

  /** Repeats a call until it succeeds. */
  async insist<Result>(call: Call<Result>): Promise<Result> {
    for (;;) {
      const result = await this.attempt(call);
      if (result !== undefined) {
        return result;
      }
      await this.world.clock.sleep(pauseMs);
    }
  }

  /** Repeats a step until the committed state is as wanted. */
  async until(isDone: () => boolean, step?: () => unknown): Promise<void> {
    while (!isDone()) {
      await step?.();
      await this.world.clock.sleep(isDone() ? 0 : pauseMs);
    }
  }

  private clientOf(at: Machine | undefined): RaftdbClient {
    const { world, transport, process: runtime } = this;
    const endpoints = (at === undefined ? world.deployment.machines : [at]).map(({ host }) => host);
    const options = { endpoints, token, attemptMs: 3000, transport, runtime };
    const client = this.clients.get(at) ?? new world.client.RaftdbClient(options);
    this.clients.set(at, client);
    return client;
  }
}
