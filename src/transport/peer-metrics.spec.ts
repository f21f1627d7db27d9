import { expect, test } from '@jest/globals';
import { Metrics } from '../platform/metrics/metrics.js';
import { PeerStats } from './links/peer-stats.js';
import { PeerMetrics } from './peer-metrics.js';

test('the metrics of peers are the present counts of the transport, however often they are read', async () => {
  const metrics = new Metrics();
  const stats = new PeerStats();
  new PeerMetrics(metrics, stats);
  stats.bytesSent = 7;
  stats.connectionsOpen = 2;
  stats.countRefused('foreignCluster');
  stats.countRefused('tooMany');
  stats.countFault('silent');
  stats.countDropped('stale', 3);
  stats.peers.set('n2', { state: 'up', reason: null, failedDials: 0 });
  stats.peers.set('n3', { state: 'down', reason: 'ECONNREFUSED', failedDials: 1 });
  await metrics.render();
  stats.countRefused('tooMany');
  stats.peers.delete('n3');

  const lines = (await metrics.render()).split('\n').filter((line) => line.startsWith('raftdb_peer_'));
  expect(lines).toEqual([
    'raftdb_peer_up{peer="n2"} 1',
    'raftdb_peer_connections 2',
    'raftdb_peer_connections_refused_total{reason="foreignCluster"} 1',
    'raftdb_peer_connections_refused_total{reason="tooMany"} 2',
    'raftdb_peer_connections_failed_total{reason="silent"} 1',
    'raftdb_peer_messages_dropped_total{reason="stale"} 3',
    'raftdb_peer_bytes_total{direction="sent"} 7',
    'raftdb_peer_bytes_total{direction="received"} 0',
    'raftdb_peer_frames_total{direction="sent"} 0',
    'raftdb_peer_frames_total{direction="received"} 0',
  ]);
});
