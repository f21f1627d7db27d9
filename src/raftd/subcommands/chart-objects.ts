import { requestJson, StatusError } from '../../platform/process/request-json.js';
import type { JsonRequest } from '../../platform/process/request-json.js';
import { readServiceAccount } from '../../platform/process/service-account.js';

const requestTimeoutMs = 30_000;
const encodings = { secrets: 'base64', configmaps: 'utf8' } as const;

/** The hook never sets these, so they reveal another tool's object for the same application. */
const foreignLabels = ['app.kubernetes.io/managed-by', 'app.kubernetes.io/instance'];

export type Fields = Readonly<Partial<Record<string, string>>>;

/** Where the chart's hook keeps its objects. */
export interface ChartNamespace {
  /** The URL of the namespace in the Kubernetes API. */
  readonly url: string;
  readonly serviceAccountDir: string;
  /** They mark the hook's objects, including those of earlier releases, and so must never change. */
  readonly labels: Fields;
}

interface Manifest {
  readonly metadata: { readonly name: string; readonly labels?: Fields };
  readonly data?: Fields;
}

/** A Secret or a ConfigMap. */
export interface ChartObject {
  readonly kind: keyof typeof encodings;
  readonly name: string;
  /** `none` if the object does not exist. */
  readonly owner: 'none' | 'chart' | 'other';
  /** The decoded data. */
  readonly fields: Fields;
  readonly manifest: Manifest;
}

export async function readObject(
  namespace: ChartNamespace,
  kind: ChartObject['kind'],
  name: string,
): Promise<ChartObject> {
  const { url, labels } = namespace;
  try {
    const manifest = (await requestJson(`${url}/${kind}/${name}`, await requestFor(namespace))) as Manifest;
    const fields = recoded(manifest.data ?? {}, { from: encodings[kind], to: 'utf8' });
    return { kind, name, owner: isOwn(manifest, labels) ? 'chart' : 'other', fields, manifest };
  } catch (error) {
    if (error instanceof StatusError && error.status === 404) {
      return { kind, name, owner: 'none', fields: {}, manifest: { metadata: { name, labels } } };
    }
    throw error;
  }
}

/** Sets the fields and keeps all else. It fails if the object has changed since it was read, and the job is then repeated. */
export async function writeObject(
  namespace: ChartNamespace,
  { kind, name, owner, manifest }: ChartObject,
  fields: Fields,
): Promise<void> {
  const data = { ...manifest.data, ...recoded(fields, { from: 'utf8', to: encodings[kind] }) };
  const request = { ...(await requestFor(namespace)), body: { ...manifest, data } };
  await (owner === 'none'
    ? requestJson(`${namespace.url}/${kind}`, { ...request, method: 'POST' })
    : requestJson(`${namespace.url}/${kind}/${name}`, { ...request, method: 'PUT' }));
}

async function requestFor({ serviceAccountDir }: ChartNamespace): Promise<JsonRequest> {
  return { ...(await readServiceAccount(serviceAccountDir)), signal: AbortSignal.timeout(requestTimeoutMs) };
}

function isOwn({ metadata: { labels = {} } }: Manifest, own: Fields): boolean {
  return Object.keys(own).every((name) => labels[name] === own[name]) && !foreignLabels.some((name) => name in labels);
}

function recoded(fields: Fields, { from, to }: Record<'from' | 'to', BufferEncoding>): Fields {
  return Object.fromEntries(
    Object.entries(fields).map(([name, text = '']) => [name, Buffer.from(text, from).toString(to)]),
  );
}
