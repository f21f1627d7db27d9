import { ConfigurableModuleBuilder, Global, Module } from '@nestjs/common';
import { PeerTransport } from '../consensus/ports/peer-transport.port.js';
import { AcceptedLinks } from './links/accepted-links.js';
import { PeerServer } from './links/peer-server.js';
import { PeerStats } from './links/peer-stats.js';
import { PeerMetrics } from './peer-metrics.js';
import { RaftController } from './raft.controller.js';
import { TcpPeerTransport } from './tcp-peer-transport.js';
import { TRANSPORT_OPTIONS } from './links/transport-options.js';
import type { TransportOptions } from './links/transport-options.js';

const { ConfigurableModuleClass } = new ConfigurableModuleBuilder<TransportOptions>({
  optionsInjectionToken: TRANSPORT_OPTIONS,
}).build();

/**
 * Peer RPCs over Nest's TCP transport. {@link PeerServer} is the strategy for `connectMicroservice`, {@link RaftController}
 * receives the messages, and {@link PeerTransport} connects both directions to consensus.
 */
@Global()
@Module({
  controllers: [RaftController],
  providers: [
    PeerStats,
    PeerMetrics,
    AcceptedLinks,
    PeerServer,
    TcpPeerTransport,
    { provide: PeerTransport, useExisting: TcpPeerTransport },
  ],
  exports: [PeerTransport, PeerServer],
})
export class TransportModule extends ConfigurableModuleClass {}
