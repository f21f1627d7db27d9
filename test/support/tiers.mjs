/** @typedef {'fast' | 'e2e' | 'system' | 'soak'} Tier */

/**
 * The first rule that matches the start of a spec's path decides its tier. docs/testing.md says when each tier runs.
 *
 * @type {readonly (readonly [Tier, string])[]}
 */
const rules = [
  ['soak', 'test/chaos/(chaos|holders/lock-holders)[.]'],
  ['soak', 'test/(simulation/many-seeds|client-simulation/simulation|mutants/mutants)[.]'],
  ['soak', 'test/(fuzz/(requests|parsers)[.]|storage/random-crash-points)'],

  // One path for each promise, from folders whose other scenarios are in the system tier.
  ['e2e', 'test/e2e/(backup|contract|failover|golden|postgres|restart|rights|tls)[.]'],
  ['e2e', 'test/(browser/console/configuration|package/installed)[.]'],

  ['system', '(examples|test/(browser|chaos/cluster|e2e|openapi|package|prometheus))/'],
  ['system', 'test/(http/slow-clients|operations/(commands|service)|state-machine/digests[.]e2e)[.]'],
  ['system', 'test/storage/(damage|postgres-)'],
  ['system', 'packages/cli/test/(backups|data|files|lock-job|raftctl|s3-transfers)[.]'],
  ['system', 'packages/client/test/(browser|documented-recipes|guides|package)[.]'],
  ['system', 'packages/client/test/(background|nest-background|once-per|registry|time-limits)[.]'],

  // Specs in the folders of the fast tier that need the build, another program or more than a few seconds.
  ['e2e', '.*[.]e2e[.]spec'],
  ['e2e', 'src/index'],
  ['e2e', 'test/config/(data-directory|folder-in-log)'],
  ['e2e', 'test/http/(documented-|in-turn|open-requests)'],
  ['e2e', 'test/(founding/founding-model|raft/partial-connectivity|state-machine/snapshot[.]|watch/hub[.])'],

  ['fast', '(src|packages/console)/'],
  ['fast', 'test/(config|founding|http|raft|services|state-machine|support|tls|transport|watch|workflows)/'],

  ['e2e', '.'],
];

/**
 * Jest's `testRegex` for a tier. Every spec matches that of exactly one tier.
 *
 * @param {Tier} tier
 * @param {string} rootDir
 * @returns {string[]}
 */
export function specsOf(tier, rootDir) {
  // Jest would insert <rootDir> without escaping it.
  const root = rootDir.replace(/\W/g, '.');
  return rules.flatMap(([name, pattern], position) => {
    const notEarlier = rules.slice(0, position).map(([, earlier]) => `(?!${earlier})`);
    return name === tier ? [`^${root}/${notEarlier.join('')}(?=${pattern}).*[.]spec[.]ts$`] : [];
  });
}
