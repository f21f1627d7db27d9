// The application of `npm run bench -- config`. It reports when it is watching, and again when the last write has arrived.
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { createRequire } from 'node:module';
import { z } from 'zod';

const { clientUrl, endpoints, ...options } = JSON.parse(process.argv[2]);
const { RaftdbClient } = await import(clientUrl);
const { LiveConfig } = await import(new URL('nestjs.mjs', clientUrl).href);
createRequire(clientUrl)('@nestjs/common').Logger.overrideLogger(false);
process.once('disconnect', () => process.exit());

let validations = 0;
const routes = z.record(z.string(), z.object({ upstream: z.string(), weight: z.number() }));
const schema = z.preprocess(
  (value) => {
    validations += 1;
    return value;
  },
  z.object({ routes, isComplete: z.boolean().default(false) }),
);
const config = await LiveConfig.provide({ ...options, schema }).useFactory(new RaftdbClient({ endpoints }));
while (config.ageMs === Infinity) {
  await sleep(10);
}

const delays = monitorEventLoopDelay();
delays.enable();
await sleep(100);
validations = 0;
const before = process.cpuUsage();
process.send('watching');
await new Promise((resolve) => config.onChange(({ isComplete }) => isComplete && resolve()));
const { user, system } = process.cpuUsage(before);
// The monitor records a stall only at its next tick.
await sleep(10);
process.send({ cpuMs: (user + system) / 1000, longestStallMs: delays.max / 1e6, validations });
