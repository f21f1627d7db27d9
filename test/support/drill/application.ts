/** The Nest application of the drill, with live configuration, locks and a registration. It ends with its standard input. */
import 'reflect-metadata';
import { get } from 'node:https';
import type { RequestOptions } from 'node:https';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { Injectable, Logger, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { Interval, ScheduleModule } from '@nestjs/schedule';
import { z } from 'zod';
import {
  heldLock,
  LeaderOnly,
  LiveConfig,
  RaftdbModule,
  serviceInstance,
  WithLock,
} from '../../../packages/client/src/nestjs/index.js';
import { configKey } from './protocol.js';
import type { Observations, Setup } from './protocol.js';

const input: AsyncIterator<string, undefined> = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const { endpoints, otherUrls, ca, token } = JSON.parse((await input.next()).value ?? '') as Setup;
const seen: Observations = { prices: [], leaderFences: [], jobFences: [], statuses: { anonymous: {}, authorized: {} } };

class Flags extends LiveConfig<{ price: number }> {}

@Injectable()
class Jobs {
  @Interval(200)
  @LeaderOnly('locks/leader', { ttl: '10s' })
  lead(): Promise<void> {
    const { fence } = heldLock();
    if (fence !== seen.leaderFences.at(-1)) {
      seen.leaderFences.push(fence);
    }
    return Promise.resolve();
  }

  @Interval(200)
  @WithLock('locks/job', { ttl: '10s', ifTaken: 'skip' })
  async report(): Promise<void> {
    seen.jobFences.push(heldLock().fence);
    await heldLock().put('reports/last', 'done');
  }
}

@Module({
  imports: [RaftdbModule.forRoot({ endpoints, token, tls: { ca } }), ScheduleModule.forRoot()],
  providers: [
    Jobs,
    Flags.provide({ key: configKey, schema: z.object({ price: z.number() }) }),
    serviceInstance({ service: 'services/shop', value: () => 'shop', ttl: '10s' }),
  ],
})
class AppModule {}

// Standard output is for the observations.
Logger.overrideLogger({ log: console.error, warn: console.error, error: console.error });
const app = await NestFactory.create(AppModule, new FastifyAdapter());
await app.listen(0, '127.0.0.1');
app.get(Flags).onChange(({ price }) => seen.prices.push(price));
for (const url of [...endpoints, ...otherUrls]) {
  // A stale read needs no leader, so even a node that is still joining could serve it.
  void poll(`${url}/key/${configKey}?level=stale`, {}, seen.statuses.anonymous);
}
for (const url of endpoints) {
  void poll(`${url}/key/${configKey}`, { headers: { authorization: `Bearer ${token}` } }, seen.statuses.authorized);
}
while ((await input.next()).done !== true) {
  console.log(JSON.stringify(seen));
}
process.exit();

async function poll(url: string, options: RequestOptions, counts: Record<string, number>): Promise<never> {
  for (;;) {
    await new Promise((resolve) => {
      const request = get(url, { ...options, ca, signal: AbortSignal.timeout(2000) }, (response) => {
        const status = String(response.resume().statusCode);
        counts[status] = (counts[status] ?? 0) + 1;
      });
      request.on('error', resolve).on('close', resolve);
    });
    await sleep(50);
  }
}
