import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Run } from '../../../../test/support/raftctl.js';
import { exactJson, RaftdbClient } from '../../../client/src/index.js';
import type { TestServer } from '../../../client/src/testing/test-server.js';
import { startTestServer } from '../../../client/test/support/in-memory-server.js';
import type { Context } from '../../src/command.js';
import { failureOf } from '../../src/exit-codes.js';
import { Output } from '../../src/output/output.js';

/** Runs the functions behind raftctl's commands against a test server, without starting a process. */
export class InProcess {
  readonly client: RaftdbClient;
  readonly folder = mkdtempSync(join(tmpdir(), 'raftctl-in-process-'));

  private constructor(readonly server: TestServer) {
    this.client = new RaftdbClient({ ...server.options(), json: exactJson });
  }

  static async start(): Promise<InProcess> {
    // The commands then behave as in a script, also if the tests run at a terminal.
    process.env.CI = 'true';
    return new InProcess(await startTestServer());
  }

  /** @returns The path. */
  file(name: string, contents: string): string {
    const path = join(this.folder, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, contents);
    return path;
  }

  async run<Options>(options: Options, command: (context: Context<Options>) => Promise<void>): Promise<Run> {
    const run = { code: 0, out: '', errors: '' };
    const output = new Output(false);
    output.note = (text) => {
      run.errors += `${text}\n`;
    };
    output.result = async (_value, forPeople) => {
      run.out = await forPeople();
    };
    try {
      await command({ client: this.client, output, options, interruption: () => new AbortController().signal });
      return run;
    } catch (error) {
      const { exitCode, message } = failureOf(error);
      return { ...run, code: exitCode, errors: run.errors + message };
    }
  }

  /** Every key with its JSON text. */
  async stored(): Promise<Record<string, string>> {
    const { items } = await this.client.page();
    return Object.fromEntries(items.map(({ key, value }) => [key, exactJson.stringify(value)]));
  }

  async clear(): Promise<void> {
    const { client } = this;
    await Promise.all(Object.keys(await this.stored()).map((key) => client.delete(key)));
    await Promise.all((await client.listSchemas()).map((schema) => client.deleteSchema(schema)));
  }

  async stop(): Promise<void> {
    await this.client.close();
    await this.server.stop();
    rmSync(this.folder, { recursive: true });
  }
}
