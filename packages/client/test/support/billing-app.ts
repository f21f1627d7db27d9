/** A Nest application that deployments.spec.ts compiles and runs. All its replicas append their events to one file, in real order. */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Injectable, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { RaftdbClient } from 'raftdb-client';
import type { HeldLock, JobRun } from 'raftdb-client';
import { Job, RaftdbModule } from 'raftdb-client/nestjs';

const { ENDPOINTS = '', REPLICA = '', JOB = '', CRON = '', CALLERS = '0' } = process.env;

function note(event: string): void {
  appendFileSync('events', `${event}\n`);
}

@Injectable()
class Billing {
  constructor(private readonly store: RaftdbClient) {}

  /** Lasts until the test creates the file `finish`. */
  @Job(JOB, { cron: CRON, timeZone: 'UTC', attempts: 1, value: REPLICA })
  async invoice(held: HeldLock, { dueAt }: JobRun): Promise<void> {
    note(`start ${dueAt.toISOString()} ${REPLICA}`);
    while (!existsSync('finish')) {
      await sleep(20, null, { signal: held.signal });
    }
    await held.put(`${JOB}/result`, dueAt);
    note(`done ${dueAt.toISOString()} ${REPLICA}`);
  }

  async callPartner(caller: string): Promise<void> {
    while (!existsSync('finish')) {
      await this.store.semaphore('locks/partner', { limit: 3 }, async () => {
        note(`enter ${caller}`);
        await sleep(50);
        note(`leave ${caller}`);
      });
    }
    note(`finished ${caller}`);
  }
}

const tls = { ca: readFileSync('certs/ca.crt') };

@Module({
  imports: [RaftdbModule.forRoot({ endpoints: ENDPOINTS, tls, tokenFile: 'billing-token', namespace: 'billing/' })],
  providers: [Billing],
})
class AppModule {}

async function main(): Promise<void> {
  const app = await NestFactory.createApplicationContext(AppModule);
  app.enableShutdownHooks();
  process.send?.('started');
  const callers = Array.from({ length: Number(CALLERS) }, (_, index) => `${REPLICA}${index}`);
  await Promise.all(callers.map((caller) => app.get(Billing).callPartner(caller)));
}

void main();
