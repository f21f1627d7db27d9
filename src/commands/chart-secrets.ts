import { randomBytes, X509Certificate } from 'node:crypto';
import { requestJson, StatusError } from '../process/request-json.js';
import type { JsonRequest } from '../process/request-json.js';
import { readServiceAccount } from '../process/service-account.js';
import { issueCertificate, makeAuthority } from '../tls/issue-certificates.js';
import type { IssuedCertificate } from '../tls/issue-certificates.js';
import { authorityDays, validFor } from './make-certificates.js';

/** Only an upgrade renews a certificate, so it must outlast a release that is left alone. */
const certificateDays = 5 * 365;
const renewedAfterMs = 30 * 24 * 3_600_000;
const requestTimeoutMs = 30_000;

/** What the chart asks for. The strings are names of objects. */
export interface SecretsPlan {
  /** Of the namespace in the API of Kubernetes. */
  readonly url: string;
  readonly serviceAccountDir: string;
  readonly labels: Fields;
  readonly token?: { readonly secret: string; readonly key: string };
  /** `authority` names both the Secret with the CA's key, and the ConfigMap with its certificate for applications. */
  readonly tls?: { readonly secret: string; readonly authority: string; readonly hosts: readonly string[] };
}

type Fields = Readonly<Partial<Record<string, string>>>;

/** Gives the fields to write; null if the present ones stay. */
type Change = (present: Fields) => Promise<Fields | null> | Fields | null;

/** @param plan - A {@link SecretsPlan} as JSON. */
export async function runChartSecrets(plan: string): Promise<void> {
  try {
    await ensureChartSecrets(JSON.parse(plan) as SecretsPlan, (line) => process.stdout.write(`${line}\n`));
  } catch (error) {
    process.stderr.write(`raftd: ${(error as Error).message}\n`);
    process.exitCode = 1;
  }
}

/**
 * The chart's hook for `secure=true`: creates what is missing and renews the certificate. No object belongs to the release, so no
 * rendering, upgrade or rollback replaces a root token or a CA (ADR 33).
 */
export async function ensureChartSecrets(plan: SecretsPlan, log: (line: string) => void): Promise<void> {
  const { token, tls } = plan;
  const ensure = (kind: 'secrets' | 'configmaps', name: string, change: Change): Promise<Fields> =>
    ensureObject(plan, { kind, name, change, log });
  if (token !== undefined) {
    await ensure('secrets', token.secret, (present) =>
      token.key in present ? null : { [token.key]: randomBytes(32).toString('hex') },
    );
  }
  if (tls === undefined) {
    return;
  }
  const { 'tls.crt': cert = '', 'tls.key': key = '' } = await ensure('secrets', tls.authority, async (present) =>
    'tls.key' in present ? null : fieldsOf(await makeAuthority('raftdb', validFor(authorityDays))),
  );
  const { 'ca.crt': trusted } = await ensure(
    'secrets',
    tls.secret,
    async ({ 'tls.crt': leaf, 'ca.crt': present = cert }) => {
      if (!present.includes(cert)) {
        throw new Error(
          `the nodes trust another CA than that in the secret ${tls.authority}: restore that secret, or see "Generated secrets" in docs/kubernetes.md`,
        );
      }
      if (leaf !== undefined && isCurrent(new X509Certificate(leaf), tls.hosts)) {
        return null;
      }
      return {
        ...fieldsOf(await issueCertificate({ cert, key }, tls.hosts, validFor(certificateDays))),
        'ca.crt': present,
      };
    },
  );
  await ensure('configmaps', tls.authority, (present) =>
    present['ca.crt'] === trusted ? null : { 'ca.crt': trusted },
  );
}

/** @returns The fields afterwards. A concurrent change fails the write, and the job is repeated. */
async function ensureObject(
  { url, serviceAccountDir, labels }: SecretsPlan,
  { kind, name, change, log }: Readonly<{ kind: string; name: string; change: Change; log: (line: string) => void }>,
): Promise<Fields> {
  const request: JsonRequest = {
    ...(await readServiceAccount(serviceAccountDir)),
    signal: AbortSignal.timeout(requestTimeoutMs),
  };
  const found = (await requestJson(`${url}/${kind}/${name}`, request).catch((error: unknown) => {
    if (error instanceof StatusError && error.status === 404) {
      return null;
    }
    throw error;
  })) as { readonly data?: Fields } | null;
  const encoding = kind === 'secrets' ? 'base64' : 'utf8';
  const present = recoded(found?.data ?? {}, { from: encoding, to: 'utf8' });
  const changed = await change(present);
  if (changed !== null) {
    const body = {
      metadata: { name, labels },
      ...found,
      data: { ...found?.data, ...recoded(changed, { from: 'utf8', to: encoding }) },
    };
    await (found === null
      ? requestJson(`${url}/${kind}`, { ...request, method: 'POST', body })
      : requestJson(`${url}/${kind}/${name}`, { ...request, method: 'PUT', body }));
  }
  log(`${kind}/${name} ${changed === null ? 'is unchanged' : 'was written'}`);
  return { ...present, ...changed };
}

function isCurrent({ validFrom, subjectAltName = '' }: X509Certificate, hosts: readonly string[]): boolean {
  const names = subjectAltName.split(', ');
  return Date.now() - Date.parse(validFrom) < renewedAfterMs && hosts.every((host) => names.includes(`DNS:${host}`));
}

function fieldsOf({ cert, key }: IssuedCertificate): Fields {
  return { 'tls.crt': cert, 'tls.key': key };
}

function recoded(fields: Fields, { from, to }: Record<'from' | 'to', BufferEncoding>): Fields {
  return Object.fromEntries(
    Object.entries(fields).map(([name, text = '']) => [name, Buffer.from(text, from).toString(to)]),
  );
}
