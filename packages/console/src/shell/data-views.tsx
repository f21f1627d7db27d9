import type { VNode } from 'preact';
import type { View } from '../lib/route.js';
import { JobsView } from '../jobs/jobs-view.js';
import { KeysView } from '../keys/keys-view.js';
import { LeasesView } from '../locks/leases-view.js';
import { LocksView } from '../locks/locks-view.js';
import { SchemasView } from '../schemas/schemas-view.js';
import { TokensView } from '../tokens/tokens-view.js';

export function dataViewOf(view: Exclude<View, 'cluster'>, query: URLSearchParams): VNode {
  switch (view) {
    case 'keys':
      return <KeysView query={query} />;
    case 'schemas':
      return <SchemasView query={query} />;
    case 'jobs':
      return <JobsView />;
    case 'locks':
      return <LocksView />;
    case 'leases':
      return <LeasesView />;
    case 'tokens':
      return <TokensView />;
  }
}
