/** The hooks that load records: one page by a streamed search, or new records as they arrive. */
import { useEffect, useRef, useState } from 'preact/hooks';
import type { RecordPage, RecordRequest, RecordView, ScanProgress } from '../../api-types.ts';
import { get, streamJsonLines } from '../api-client.ts';
import { type SearchResults, withReport } from './search.ts';

const SEARCH_PATH = '/console/api/records/search';
const PAGE_RECORDS = 50;
const FOLLOW_MS = 1000;
/** The maximum number of records kept while the view follows new records live. It bounds the browser's memory. */
const FOLLOWED_MAX = 500;

type SearchState = {
  /** Null until the first report, or if the request is invalid. */
  readonly found: SearchResults | null;
  readonly isRunning: boolean;
  readonly problem: string | null;
};

export type Search = SearchState & {
  cancel(): void;
  /** Continues a search that was cancelled or has failed. */
  resume(): void;
};

/** Searches for the page that `request` selects, again whenever that object changes. Null stops searching. */
export function useSearch(request: RecordRequest | null): Search {
  const [state, setState] = useState<SearchState>({ found: null, isRunning: true, problem: null });
  const running = useRef<AbortController | null>(null);
  const run = async (first: RecordRequest, before: SearchResults | null): Promise<void> => {
    running.current = new AbortController();
    const { signal } = running.current;
    const isForward = first.direction === 'newer';
    const rest = before && {
      cursor: isForward ? before.newer : before.older!,
      limit: PAGE_RECORDS - before.records.length,
    };
    const records: RecordView[] = [];
    let found = before;
    // The previous page stays until the first report, which avoids a flicker.
    setState((it) => ({ found: it.found, isRunning: true, problem: null }));
    try {
      const body = { limit: PAGE_RECORDS, ...first, ...rest };
      for await (const report of streamJsonLines<ScanProgress>(SEARCH_PATH, body, signal)) {
        if (signal.aborted) return;
        records.push(...report.records);
        found = { ...withReport(before, [...records], report, isForward), request: first };
        setState({ found, isRunning: report.state === 'running', problem: null });
      }
    } catch (error) {
      if (!signal.aborted) setState({ found, isRunning: false, problem: (error as Error).message });
    }
  };
  useEffect(() => {
    if (request !== null) void run(request, null);
    return () => running.current?.abort();
  }, [request]);
  const cancel = (): void => {
    running.current?.abort();
    setState((it) => ({ ...it, isRunning: false }));
  };
  return { ...state, cancel, resume: () => void run(request!, state.found) };
}

type Followed = {
  /** The records, newest first. Null before the first response. */
  readonly records: readonly RecordView[] | null;
  readonly problem: string | null;
};

type Tail = Pick<RecordPage, 'records' | 'newer'>;

/** Polls for new records that match `request`, unless it is null. It starts afresh whenever `logKey` changes. */
export function useFollowed(request: RecordRequest | null, logKey: string): Followed {
  const [followed, setFollowed] = useState<Followed>({ records: null, problem: null });
  useEffect(() => {
    if (request === null) return;
    const polling = new AbortController();
    let timer: ReturnType<typeof setTimeout> | undefined;
    let tail: Tail | null = null;
    const poll = async (): Promise<void> => {
      let problem: string | null = null;
      try {
        if (!document.hidden) tail = await readTail(request, tail, polling.signal);
      } catch (error) {
        problem = (error as Error).message;
      }
      if (polling.signal.aborted) return;
      setFollowed({ records: tail?.records ?? null, problem });
      timer = setTimeout(poll, FOLLOW_MS);
    };
    void poll();
    return () => {
      polling.abort();
      clearTimeout(timer);
    };
  }, [JSON.stringify(request), logKey]);
  return followed;
}

async function readTail(
  request: RecordRequest,
  last: Tail | null,
  signal: AbortSignal,
): Promise<Tail> {
  if (last !== null) {
    const body = { ...request, direction: 'newer', cursor: last.newer, limit: FOLLOWED_MAX };
    let tail = last;
    for await (const report of streamJsonLines<ScanProgress>(SEARCH_PATH, body, signal)) {
      const records = [...report.records.toReversed(), ...tail.records].slice(0, FOLLOWED_MAX);
      tail = { records, newer: report.newer };
      // If more records arrive in one poll than are kept, skip ahead to the newest instead.
      if (report.state === 'exhausted') return tail;
    }
  }
  return get<RecordPage>('/console/api/records', request);
}
