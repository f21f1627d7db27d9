import assert from 'node:assert/strict';
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { eventually } from '../eventually.js';
import { configKey } from './protocol.js';
import type { Observations, Setup } from './protocol.js';

/** A running secured cluster, and the manual's procedures for its platform. */
export interface Site extends Omit<Setup, 'token'> {
  /** Runs the file of {@link bundleApplication}. */
  startApplication(): ChildProcessWithoutNullStreams;
  /** Runs raftctl as an admin, and resolves with its output. */
  raftctl(args: string): Promise<string>;
  backUp(): Promise<unknown>;
  /** Restores the backup into the running cluster. */
  restore(): Promise<unknown>;
  destroy(): Promise<unknown>;
  /** @param flags - The current configuration file. */
  rebuild(flags: string): Promise<unknown>;
}

/** Writes application.ts as one file, which also runs in a pod. */
export async function bundleApplication(outfile: string): Promise<void> {
  await build({
    entryPoints: [fileURLToPath(new URL('application.ts', import.meta.url))],
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
    // Nest loads these only on demand.
    external: [
      '@nestjs/microservices',
      '@nestjs/websockets',
      '@nestjs/platform-express',
      '@fastify/multipart',
      '@fastify/static',
      '@fastify/view',
      'class-*',
    ],
    banner: { js: "const require = (await import('node:module')).createRequire(import.meta.url);" },
  });
}

/** Destroys and rebuilds the cluster under a running application. @throws unless that recovers, and the keys stay private. */
export async function runDrill(site: Site): Promise<Observations> {
  const token = await site.raftctl(
    'token create shop --read production/ --write locks/ --write reports/ --write services/shop/',
  );
  await setPrice(site, 1);
  const application = new Application(site, token);
  await application.until('has started', () => true);
  await expectWorking(site, application, 2);
  await site.raftctl('put reports/saved before');
  await site.backUp();
  // This uses up the default bump, so the fences would fall if the revision did not follow the clock.
  await site.restore();
  await expectWorking(site, application, 3);

  await site.destroy();
  await site.rebuild('price: 4');
  await application.until('has the current configuration', ({ prices }) => prices.at(-1) === 4);
  const seen = await expectWorking(site, application, 5);
  assert.deepEqual(seen.prices.slice(-3), [3, 4, 5], 'the application adopted the configuration of the backup');
  assert.equal(await site.raftctl('get reports/saved'), 'before');

  for (const fences of [seen.leaderFences, seen.jobFences]) {
    assert.ok(
      fences.every((fence, index) => fence > (fences[index - 1] ?? 0)),
      `a fence fell: ${fences.join(' ')}`,
    );
  }
  const final = (counts: object): string =>
    Object.keys(counts)
      .filter((status) => Number(status) < 500)
      .join(' ');
  assert.equal(final(seen.statuses.anonymous), '401', `anonymous reads: ${JSON.stringify(seen.statuses)}`);
  assert.equal(final(seen.statuses.authorized), '200', `let in too early: ${JSON.stringify(seen.statuses)}`);
  return seen;
}

function setPrice(site: Site, price: number): Promise<string> {
  return site.raftctl(`put ${configKey} '{"price": ${price}}' --json`);
}

async function expectWorking(site: Site, application: Application, price: number): Promise<Observations> {
  await setPrice(site, price);
  const before = await application.until(`sees the price ${price}`, ({ prices }) => prices.at(-1) === price);
  await application.until('is registered', async () => (await site.raftctl('ls services/shop/')) !== '');
  await application.until('holds its lock', async ({ leaderFences }) => {
    const locks = JSON.parse(await site.raftctl('locks locks/leader --output json')) as { fence: number }[];
    return locks.some(({ fence }) => fence === leaderFences.at(-1));
  });
  return application.until('runs its job', ({ jobFences }) => jobFences.length >= before.jobFences.length + 3);
}

class Application {
  private readonly child: ChildProcessWithoutNullStreams;
  private readonly lines: AsyncIterator<string, undefined>;
  private log = '';

  constructor(site: Site, token: string) {
    const { endpoints, otherUrls, ca } = site;
    const child = site.startApplication();
    this.child = child;
    this.lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
    child.stderr.setEncoding('utf8').on('data', (text: string) => (this.log = (this.log + text).slice(-4000)));
    child.stdin.on('error', (error) => (this.log += error.message));
    child.stdin.write(`${JSON.stringify({ endpoints, otherUrls, ca, token } satisfies Setup)}\n`);
  }

  until(what: string, holds: (seen: Observations) => Promise<boolean> | boolean): Promise<Observations> {
    const read = async (): Promise<Observations | false> => {
      this.child.stdin.write('\n');
      const { value } = await this.lines.next();
      const seen = JSON.parse(value ?? assert.fail(`the application has ended:\n${this.log}`)) as Observations;
      return (await holds(seen)) && seen;
    };
    return eventually(read, { failure: () => `the application never ${what}:\n${this.log}`, intervalMs: 200 });
  }
}
