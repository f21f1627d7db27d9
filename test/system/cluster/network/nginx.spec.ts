import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { at } from '../../../../src/shared/lib/assert.js';
import { blocksOf } from '../../../support/documented-commands.js';
import { Nginx, describeWithNginx } from '../../../support/http/nginx.js';
import type { NodeProcess } from '../../../support/cluster/node-process.js';
import { ProcessCluster } from '../../../support/cluster/process-cluster.js';

let cluster: ProcessCluster;
let node: NodeProcess;

/** Reads until the text has arrived; nothing more is sent meanwhile, so nothing pushes it out of a buffer. */
async function readUntil(body: ReadableStreamDefaultReader<Uint8Array>, text: string): Promise<void> {
  const decoder = new TextDecoder();
  let arrived = '';
  while (!arrived.includes(text)) {
    const { value, done } = await body.read();
    if (done) {
      throw new Error(`the stream has ended after ${arrived}`);
    }
    arrived += decoder.decode(value, { stream: true });
  }
}

async function watchesOf(): Promise<string | undefined> {
  const metrics = await (await fetch(`${node.url}/metrics`)).text();
  return /^raftdb_watches\S* (\d+)$/m.exec(metrics)?.[1];
}

describeWithNginx('changes behind nginx', () => {
  beforeAll(async () => {
    cluster = await ProcessCluster.start(1);
    node = at(cluster.nodes, 0);
  });

  afterAll(() => cluster.destroy());

  it.each([
    ['as it is by default', []],
    ['that compresses everything', ['gzip on;', 'gzip_types *;', 'gzip_min_length 0;']],
    ['that ignores what answers say', ['proxy_ignore_headers X-Accel-Buffering;', 'proxy_buffering off;']],
    ['with the lines of docs/operations/proxies.md', blocksOf('docs/operations/proxies.md', { language: 'nginx' })],
  ])('arrive at once through one %s', async (_what, lines) => {
    const nginx = await Nginx.start(node.url, lines);
    try {
      const answer = await fetch(`${nginx.url}/watch?prefix=app/`, { headers: { accept: 'text/event-stream' } });
      const body = answer.body?.getReader();
      if (body === undefined) {
        throw new Error('the answer has a body');
      }
      await readUntil(body, 'event: progress');
      for (const value of ['one', 'two']) {
        await node.json('/key/app/a', { method: 'PUT', body: JSON.stringify(value) });
        await readUntil(body, `"value":"${value}"`);
      }
      expect(await watchesOf()).toBe('1');
      await body.cancel();
      await node.until(async () => (await watchesOf()) === '0', 'without watches');
    } finally {
      await nginx.stop();
    }
  });
});
