import { Injectable } from '@nestjs/common';
import { Periodic } from '../lifecycle/periodic-task.js';
import type { PeriodicTask } from '../lifecycle/periodic-task.js';
import { NodeTls } from './node-tls.js';

/** Polls the certificate files for renewals, because there is no event when a mounted Secret is replaced. */
@Injectable()
@Periodic({ stage: 'listening' })
export class CertificateMonitor implements PeriodicTask {
  readonly intervalMs = 10_000;

  constructor(private readonly tls: NodeTls) {}

  async run(): Promise<void> {
    await Promise.all([this.tls.http?.reload(), this.tls.peers?.reload()]);
  }
}
