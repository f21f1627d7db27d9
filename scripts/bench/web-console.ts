import type { Page, Response } from 'playwright-core';
import { chromium } from 'playwright-core';
import { command } from './command.js';
import { atLeast, medians, rateRatio } from './figures.js';
import { roundsInTurns, runBlock } from './load/block.js';
import type { Block } from './load/block.js';
import { put } from './load/workloads.js';
import { cpuTimeUs } from './processes.js';
import { withRaftdb } from './systems/raftdb.js';

const WARM_UP_SECONDS = 6;

/** The load overwrites the very keys that the key view shows. */
const views = ['closed', 'cluster', 'keys'] as const;
type View = (typeof views)[number];

interface Observed extends Block {
  readonly pageRequestsPerSecond: number;
  /** Of one core. The browser shares this machine, so the PUT rate pays for it too. */
  readonly browserCpuPercent: number;
}

/** The PUT rate under full load while Chromium shows the leader's console, beside that with an empty tab, in alternating blocks. */
export const webConsole = command({ blocks: 7, seconds: 3 }, async ({ blocks, seconds }) => {
  const workload = put({ clients: 64 });
  // Playwright turns off the browser's own network use.
  const browser = await chromium.launch({
    executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium',
    args: ['--disable-gpu'],
  });
  try {
    const [page, session] = await Promise.all([browser.newPage(), browser.newBrowserCDPSession()]);
    let requests = 0;
    page.on('response', (response) => (requests += Number(isFromApi(response))));
    const rounds = await withRaftdb({}, async (cluster) => {
      await runBlock(cluster, workload, WARM_UP_SECONDS);
      return roundsInTurns(views, blocks, async (view): Promise<Observed> => {
        const [leader = ''] = await cluster.urls();
        await show(page, leader, view);
        // Loading the page is not measured.
        await runBlock(cluster, workload, 1);
        const pids = (await session.send('SystemInfo.getProcessInfo')).processInfo.map(({ id }) => id);
        const [cpuBefore, requestsBefore] = [cpuTimeUs(pids), requests];
        const block = await runBlock(cluster, workload, seconds);
        if (view !== 'closed' && requests === requestsBefore) {
          throw new Error(`the ${view} view read nothing during a block; raise --seconds`);
        }
        const browserCpuPercent = (cpuTimeUs(pids) - cpuBefore) / seconds / 10_000;
        return { ...block, pageRequestsPerSecond: (requests - requestsBefore) / seconds, browserCpuPercent };
      });
    });
    const of = (view: View): Observed[] => rounds[views.indexOf(view)] ?? [];
    return {
      tables: { [`${workload.name}, by view`]: Object.fromEntries(views.map((view) => [view, medians(of(view))])) },
      goals: views
        .slice(1)
        .map((view) => atLeast(0.95, `PUT with the ${view} view open: closed`, rateRatio(of(view), of('closed')))),
    };
  } finally {
    await browser.close();
  }
});

async function show(page: Page, url: string, view: View): Promise<void> {
  await (view === 'closed'
    ? page.goto('about:blank')
    : Promise.all([page.waitForResponse(isFromApi), page.goto(`${url}/ui/#/${view}`)]));
}

function isFromApi(response: Response): boolean {
  return response.ok() && response.request().resourceType() === 'fetch';
}
