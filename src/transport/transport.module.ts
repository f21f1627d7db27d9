import { ConfigurableModuleBuilder, Global, Module } from '@nestjs/common';
import { PeerTransport } from '../ports/peer-transport.port.js';
import { AcceptedLinks } from './links/accepted-links.js';
import { PeerServer } from './links/peer-server.js';
import { PeerStats } from './links/peer-stats.js';
import { PeerMetrics } from './peer-metrics.js';
import { RaftMessageHandler } from './raft-message.handler.js';
import { TcpPeerTransport } from './tcp-peer-transport.js';
import { TRANSPORT_OPTIONS } from './links/transport-options.js';
import type { TransportOptions } from './links/transport-options.js';

const { ConfigurableModuleClass } = new ConfigurableModuleBuilder<TransportOptions>({
  optionsInjectionToken: TRANSPORT_OPTIONS,
}).build();

/**
 * Peer messages over Nest's TCP transport: {@link PeerTransport} to send and receive, and {@link PeerServer} for
 * `connectMicroservice`.
 */
@Global()
@Module({
  providers: [
    PeerStats,
    PeerMetrics,
    AcceptedLinks,
    PeerServer,
    TcpPeerTransport,
    RaftMessageHandler,
    { provide: PeerTransport, useExisting: TcpPeerTransport },
  ],
  exports: [PeerTransport, PeerServer],
})
export class TransportModule extends ConfigurableModuleClass {}
