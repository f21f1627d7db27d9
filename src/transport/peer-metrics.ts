import { Injectable } from '@nestjs/common';
import { Metrics } from '../platform/metrics/metrics.js';
import { PeerStats } from './links/peer-stats.js';

type PeerCounter = Metrics['peerBytes'];

/** Shows what the transport has counted. */
@Injectable()
export class PeerMetrics {
  constructor(metrics: Metrics, stats: PeerStats) {
    metrics.onScrape(() => {
      const { bytesSent, bytesReceived, framesSent, framesReceived } = stats;
      show(metrics.peerBytes, 'direction', Object.entries({ sent: bytesSent, received: bytesReceived }));
      show(metrics.peerFrames, 'direction', Object.entries({ sent: framesSent, received: framesReceived }));
      show(metrics.peerMessagesDropped, 'reason', stats.dropped);
      show(metrics.peerConnectionsRefused, 'reason', stats.refused);
      show(metrics.peerConnectionsFailed, 'reason', stats.faults);
      metrics.peerConnections.set(stats.connectionsOpen);
      metrics.peerUp.reset();
      for (const [peer, { state }] of stats.peers) {
        metrics.peerUp.set({ peer }, Number(state === 'up'));
      }
    });
  }
}

/** Has a counter show the counts by the value of its label. */
function show(counter: PeerCounter, label: string, counts: Iterable<readonly [value: string, count: number]>): void {
  counter.reset();
  for (const [value, count] of counts) {
    counter.inc({ [label]: value }, count);
  }
}
