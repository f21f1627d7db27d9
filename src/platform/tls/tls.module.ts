import { Global, Module } from '@nestjs/common';
import type { DynamicModule } from '@nestjs/common';
import { CertificateMetrics } from './certificate-metrics.js';
import { CertificateMonitor } from './certificate-monitor.js';
import { NodeTls } from './node-tls.js';

/** Provides the certificates of a node to every module, and follows their files. */
@Global()
@Module({})
export class TlsModule {
  static register(tls: NodeTls): DynamicModule {
    return {
      module: TlsModule,
      providers: [{ provide: NodeTls, useValue: tls }, CertificateMetrics, CertificateMonitor],
      exports: [NodeTls],
    };
  }
}
