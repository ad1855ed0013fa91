/** The entry point of the console's page. */
import { type JSX, render } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { HAS_CONNECT, IS_TESTING_ENABLED } from './features.ts';
import { linkTo, type PageLocation, useLocation } from './location.ts';
import { ClusterPage } from './pages/cluster-page.tsx';
import { ConnectPage } from './pages/connect-page.tsx';
import { ConnectorPage } from './pages/connector-page.tsx';
import { FlowPage } from './pages/flow-page.tsx';
import { GroupPage } from './pages/group-page.tsx';
import { GroupsPage } from './pages/groups-page.tsx';
import { LoginPage, LogoutButton, useLoginNeeded } from './pages/login-page.tsx';
import { SchemasPage } from './pages/schemas-page.tsx';
import { SubjectPage } from './pages/subject-page.tsx';
import { TestingPage } from './pages/testing-page.tsx';
import { TopicPage } from './pages/topic-page.tsx';
import { TopicsPage } from './pages/topics-page.tsx';
import { WhyPage } from './pages/why-page.tsx';

const PAGES: readonly (readonly [page: string, name: string])[] = [
  ['topics', 'Topics'],
  ['groups', 'Groups'],
  ['schemas', 'Schemas'],
  ...(HAS_CONNECT ? [['connect', 'Connect'] as const] : []),
  ['flow', 'Flow'],
  ['why', 'Why?'],
  ['cluster', 'Cluster'],
  ...(IS_TESTING_ENABLED ? [['testing', 'Testing'] as const] : []),
];

/** Pages that need no login, because their data is open to every client of the admin server. */
const PAGES_WITHOUT_LOGIN: readonly string[] = ['why', 'testing'];

function Console(): JSX.Element {
  const place = useLocation();
  const current = PAGES.find(([page]) => page === place.page) ?? PAGES[0]!;
  const isLoginNeeded = useLoginNeeded() && !PAGES_WITHOUT_LOGIN.includes(current[0]);
  const main = useRef<HTMLElement>(null);
  const isFirst = useRef(true);
  const title = place.name ?? current[1];
  // Moving the focus lets a screen reader announce the new page.
  useEffect(() => {
    document.title = `${title} – Odradek`;
    if (!isFirst.current) main.current?.focus({ preventScroll: true });
    scrollTo(0, 0);
    isFirst.current = false;
  }, [title]);
  return (
    <>
      <nav class="pages" aria-label="Pages">
        <a class="brand" href={linkTo('topics')}>
          odradek
        </a>
        {PAGES.map(([page, name]) => (
          <a key={page} href={linkTo(page)} aria-current={page === current[0] ? 'page' : undefined}>
            {name}
          </a>
        ))}
        <LogoutButton />
      </nav>
      <main ref={main} tabIndex={-1} aria-label={title}>
        {isLoginNeeded ? <LoginPage /> : <CurrentPage {...place} />}
      </main>
    </>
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
      return name === null ? <ConnectPage /> : <ConnectorPage key={name} name={name} />;
    case 'flow':
      return <FlowPage />;
    case 'why':
      return <WhyPage key={name} name={name} />;
    case 'testing':
      return <TestingPage tab={name ?? ''} />;
    case 'cluster':
      return <ClusterPage tab={name ?? ''} />;
    default:
      return name === null ? <TopicsPage /> : <TopicPage key={name} name={name} tab={tab} />;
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
