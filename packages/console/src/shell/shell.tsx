import type { VNode } from 'preact';
import { useEffect, useLayoutEffect, useMemo, useState } from 'preact/hooks';
import type { Cluster, TokenInfo } from 'raftdb-client';
import { ClusterView } from '../cluster/cluster-view.js';
import { useMonitor } from '../cluster/use-monitor.js';
import { hrefOf, parseRoute } from '../lib/route.js';
import type { Route, View } from '../lib/route.js';
import { nameOf } from '../session/owner.js';
import { useSession } from '../session/session.js';
import { usePoll } from '../session/use-poll.js';
import { Icon } from '../ui/icon.js';
import { Notice } from '../ui/notice.js';
import { DataView } from './data-view.js';

interface ShellProps {
  readonly onSignIn: () => void;
  readonly onSignOut: () => void;
  readonly onRulesChange: (identity: TokenInfo) => void;
}

const titles: Record<View, string> = {
  cluster: 'Cluster',
  keys: 'Keys',
  schemas: 'Schemas',
  jobs: 'Jobs',
  locks: 'Locks',
  leases: 'Leases',
  tokens: 'Tokens',
};
const adminViews = ['cluster', 'keys', 'schemas', 'jobs', 'locks', 'leases', 'tokens'] as const;
const scopedViews = ['keys', 'schemas', 'jobs', 'locks', 'tokens'] as const;

/** The navigation, the health of the cluster, and the current view. */
export function Shell({ onSignIn, onSignOut, onRulesChange }: ShellProps): VNode {
  const { identity, permissions } = useSession();
  const route = useRoute();
  const views = permissions.isAdmin ? adminViews : scopedViews;
  const view = views.find((each) => each === route.view) ?? views[0];
  const monitor = useMonitor(view === 'cluster');
  const { health } = monitor;
  useRulesCheck(onRulesChange);
  useEffect(() => {
    document.title = `${titles[view]} · raftdb`;
  }, [view]);
  // The monitor renders the shell every second, which need not reach these views.
  const dataView = useMemo(
    () => (view === 'cluster' ? null : <DataView view={view} query={route.query} title={titles[view]} />),
    [view, route],
  );
  return (
    <>
      <header class="top">
        <span class="brand">
          <span>raftdb</span>
        </span>
        <nav aria-label="Views">
          {views.map((each) => (
            <a key={each} href={hrefOf(each)} aria-current={each === view ? 'page' : undefined}>
              <Icon name={each} />
              {titles[each]}
            </a>
          ))}
        </nav>
        <span class={`badge dot ${health.tone}`} role="status" aria-label="Health">
          {health.title}
        </span>
        <a href="../docs">
          API<span class="roomy"> explorer</span>
        </a>
        {identity && (
          <span class="identity muted" title={nameOf(identity)}>
            {nameOf(identity)}
          </span>
        )}
        <button onClick={identity ? onSignOut : onSignIn}>{identity ? 'Sign out' : 'Sign in'}</button>
      </header>
      <OpenClusterBanner cluster={monitor.cluster.data} />
      <main class="page stack">
        {view !== 'cluster' && health.isOutdated && (
          <Notice tone="warning" title={health.title}>
            {health.detail} The data below may be out of date.
          </Notice>
        )}
        {dataView ?? <ClusterView monitor={monitor} />}
      </main>
    </>
  );
}

/** Only admins poll the cluster. For others, their own token tells. */
function OpenClusterBanner({ cluster }: { readonly cluster: Cluster | null | undefined }): VNode | null {
  const { identity } = useSession();
  if (identity !== null && (cluster ?? identity).tokensRequired !== false) {
    return null;
  }
  return (
    <aside class="banner" aria-label="Security">
      <strong>No token is required:</strong> anybody can read and change all keys. Start the nodes with{' '}
      <code>--root-token-file</code>, give each client a token, and run <code>raftctl token require</code>.
    </aside>
  );
}

function useRoute(): Route {
  const [hash, setHash] = useState(location.hash);
  useLayoutEffect(() => {
    const follow = (): void => {
      setHash(location.hash);
    };
    addEventListener('hashchange', follow);
    return () => {
      removeEventListener('hashchange', follow);
    };
  }, []);
  return useMemo(() => parseRoute(hash), [hash]);
}

/** Notices changed rules, and an expired token where other routes require none. */
function useRulesCheck(onRulesChange: ShellProps['onRulesChange']): void {
  const { client, identity } = useSession();
  const check = async (signal: AbortSignal): Promise<void> => {
    const current = identity && (await client.request<TokenInfo>('GET', '/token/self', { signal }));
    if (current !== null && JSON.stringify(current) !== JSON.stringify(identity)) {
      onRulesChange(current);
    }
  };
  usePoll(check, [], 10_000);
}
