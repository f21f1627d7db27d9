import dns from 'node:dns';
import type { LookupAddress } from 'node:dns';
import files from 'node:fs/promises';

/** The system's default for one name server. */
const timeoutMs = 5000;

/** NXDOMAIN and NODATA. */
const missingCodes: readonly unknown[] = ['ENOTFOUND', 'ENODATA'];

/**
 * Whether the name servers confirm that a name has no addresses of the families that it had.
 *
 * The system's "not found" does not prove that. glibc reports the result of the last source in `nsswitch.conf`, so with
 * `hosts: files dns myhostname`, as on Red Hat, it says the same while no name server responds.
 */
export async function isConfirmedMissing(name: string, former: readonly LookupAddress[]): Promise<boolean> {
  const names = namesToQuery(name, await files.readFile('/etc/resolv.conf', 'utf8').catch(() => ''), process.env);
  const types = new Set(former.map(({ family }) => (family === 6 ? 'AAAA' : 'A')));
  // A new resolver has the system's current name servers, whatever the program has set with `dns.setServers`.
  const resolver = new dns.promises.Resolver({ timeout: timeoutMs, tries: 1 });
  const isMissing = (each: string, type: string): Promise<boolean> =>
    resolver.resolve(each, type).then(
      () => false,
      (error: unknown) => missingCodes.includes((error as NodeJS.ErrnoException).code),
    );
  const results = await Promise.all(names.flatMap((each) => [...types].map((type) => isMissing(each, type))));
  return results.every(Boolean);
}

/** The name itself and under each search domain, which a direct query ignores. See resolv.conf(5). */
export function namesToQuery(name: string, resolvConf: string, { LOCALDOMAIN }: NodeJS.ProcessEnv): string[] {
  const configured = [...resolvConf.matchAll(/^(?:search|domain)[ \t]+([^#;\n]*)/gm)].at(-1)?.[1];
  const domains = (LOCALDOMAIN ?? configured ?? '').split(/\s+/).filter((domain) => !/^\.?$/.test(domain));
  return name.endsWith('.') ? [name] : [name, ...domains.map((domain) => `${name}.${domain}`)];
}
