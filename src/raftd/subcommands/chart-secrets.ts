import { randomBytes, X509Certificate } from 'node:crypto';
import { issueCertificate, makeAuthority } from '../../platform/tls/issue-certificates.js';
import type { IssuedCertificate } from '../../platform/tls/issue-certificates.js';
import { readObject, writeObject } from './chart-objects.js';
import type { ChartNamespace, ChartObject, Fields } from './chart-objects.js';
import { authorityDays, validFor } from './make-certificates.js';

/** Only an upgrade renews a certificate, so it must outlast a release that is left alone. */
const certificateDays = 5 * 365;
const renewedAfterMs = 30 * 24 * 3_600_000;
const secretsSection = '"Generated secrets" in docs/operations/kubernetes.md';
const namesSection = '"Names that are already in use" in docs/operations/kubernetes-platforms.md';

/** What the chart asks for. The strings are names of objects. */
export interface SecretsPlan extends ChartNamespace {
  readonly token?: { readonly secret: string; readonly key: string };
  /** `authority` names both the Secret with the CA's key, and the ConfigMap with its certificate for applications. */
  readonly tls?: { readonly secret: string; readonly authority: string; readonly hosts: readonly string[] };
}

interface Change {
  readonly object: ChartObject;
  /** The fields to write; null if the present ones stay. */
  readonly fields: Fields | null;
}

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
 *
 * @throws Error before the first write if it would change an object of someone else.
 */
export async function ensureChartSecrets(plan: SecretsPlan, log: (line: string) => void): Promise<void> {
  for (const { object, fields } of [...(await tokenChanges(plan)), ...(await tlsChanges(plan))]) {
    if (fields !== null) {
      await writeObject(plan, object, fields);
    }
    log(`${object.kind}/${object.name} ${fields === null ? 'is unchanged' : 'was written'}`);
  }
}

async function tokenChanges({ token, ...namespace }: SecretsPlan): Promise<Change[]> {
  if (token === undefined) {
    return [];
  }
  const object = await readObject(namespace, 'secrets', token.secret);
  if (token.key in object.fields) {
    return [{ object, fields: null }];
  }
  refuseForeign(object, 'set tokens.existingSecret to a secret with a root token');
  return [{ object, fields: { [token.key]: randomBytes(32).toString('hex') } }];
}

async function tlsChanges({ tls, ...namespace }: SecretsPlan): Promise<Change[]> {
  if (tls === undefined) {
    return [];
  }
  const signer = await readObject(namespace, 'secrets', tls.authority);
  const nodes = await readObject(namespace, 'secrets', tls.secret);
  const bundle = await readObject(namespace, 'configmaps', tls.authority);
  const remedy = 'rename it, or provide the certificate of the nodes in tls.existingSecret';

  const { 'tls.crt': cert = '', 'tls.key': key } = signer.fields;
  // Whoever has a certificate of the CA can join the cluster, so a foreign CA signs only if the nodes already depend on it.
  if (key === undefined || nodes.owner !== 'chart') {
    refuseForeign(signer, remedy);
  }
  const authority = key === undefined ? await makeAuthority('raftdb', validFor(authorityDays)) : { cert, key };
  const renewed = await renewedCertificate(nodes, authority, tls.hosts);

  const trusted = nodes.fields['ca.crt'] ?? authority.cert;
  const isPublished = bundle.fields['ca.crt'] === trusted;
  if (!isPublished) {
    refuseForeign(bundle, remedy);
  }
  return [
    { object: signer, fields: key === undefined ? fieldsOf(authority) : null },
    { object: nodes, fields: renewed === null ? null : { ...fieldsOf(renewed), 'ca.crt': trusted } },
    { object: bundle, fields: isPublished ? null : { 'ca.crt': trusted } },
  ];
}

function refuseForeign({ kind, name, owner }: ChartObject, remedy: string): void {
  if (owner === 'other') {
    throw new Error(`${kind}/${name} exists, and the chart did not create it: ${remedy}. See ${namesSection}`);
  }
}

/**
 * The content decides whether the secret may be replaced: anyone can use the label, and 0.4.0 also wrote to secrets without it.
 *
 * @returns Null if the present certificate stays.
 */
async function renewedCertificate(
  nodes: ChartObject,
  authority: IssuedCertificate,
  hosts: readonly string[],
): Promise<IssuedCertificate | null> {
  if (nodes.owner !== 'none' && !isIssuedBy(authority, nodes.fields)) {
    refuseForeign(nodes, 'set tls.secretName to an unused name, or tls.existingSecret if it is meant for the nodes');
    throw new Error(
      `secrets/${nodes.name} is from another CA than the chart's: restore the secret of that CA, or see ${secretsSection}`,
    );
  }
  const leaf = nodes.fields['tls.crt'];
  return leaf !== undefined && isCurrent(new X509Certificate(leaf), hosts)
    ? null
    : issueCertificate(authority, hosts, validFor(certificateDays));
}

/** An operator removes `tls.crt` to have it renewed. */
function isIssuedBy({ cert }: IssuedCertificate, { 'ca.crt': trusted = '', 'tls.crt': leaf }: Fields): boolean {
  return (
    trusted.includes(cert) &&
    (leaf === undefined || new X509Certificate(leaf).verify(new X509Certificate(cert).publicKey))
  );
}

function isCurrent({ validFrom, subjectAltName = '' }: X509Certificate, hosts: readonly string[]): boolean {
  const names = subjectAltName.split(', ');
  return Date.now() - Date.parse(validFrom) < renewedAfterMs && hosts.every((host) => names.includes(`DNS:${host}`));
}

function fieldsOf({ cert, key }: IssuedCertificate): Fields {
  return { 'tls.crt': cert, 'tls.key': key };
}
