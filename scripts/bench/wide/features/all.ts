import type { Feature } from '../feature.js';
import { Inputs } from '../inputs.js';
import { backups, restores } from './backups.js';
import { bulkChanges } from './bulk-changes.js';
import { configuration } from './configuration.js';
import { crowds } from './crowds.js';
import { erases } from './erases.js';
import { history } from './history.js';
import { jobs } from './jobs.js';
import { keys } from './keys.js';
import { leases } from './leases.js';
import { listings } from './listings.js';
import { lockListings } from './lock-listings.js';
import { locks } from './locks.js';
import { sharing } from './sharing.js';
import { starts } from './starts.js';
import { transactions } from './transactions.js';
import { values } from './values.js';
import { watches } from './watches.js';

/** In the order in which they run. All inputs are drawn here, so they do not depend on which rows are selected. */
export function allFeatures(seed: number): Feature[] {
  const inputs = new Inputs(seed);
  const [few, many] = [inputs.folder('few', 100), inputs.folder('many', 100_000)];
  const sizes = [
    ['100', few],
    ['100,000', many],
  ] as const;
  return [
    // These take the whole store, so they come while raftdb and etcd have the same keys and the same log.
    ...starts(many),
    ...backups(many),
    ...restores(many),
    ...keys(inputs),
    ...values(inputs),
    ...transactions(inputs),
    ...leases(inputs),
    ...locks(inputs),
    ...lockListings(inputs),
    ...jobs(inputs),
    ...history(inputs),
    ...watches(inputs, many),
    ...sizes.flatMap(([size, folder]) => listings(size, folder)),
    ...sharing(inputs, sizes),
    ...configuration(inputs),
    ...crowds(inputs),
    ...bulkChanges(inputs),
    // The scrub after an erase goes on in the background, and changes the leader.
    ...erases(inputs, many),
  ];
}
