/** Takes docs/reference/console.png from three real nodes under a varying load. Needs `npm run build` and Chromium. */
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { chromium } from 'playwright-core';
import { RaftdbClient } from '../../packages/client/src/index.js';
import { ProcessCluster } from '../support/cluster/process-cluster.js';

const path = fileURLToPath(new URL('../../docs/reference/console.png', import.meta.url));
const loadMs = 36_000;

const cluster = await ProcessCluster.start(3, [`--store-bytes-max=${64 * 1024 * 1024}`]);
const { url } = cluster.node('node01');
const client = new RaftdbClient(url);
try {
  const browser = await chromium.launch({
    executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium',
    args: [
      '--disable-gpu',
      '--disable-background-networking',
      '--no-proxy-server',
      '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1',
    ],
  });
  const page = await browser.newPage({ viewport: { width: 1280, height: 820 }, deviceScaleFactor: 2 });
  await page.goto(`${url}/ui/`);
  await writeOrders();
  await page.getByRole('heading', { name: 'Healthy' }).waitFor();
  await page.screenshot({ path, caret: 'initial' });
  await browser.close();
} finally {
  await client.close();
  await cluster.destroy();
}

async function writeOrders(): Promise<void> {
  const endMs = performance.now() + loadMs;
  for (let round = 0; performance.now() < endMs; round += 1) {
    const length = Math.round(30 + 10 * Math.sin(round / 40) + 6 * Math.sin(round / 13));
    const writes = Array.from({ length }, (_, index) => client.put(`orders/${round}/${index}`, 'x'.repeat(800)));
    await Promise.all([...writes, sleep(100)]);
  }
}
