import TestSequencer from '@jest/test-sequencer';

/** From the slowest specs to the fastest. `.ci/run` prints the times. */
const ranks = [
  /\/system-simulation\/(situations|\w+-defects)\.spec\.ts$/,
  /\/system-simulation\/(stops|targeted-faults|workloads)\.spec\.ts$/,
  /\/(chaos|many-seeds|system-simulation\/(fixed-seeds|slow-cluster)|mutants|full-states|explorer|cluster\/golden|limits\/quota)\.spec\.ts$/,
  /\/(lock-holders|raftctl|backups|commands|service|addresses|lifecycle|installed|damage.*|comparison|digests)\.spec\.ts$/,
  /\/test\/(e2e|system|soak)\/(cluster|browser|connections|image|package|durability|fuzz)\/|\/examples\/|\/embedded\./,
  /\/packages\/\w+\/test\/|\/test\/\w+\/(helm|operations|storage|http)\/|\/keyspace\//,
  /\/test\//,
  /./,
];

/**
 * Starts slow files first, so that no worker is left alone with one at the end. Jest's own order, which holds within a rank, goes by
 * the times of earlier runs, and a fresh checkout has none.
 */
export default class SlowestFirst extends TestSequencer {
  sort(tests) {
    const rankOf = ({ path, context }) =>
      ranks.findIndex((rank) => rank.test(path.slice(context.config.rootDir.length)));
    return super.sort(tests).toSorted((a, b) => rankOf(a) - rankOf(b));
  }
}
