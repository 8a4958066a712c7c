import { type ComponentType, render } from 'preact';
import { capitalized, count } from '../../base/foundation/words.ts';
import { isDataGap } from '../../rank/cluster/problems/problem.ts';
import { historyProgress, isHistoryKnown, knownWindowCoverage } from '../../rank/ranking/window-coverage.ts';
import type { Status } from '../answers/status.ts';
import { type Address, useAddress, viewAddress, withoutPresentTime } from './address.ts';
import { CapacityPage } from './pages/capacity.tsx';
import { DataPage } from './pages/data.tsx';
import { EvictionPage } from './pages/eviction.tsx';
import { HistoryPage } from './pages/history.tsx';
import { MessagePage } from './pages/message.tsx';
import { NodePage } from './pages/node.tsx';
import { NodesPage } from './pages/nodes.tsx';
import { OverviewPage } from './pages/overview.tsx';
import { PodPage } from './pages/pod.tsx';
import { PodsPage } from './pages/pods.tsx';
import { SimulatePage } from './pages/simulate.tsx';
import { WorkloadPage } from './pages/workload.tsx';
import { WorkloadsPage } from './pages/workloads.tsx';
import { durationText } from './parts/amount.tsx';
import { OtherClusterNotice, useCluster } from './parts/cluster-choice.tsx';
import { Finder } from './parts/finder.tsx';
import { Notice, PageHead } from './parts/layout.tsx';
import { MissingAnswers } from './parts/missing-answers.tsx';
import { PastBar, useFixedTime } from './parts/time.tsx';
import { keepScrollPositions } from './scroll.ts';
import { ageSecondsOf, ServiceProvider, useService } from './service.tsx';

const tabs = {
  overview: 'Overview',
  nodes: 'Nodes',
  pods: 'Pods',
  workloads: 'Workloads',
  capacity: 'Capacity',
  evictions: 'History',
};

/** Maps each path to its page. `*` matches any name. */
const pages = new Map<string, ComponentType<{ readonly address: Address }>>([
  ['overview', OverviewPage],
  ['nodes', NodesPage],
  ['nodes/*', NodePage],
  ['nodes/*/*', SimulatePage],
  ['pods', PodsPage],
  ['pods/*/*', PodPage],
  ['workloads', WorkloadsPage],
  ['workloads/*/*', WorkloadPage],
  ['capacity', CapacityPage],
  ['evictions', HistoryPage],
  ['evictions/*/*', EvictionPage],
  ['message', MessagePage],
  ['data', DataPage],
]);
/** The other pages ignore a time in the address. */
const pagesWithPast: readonly unknown[] = [NodePage, SimulatePage, PodPage];
const NoPage = () => <PageHead title="Page not found" />;

function App() {
  const address = useAddress();
  const cluster = useCluster(address);
  const [view = 'overview', ...names] = address.path;
  const Page = pages.get([view, ...names.map(() => '*')].join('/')) ?? NoPage;
  const isPast = address.scope.at !== null && pagesWithPast.includes(Page);
  const isTimeFixed = useFixedTime(address);
  return (
    <>
      {/* Not a link, because the fragment holds the address of the view. */}
      <button type="button" class="skip" onClick={() => document.getElementById('content')?.focus()}>
        Skip to content
      </button>
      <header class="top">
        <a href={viewAddress('overview', address.scope)} class="brand">
          evictrank
        </a>
        <nav aria-label="Views">
          {Object.entries(tabs).map(([name, text]) => (
            <a
              key={name}
              href={viewAddress(name, address.scope)}
              {...(name === view ? { 'aria-current': 'page' } : {})}
            >
              {text}
            </a>
          ))}
        </nav>
        <Clusters chosen={address.scope.cluster} />
        <Finder cluster={cluster} />
        {!isPast && <Freshness address={address} />}
      </header>
      {isPast && <PastBar address={address} />}
      <main id="content" class="content" tabIndex={-1}>
        <ServiceNotice />
        <OtherClusterNotice address={address} />
        {isTimeFixed && <Page key={address.path.join('/')} address={address} />}
        <MissingAnswers address={address} />
      </main>
    </>
  );
}

/** The cluster of the view, or all that the service has. */
function Clusters({ chosen }: { readonly chosen: string | null }) {
  const all = useService().status?.data?.clusters ?? [];
  const shown = chosen !== null && all.includes(chosen) ? [chosen] : all;
  if (shown.length === 0) return null;
  return (
    <span class="chip">{shown.length === 1 ? `Cluster ${shown[0]}` : count(shown.length, 'cluster')}</span>
  );
}

/** Age of the data and number of problems, at the top of every view of the present. */
function Freshness({ address }: { readonly address: Address }) {
  const { status, lostSinceMs } = useService();
  const problems = status?.data?.problems.filter(isDataGap).length ?? 0;
  const lacksPriorities = status?.data?.problems.some(({ kind }) => kind === 'priority_class_unmapped');
  const isFresh = status?.data != null && !status.stale && status.lastRefresh.outcome !== 'failed';
  return (
    <a
      href={viewAddress('data', address.scope)}
      class={`freshness tone-${lostSinceMs !== undefined ? 'failed' : isFresh ? 'ok' : 'warning'}`}
    >
      {lostSinceMs === undefined ? ageText(status) : 'No response'}
      {problems > 0 && (
        <span class="chip tone-warning">
          {lacksPriorities ? 'Priorities are unknown' : count(problems, 'data gap')}
        </span>
      )}
    </a>
  );
}

function ageText(status: Status | undefined): string {
  if (status === undefined) return 'Connecting';
  return status.data === null ? 'No data yet' : `Data ${durationText(ageSecondsOf(status.data))} old`;
}

/** What is wrong with the service or its data, once, at the top of every view. */
function ServiceNotice() {
  const { status, lostSinceMs } = useService();
  if (lostSinceMs !== undefined) {
    const since = `${new Date(lostSinceMs).toISOString().slice(11, 19)} UTC`;
    return (
      <Notice tone="failed" title="The service does not respond">
        {`Since ${since}. ${status === undefined ? '' : 'Showing the last data received. '}Retrying…`}
      </Notice>
    );
  }
  if (status === undefined) return null;
  const { data, stale, lastRefresh } = status;
  if (data === null) {
    return (
      <Notice title="No data yet">
        {lastRefresh.error ?? 'The first refresh is running. The page shows the cluster once it is done.'}
      </Notice>
    );
  }
  if (stale || lastRefresh.outcome === 'failed') {
    return (
      <Notice tone="warning" title={stale ? 'The data is old' : 'The last refresh failed'}>
        {lastRefresh.error ?? `There has been no new data for ${durationText(ageSecondsOf(data))}.`}
      </Notice>
    );
  }
  if (isHistoryKnown(data)) return null;
  return (
    <Notice title={capitalized(historyProgress(knownWindowCoverage(data)))}>
      {data.problems.find(({ kind }) => kind === 'window_query_failed')?.message ??
        'Peaks and recommended requests are unknown until then.'}
    </Notice>
  );
}

const root = document.getElementById('page');
if (root !== null) {
  // This runs only when the page loads, because its own links to a recent eviction do mean that exact time.
  const present = withoutPresentTime(location.hash, Date.now());
  if (present !== location.hash) history.replaceState(null, '', present);
  keepScrollPositions();
  render(
    <ServiceProvider>
      <App />
    </ServiceProvider>,
    root,
  );
}
