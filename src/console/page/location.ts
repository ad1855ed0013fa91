/** The current location in the console, from the URL fragment: `#/topics/orders/configs?search=retention`. */
import { useEffect, useState } from 'preact/hooks';

export type PageLocation = {
  readonly page: string;
  /** The name of the topic, group or other resource. Null on a list page. */
  readonly name: string | null;
  /** The selected tab. Empty for the first one. */
  readonly tab: string;
};

/** Returns the URL fragment of a page. Each part is escaped, because names can contain any character. */
export function linkTo(page: string, name: string | null = null, tab: string = ''): string {
  const parts = [page, ...(name === null ? [] : [name]), ...(tab === '' ? [] : [tab])];
  return `#/${parts.map(encodeURIComponent).join('/')}`;
}

type RecordPlace = {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
};

/** Returns the URL fragment of a partition's records, beginning at an offset. */
export function linkToRecord({ topic, partition, offset }: RecordPlace): string {
  return `${linkTo('topics', topic)}?from=offset&at=${offset}&partition=${partition}`;
}

function pathOf(hash: string): string {
  return hash.split('?', 1)[0]!;
}

function locationOf(hash: string): PageLocation {
  try {
    const [page = '', name = null, tab = ''] = pathOf(hash)
      .slice(2)
      .split('/')
      .map(decodeURIComponent);
    return { page, name, tab };
  } catch {
    return { page: '', name: null, tab: '' };
  }
}

export function useLocation(): PageLocation {
  const [place, setPlace] = useState(() => locationOf(location.hash));
  useEffect(() => {
    const follow = (): void => setPlace(locationOf(location.hash));
    addEventListener('hashchange', follow);
    return () => removeEventListener('hashchange', follow);
  }, []);
  return place;
}

/** The window event for a change of the URL's query by the page, for which the browser sends none. */
export const QUERY_EVENT = 'odradek-query';

type Changes = Readonly<Record<string, string>>;

/** The query of the URL fragment, which holds a page's filters, so that they survive a reload and can be shared. */
export type Params = {
  readonly text: string;
  /** Returns a parameter, or the empty string if it is absent. */
  get(name: string): string;
  /** Changes parameters, as a step that the browser's Back button undoes. An empty value removes its parameter. */
  push(changes: Changes): void;
  /** Like `push`, without a new history entry, for a change on every keystroke. */
  replace(changes: Changes): void;
};

function currentQuery(): string {
  return location.hash.slice(pathOf(location.hash).length + 1);
}

export function useParams(): Params {
  const [text, setText] = useState(currentQuery);
  useEffect(() => {
    const follow = (): void => setText(currentQuery());
    addEventListener('hashchange', follow);
    return () => removeEventListener('hashchange', follow);
  }, []);
  const change = (method: 'pushState' | 'replaceState', changes: Changes): void => {
    const query = new URLSearchParams(currentQuery());
    for (const [name, value] of Object.entries(changes)) {
      if (value === '') query.delete(name);
      else query.set(name, value);
    }
    const path = pathOf(location.hash) || '#/';
    const hash = query.size === 0 ? path : `${path}?${query}`;
    if (hash !== location.hash) history[method](null, '', hash);
    setText(currentQuery());
    dispatchEvent(new Event(QUERY_EVENT));
  };
  const values = new URLSearchParams(text);
  return {
    text,
    get: (name) => values.get(name) ?? '',
    push: (changes) => change('pushState', changes),
    replace: (changes) => change('replaceState', changes),
  };
}
