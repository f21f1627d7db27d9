import { alertsPage } from './alerts-page.js';
import { chartPage } from './chart-page.js';
import { clientPage } from './client-page.js';
import { configurationPage } from './configuration-page.js';
import { errorsPage } from './errors-page.js';
import { metricsPage } from './metrics-page.js';
import { raftctlPage } from './raftctl-page.js';

/** The pages that `npm run docs:make` writes, by their paths. */
export const generatedPages: Readonly<Record<string, () => Promise<string> | string>> = {
  'docs/operations/observability.md': alertsPage,
  'docs/reference/errors.md': errorsPage,
  'docs/reference/metrics.md': metricsPage,
  'docs/reference/settings.md': configurationPage,
  'helm/README.md': chartPage,
  'packages/cli/COMMANDS.md': raftctlPage,
  'packages/client/API.md': clientPage,
};
