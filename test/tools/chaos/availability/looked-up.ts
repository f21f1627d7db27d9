import dns from 'node:dns';
import type { LookupAddress, LookupAllOptions } from 'node:dns';

type Callback = (error: Error | null, addresses: LookupAddress[]) => void;

/** Resolves when this process has received the addresses of all these names. It starts no lookup itself. */
export function lookedUp(names: readonly string[]): Promise<void> {
  const missing = new Set(names);
  const { lookup } = dns;
  return new Promise((resolve) => {
    const observed = (name: string, options: LookupAllOptions, callback: Callback): void => {
      lookup(name, options, (error, addresses) => {
        callback(error, addresses);
        if (error === null && missing.delete(name) && missing.size === 0) {
          dns.lookup = lookup;
          resolve();
        }
      });
    };
    dns.lookup = observed as typeof lookup;
  });
}
