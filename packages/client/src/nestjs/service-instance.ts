import type { AddressInfo, Server } from 'node:net';
import { Logger } from '@nestjs/common';
import type { FactoryProvider, OnApplicationBootstrap } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import { RaftdbClient } from '../client.js';
import type { Scope } from '../lifetime/scope.js';
import { asSentence, messageOf } from '../message-of.js';
import type { RegisterOptions, Registration } from '../registry/registration.js';
import { logFailure } from './followed-keys.js';
import { lacks, lifecycleOf } from './mock-client.js';
import { ShutdownStart } from './shutdown-order.js';

/** Where the application's HTTP server listens. Null if it has none, or listens on a Unix socket. */
export type ListenAddress = AddressInfo | null;

export interface ServiceInstanceOptions extends Pick<RegisterOptions, 'id' | 'ttl' | 'onError'> {
  /** A folder, such as `services/web`. */
  readonly service: string;
  /**
   * The value that callers see, such as a URL, or a function that returns it once the application listens. The function
   * gets the address of the HTTP server, or null if there is none or it listens on a Unix socket.
   */
  readonly value: ((address: ListenAddress) => unknown) | object | string | number;
  /** How long the replica keeps serving after it has deregistered, so that callers can notice. Default: 1,000. */
  readonly drainDelayMs?: number | undefined;
}

/** How long a shutdown waits for a store that does not respond, in milliseconds. It outlasts a leader election. */
const deregistrationMsMax = 3000;

/**
 * Returns a provider that lists the replica as an instance of a service, from when it listens until just before its
 * shutdown hooks run.
 *
 * ```ts
 * @Module({ providers: [serviceInstance({ service: 'services/web', value: { url: process.env.URL } })] })
 * ```
 */
export function serviceInstance(options: ServiceInstanceOptions): FactoryProvider {
  return {
    provide: Symbol(options.service),
    inject: [RaftdbClient, HttpAdapterHost, ShutdownStart],
    useFactory: (client: RaftdbClient, host: HttpAdapterHost, shutdown: ShutdownStart) => {
      const instance = new ServiceInstance(client, host, options);
      shutdown.add(() => instance.leave());
      return instance;
    },
  };
}

class ServiceInstance implements OnApplicationBootstrap {
  private readonly logger = new Logger('Raftdb');
  private readonly scope: Scope;
  /** Resolves with null if the instance was never listed. */
  private registration: Promise<Registration | null> = Promise.resolve(null);
  private wasListed = false;

  constructor(
    private readonly client: RaftdbClient,
    private readonly host: Partial<HttpAdapterHost>,
    private readonly options: ServiceInstanceOptions,
  ) {
    this.scope = lifecycleOf(client).work.child();
  }

  onApplicationBootstrap(): void {
    if (!lacks(this.client, 'register')) {
      this.registration = this.register().catch((error: unknown) => {
        if (!this.scope.isEnded) {
          this.logger.error(`${this.options.service} cannot be registered: ${messageOf(error)}`);
        }
        return null;
      });
    }
  }

  async leave(): Promise<void> {
    const { service, drainDelayMs = 1000 } = this.options;
    const { requests } = lifecycleOf(this.client);
    this.scope.end();
    const removal = this.registration
      .then((listed) => listed?.deregister())
      .catch((error: unknown) => {
        this.logger.warn(`${service} lists this instance until its ttl ends: ${messageOf(error)}`);
      });
    await requests.settlesWithin(removal, deregistrationMsMax).catch(() => undefined);
    await requests.pause(this.wasListed ? drainDelayMs : 0);
  }

  private async register(): Promise<Registration> {
    const { scope, logger } = this;
    const { service, value, id, ttl, onError } = this.options;
    const address = await this.untilListening();
    const loop = lifecycleOf(this.client).startLoop(scope, {
      kind: 'registration',
      name: service,
      isPersistent: true,
      onError: (error) => {
        logFailure(
          logger,
          loop,
          error,
          (reason) => `${service} may not list this instance: ${asSentence(reason)} Retrying.`,
        );
        onError?.(error);
      },
      onRecovered: () => {
        logger.log(`${service} lists this instance again.`);
      },
    });
    const listed: unknown = typeof value === 'function' ? await value(address) : value;
    const registration = await this.client.register(service, listed, { id, ttl, loop, signal: scope.signal });
    this.wasListed = true;
    return registration;
  }

  /** Nest runs the bootstrap hooks before its server listens. */
  private async untilListening(): Promise<ListenAddress> {
    const server = this.host.httpAdapter?.getHttpServer() as Server | undefined;
    if (server?.listening === false) {
      await this.scope.wait<undefined>((resolve) => {
        server.once('listening', resolve);
        return () => server.off('listening', resolve);
      });
    }
    const address = server?.address();
    return typeof address === 'object' ? address : null;
  }
}
