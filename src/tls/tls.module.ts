import { Global, Module } from '@nestjs/common';
import type { DynamicModule, OnApplicationShutdown } from '@nestjs/common';
import { CertificateMetrics } from './certificate-metrics.js';
import { NodeTls } from './node-tls.js';

/** Provides the certificates of a node to every module, and follows their files. */
@Global()
@Module({})
export class TlsModule implements OnApplicationShutdown {
  constructor(private readonly tls: NodeTls) {
    tls.start();
  }

  static register(tls: NodeTls): DynamicModule {
    return {
      module: TlsModule,
      providers: [{ provide: NodeTls, useValue: tls }, CertificateMetrics],
      exports: [NodeTls],
    };
  }

  onApplicationShutdown(): void {
    this.tls.stop();
  }
}
