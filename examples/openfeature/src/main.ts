import { OpenFeature, ProviderEvents } from '@openfeature/server-sdk';
import { RaftdbClient } from 'raftdb-client';
import { RaftdbProvider } from './raftdb-provider.js';

const store = new RaftdbClient(process.env.RAFTDB_ENDPOINTS ?? 'localhost:8091,localhost:8092,localhost:8093');
await OpenFeature.setProviderAndWait(new RaftdbProvider(store, 'flags/shop', console.error));
const flags = OpenFeature.getClient();

flags.addHandler(ProviderEvents.ConfigurationChanged, report);
await report();

async function report(): Promise<void> {
  const customers = Array.from({ length: 1000 }, (_, number) => hasNewCheckout(`customer-${number}`, 'example.org'));
  const [employee, ...results] = await Promise.all([hasNewCheckout('employee-1', 'example.com'), ...customers]);
  console.log(`new-checkout: ${results.filter(Boolean).length} of 1000 customers, employees: ${employee}`);
}

/** The targeting key decides on which side of a percentage a user is, so each user gets the same result on every replica. */
function hasNewCheckout(user: string, domain: string): Promise<boolean> {
  return flags.getBooleanValue('new-checkout', false, { targetingKey: user, email: `${user}@${domain}` });
}
