/** The sidebar, with a link to each page. */
import type { JSX } from 'preact';
import { useContext } from 'preact/hooks';
import { HAS_CONNECT, IS_TESTING_ENABLED } from './features.ts';
import { formatCompact } from './format.ts';
import { HealthContext } from './health/health.tsx';
import { linkTo } from './location.ts';
import { LogoutButton } from './pages/login-page.tsx';

/** `icon` is an SVG path in a square of 24 units. */
type Page = { readonly page: string; readonly name: string; readonly icon: string };

const ALL_PAGES: readonly Page[] = [
  {
    page: 'overview',
    name: 'Overview',
    icon: 'M4 4h7v9H4zM15 4h5v5h-5zM15 13h5v7h-5zM4 17h7v3H4z',
  },
  { page: 'topics', name: 'Topics', icon: 'M12 3l9 5-9 5-9-5zM3 12.5l9 5 9-5M3 16.5l9 5 9-5' },
  {
    page: 'groups',
    name: 'Groups',
    icon: 'M9 4a3.5 3.5 0 110 7 3.5 3.5 0 010-7zM3 20a6 6 0 0112 0M16 4.5a3.5 3.5 0 010 6M18 15a6 6 0 013 5',
  },
  {
    page: 'schemas',
    name: 'Schemas',
    icon: 'M9 4C4 4 9 12 4 12c5 0 0 8 5 8M15 4c5 0 0 8 5 8-5 0 0 8-5 8',
  },
  { page: 'connect', name: 'Connect', icon: 'M9 3v5M15 3v5M6 8h12v3a6 6 0 01-12 0zM12 17v4' },
  {
    page: 'flow',
    name: 'Flow',
    icon: 'M3 12h5c5 0 3-6 8-6h5M8 12c5 0 3 6 8 6h5M18 3l3 3-3 3M18 15l3 3-3 3',
  },
  { page: 'why', name: 'Why?', icon: 'M3 12h4l3-8 4 16 3-8h4' },
  { page: 'cluster', name: 'Cluster', icon: 'M4 4h16v6H4zM4 14h16v6H4zM8 7h1M8 17h1' },
  { page: 'testing', name: 'Testing', icon: 'M8 3h8M10 3v7L4 20h16l-6-10V3M7 15h10' },
];
const IS_AVAILABLE: Readonly<Record<string, boolean>> = {
  connect: HAS_CONNECT,
  testing: IS_TESTING_ENABLED,
};
/** Kafka's Odradek is a flat, star-shaped spool for thread. */
const LOGO =
  'M12 2l3 4.8 5.7.2L18 12l2.7 5-5.7.2L12 22l-3-4.8-5.7-.2L6 12 3.3 7 9 6.8zM12 10a2 2 0 110 4 2 2 0 010-4z';

export const PAGES: readonly Page[] = ALL_PAGES.filter(({ page }) => IS_AVAILABLE[page] ?? true);

export function Navigation({ current }: { readonly current: string }): JSX.Element {
  const findingCount = useContext(HealthContext).health?.findingCount ?? 0;
  return (
    <nav class="pages" aria-label="Pages">
      <a class="brand" href={linkTo('overview')}>
        <Icon path={LOGO} />
        Odradek
      </a>
      {PAGES.map(({ page, name, icon }) => (
        <a key={page} href={linkTo(page)} aria-current={page === current ? 'page' : undefined}>
          <Icon path={icon} />
          {name}
          {page === 'why' && findingCount > 0 && (
            <span class="count">{formatCompact(findingCount)}</span>
          )}
        </a>
      ))}
      <LogoutButton />
    </nav>
  );
}

function Icon({ path }: { readonly path: string }): JSX.Element {
  return (
    <svg viewBox="0 0 24 24" aria-hidden="true">
      <path d={path} />
    </svg>
  );
}
