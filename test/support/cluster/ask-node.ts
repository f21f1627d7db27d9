import { readFileSync } from 'node:fs';
import { request as httpRequest } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import type { NodePlan } from './launched-node.js';

const timeoutMs = 2000;

/** Where people reach a node. */
export function urlOf({ httpAddr, caFile }: Pick<NodePlan, 'httpAddr' | 'caFile'>): string {
  return `${caFile === undefined ? 'http' : 'https'}://${httpAddr}`;
}

/** The answer of a node to a GET; null if it gives none. `fetch` takes no certificate of an authority. */
export async function askNode(
  plan: Pick<NodePlan, 'httpAddr' | 'caFile'>,
  path: string,
): Promise<{ readonly status: number; readonly text: string } | null> {
  const url = `${urlOf(plan)}${path}`;
  const options = { agent: false, signal: AbortSignal.timeout(timeoutMs) };
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const request =
        plan.caFile === undefined
          ? httpRequest(url, options, resolve)
          : httpsRequest(url, { ...options, ca: readFileSync(plan.caFile) }, resolve);
      request.on('error', reject).end();
    });
    const chunks: Buffer[] = [];
    for await (const chunk of response as AsyncIterable<Buffer>) {
      chunks.push(chunk);
    }
    return { status: response.statusCode ?? 0, text: Buffer.concat(chunks).toString('utf8') };
  } catch {
    return null;
  }
}
