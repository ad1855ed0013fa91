/** The entry point of the console's page. */
import { type JSX, render } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { DialogHost } from './changes/dialog.tsx';
import { ResultMessage } from './changes/result.tsx';
import { ConnectorForm } from './connect/connector-form.tsx';
import { HealthBanner, HealthContext, useHealthPolling } from './health/health.tsx';
import { type PageLocation, useLocation } from './location.ts';
import { Navigation, PAGES } from './navigation.tsx';
import { ClusterPage } from './pages/cluster-page.tsx';
import { ConnectPage } from './pages/connect-page.tsx';
import { ConnectorPage } from './pages/connector-page.tsx';
import { FlowPage } from './pages/flow-page.tsx';
import { GroupPage } from './pages/group-page.tsx';
import { GroupsPage } from './pages/groups-page.tsx';
import { LoginPage, useLoginNeeded } from './pages/login-page.tsx';
import { OverviewPage } from './pages/overview-page.tsx';
import { SchemasPage } from './pages/schemas-page.tsx';
import { SubjectPage } from './pages/subject-page.tsx';
import { TestingPage } from './pages/testing-page.tsx';
import { TopicPage } from './pages/topic-page.tsx';
import { TopicsPage } from './pages/topics-page.tsx';
import { WhyPage } from './pages/why-page.tsx';

/** The page that needs no login, because its data is open to every client of the admin server. */
const PAGE_WITHOUT_LOGIN = 'testing';

function Console(): JSX.Element {
  const place = useLocation();
  const current = PAGES.find(({ page }) => page === place.page) ?? PAGES[0]!;
  const isLoginNeeded = useLoginNeeded();
  const health = useHealthPolling(String(isLoginNeeded));
  const main = useRef<HTMLElement>(null);
  const isFirst = useRef(true);
  const title = place.name || current.name;
  // Moving the focus lets a screen reader announce the new page.
  useEffect(() => {
    document.title = `${title} – Odradek`;
    if (!isFirst.current) main.current?.focus({ preventScroll: true });
    scrollTo(0, 0);
    isFirst.current = false;
  }, [title]);
  return (
    <HealthContext.Provider value={health}>
      <Navigation current={current.page} />
      <div class="content">
        {!isLoginNeeded && <HealthBanner hasLink={current.page !== 'overview'} />}
        <main ref={main} tabIndex={-1} aria-label={title}>
          {isLoginNeeded && current.page !== PAGE_WITHOUT_LOGIN ? (
            <LoginPage />
          ) : (
            <CurrentPage {...place} />
          )}
        </main>
        <DialogHost key={JSON.stringify([place, isLoginNeeded])} />
        <ResultMessage />
      </div>
    </HealthContext.Provider>
  );
}

/** Renders the selected page. The `key` attributes keep form input from carrying over to the next page. */
function CurrentPage({ page, name, tab }: PageLocation): JSX.Element {
  switch (page) {
    case 'groups':
      return name === null ? <GroupsPage /> : <GroupPage key={name} name={name} />;
    case 'schemas':
      return name === null ? <SchemasPage /> : <SubjectPage key={name} name={name} />;
    case 'connect':
      if (name === null) return <ConnectPage />;
      // The form for a new connector has the empty name, which no connector can have.
      return tab === 'edit' ? (
        <ConnectorForm key={name} name={name || null} />
      ) : (
        <ConnectorPage key={name} name={name} />
      );
    case 'flow':
      return <FlowPage />;
    case 'why':
      return <WhyPage key={name} name={name} />;
    case 'testing':
      return <TestingPage tab={name ?? ''} />;
    case 'cluster':
      return <ClusterPage tab={name ?? ''} />;
    case 'topics':
      return name === null ? <TopicsPage /> : <TopicPage key={name} name={name} tab={tab} />;
    default:
      return <OverviewPage />;
  }
}

/** Pressing `/` focuses the search field. */
addEventListener('keydown', (event) => {
  const isTyping =
    event.target instanceof Element && event.target.matches('input, textarea, select');
  if (event.key !== '/' || isTyping || event.ctrlKey || event.metaKey || event.altKey) return;
  const search = document.querySelector<HTMLInputElement>('main input[type=search]');
  if (search === null) return;
  event.preventDefault();
  search.focus();
});

render(<Console />, document.getElementById('page')!);
