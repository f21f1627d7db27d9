import { registerAs } from '@nestjs/config';
import type { ConfigFactoryKeyHost } from '@nestjs/config';
import type { Settings } from '../platform/config/table/settings.js';
import { bindAddress } from '../shared/lib/address.js';
import type { NodeTls } from '../platform/tls/node-tls.js';
import type { TransportOptions } from './links/transport-options.js';

/** The configuration namespace of the `TransportModule`. */
export function transportConfig(settings: Settings, tls: NodeTls): ConfigFactoryKeyHost<TransportOptions> {
  return registerAs('transport', () => transportOptions(settings, tls));
}

function transportOptions(settings: Settings, { peers: certificates }: NodeTls): TransportOptions {
  const { host: bindHost, port: bindPort } = bindAddress(settings.raftBind, settings.raddr);
  const { frameBytesMax, outboxBytesMax, dialTimeoutMs, dialBackoffMaxMs } = settings;
  const { helloTimeoutMs, frameTimeoutMs, peerConnectionsMax } = settings;
  return {
    bindHost,
    bindPort,
    frameBytesMax,
    outboxBytesMax,
    outboxAgeMaxMs: 5000,
    dialTimeoutMs,
    dialBackoffMaxMs,
    helloTimeoutMs,
    frameTimeoutMs,
    peerConnectionsMax,
    tls: certificates && { certificates, names: settings.peerTlsNames, takesPlain: settings.peerTlsMode === 'accept' },
  };
}
