import { closestMatch } from 'leven';

/** An issuer whose JWTs are credentials. */
export interface IssuerSettings {
  /** What tokens are bound to, and what precedes a subject in history and audit. */
  readonly name: string;
  /** The claim `iss`, and where discovery begins. With `serviceAccountDir` it is the API server, whose keys alone decide. */
  readonly url: string;
  /** A JWT must be for this audience or for `clientId`. */
  readonly audience?: string;
  /** A JWK set, in place of discovery. */
  readonly keysFile?: string;
  readonly caFile?: string;
  /** Has the `token` and `ca.crt` for the API server of Kubernetes. */
  readonly serviceAccountDir?: string;
  readonly subjectClaim?: string;
  readonly groupsClaim?: string;
  /** With these the console offers to sign in at the issuer. */
  readonly clientId?: string;
  readonly scope?: string;
}

const fields: readonly string[] = [
  ...['url', 'audience', 'keysFile', 'caFile', 'serviceAccountDir'],
  ...['subjectClaim', 'groupsClaim', 'clientId', 'scope'],
];

/** @param text - A value of the setting, for which {@link faultOfIssuers} is null. */
export function issuersOf(text: string | null): IssuerSettings[] {
  const byName = JSON.parse(text ?? '{}') as Record<string, IssuerSettings>;
  return Object.entries(byName).map(([name, issuer]) => ({ ...issuer, name }));
}

/** What is wrong with a JSON object of issuers by their names; null if nothing is. */
export function faultOfIssuers(text: string): string | null {
  let byName: unknown;
  try {
    byName = JSON.parse(text);
  } catch {
    return 'it is not JSON; in a shell, put it in single quotes';
  }
  if (!isObject(byName) || !Object.values(byName).every(isObject)) {
    return 'it must have an object for each name';
  }
  for (const [name, issuer] of Object.entries(byName as Record<string, Record<string, unknown>>)) {
    if (!/^[\w.-]{1,32}$/.test(name)) {
      return 'a name must have 1 to 32 letters, digits, ".", "_" or "-"';
    }
    const fault = faultOfFields(issuer) ?? faultOfIssuer(issuer);
    if (fault !== null) {
      return `${name} ${fault}`;
    }
  }
  const sources = issuersOf(text).map(({ url, keysFile }) => JSON.stringify([url, keysFile]));
  return new Set(sources).size < sources.length ? 'two issuers have the same url and the same keys' : null;
}

/** Whether nobody on the network can change what comes from this URL. */
export function isTrustworthy(url: string): boolean {
  const { protocol, hostname } = URL.parse(url) ?? { protocol: '', hostname: '' };
  return protocol === 'https:' || (protocol === 'http:' && /^(localhost|127(\.\d+){3}|\[::1\])$/.test(hostname));
}

function faultOfFields(issuer: Readonly<Record<string, unknown>>): string | null {
  for (const [field, value] of Object.entries(issuer)) {
    if (!fields.includes(field)) {
      const meant = closestMatch(field, fields, { maxDistance: 2 });
      return `has the unknown field ${JSON.stringify(field)}; use ${meant ?? fields.join(', ')}`;
    }
    if (typeof value !== 'string' || value === '') {
      return `needs a string for ${field}`;
    }
  }
  return null;
}

function faultOfIssuer({
  url,
  audience,
  clientId,
  keysFile,
  serviceAccountDir,
}: Partial<IssuerSettings>): string | null {
  if (url === undefined || (audience ?? clientId) === undefined) {
    return 'needs a url, and an audience or a clientId';
  }
  if (keysFile !== undefined) {
    return (clientId ?? serviceAccountDir) === undefined
      ? null
      : 'cannot have a clientId or serviceAccountDir beside keysFile';
  }
  return isTrustworthy(url) ? null : 'needs an https:// url, or a keysFile';
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
