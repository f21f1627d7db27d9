import { at } from '../../../src/shared/lib/assert.js';
import type { NodeProcess } from '../cluster/node-process.js';
import { ProcessCluster } from '../cluster/process-cluster.js';
import { flags, recordedHeaders, requests, variables } from './scenario.js';
import { isObject, shapeOf } from './shapes.js';

export type Recording = Record<string, unknown>;

/** Runs the scenario on a node of this build. @returns What a program may rely on, without ids, times and counts. */
export async function recordResponses(): Promise<Recording> {
  const cluster = await ProcessCluster.start(1, flags, { env: () => variables });
  try {
    const node = at(cluster.nodes, 0);
    return {
      ...(await sendRequests(node)),
      metrics: await metricsOf(node),
      operations: await operationsOf(node),
      exitCodeAfterSigterm: await node.stop('SIGTERM'),
    };
  } finally {
    await cluster.destroy();
  }
}

async function sendRequests({ url }: NodeProcess): Promise<Recording> {
  const recording: Recording = {};
  let backup: Buffer | undefined;
  for (const [index, [method, path, text, headers]] of requests.entries()) {
    const body = path.startsWith('/restore') ? backup : text;
    const response = await fetch(url + path, {
      method,
      body,
      headers: { ...(body === undefined ? {} : { 'content-type': 'application/json' }), ...headers },
      redirect: 'manual',
    });
    const bytes = Buffer.from(await response.arrayBuffer());
    if (path === '/backup') {
      backup = bytes;
    }
    const name = `${index + 1}. ${method} ${path}${headers === undefined ? '' : ` ${JSON.stringify(headers)}`}`;
    recording[name] = summarize(`${method} ${path}`, response, bytes.toString());
  }
  return recording;
}

function summarize(request: string, { status, headers }: Response, body: string): Recording {
  const json = parseIfJson(body);
  const isStoredValue = request.startsWith('GET /key/') && status === 200 && !request.includes('meta');
  return {
    status,
    code: isObject(json) ? json.code : undefined,
    shape: json === undefined ? 'other' : shapeOf(json),
    headers: recordedHeaders.filter((name) => headers.has(name)),
    ...(isStoredValue ? { exact: request.includes('raw') ? body : withoutTimes(body).trimEnd() } : {}),
  };
}

/** The time of a change differs from run to run. The shape has its type. */
function withoutTimes(body: string): string {
  return body.replaceAll(/"time":"\d{4}-[\d-]+T[\d:.]+Z"/g, '"time":null');
}

function parseIfJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

async function metricsOf({ url }: NodeProcess): Promise<string[]> {
  const text = await (await fetch(`${url}/metrics`)).text();
  return [...new Set(text.match(/(?<=^# TYPE )\S+ \S+/gm))].sort();
}

async function operationsOf(node: NodeProcess): Promise<string[]> {
  const { paths } = (await node.json('/docs/openapi.json')).body as {
    paths: Record<string, Record<string, { operationId: string }>>;
  };
  return Object.entries(paths)
    .flatMap(([path, methods]) =>
      Object.entries(methods).map(([method, { operationId }]) => `${method} ${path} ${operationId}`),
    )
    .sort();
}
