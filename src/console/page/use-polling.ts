/** The hooks that load data: repeatedly for a page, or once for a form. */
import { useEffect, useRef, useState } from 'preact/hooks';
import { MissingError } from './api-client.ts';
import { nextPollDelayMs } from './poll-delay.ts';

export type LoadState<Answer> = {
  /** The latest result, or null before the first one. */
  readonly answer: Answer | null;
  /** The error of the latest attempt, or null if it succeeded. */
  readonly problem: string | null;
  /** Whether that error says that the resource does not exist. */
  readonly isMissing?: boolean;
};

const RETRY_MS = 2000;
/** How long a change waits for the page to show its result. */
const REFRESH_MS_MAX = 5000;
const LOADING = { answer: null, problem: null } as const;

const refreshers = new Set<() => unknown>();

/** Loads everything on the page again. */
export function refreshPage(): Promise<unknown> {
  return Promise.race([
    Promise.all(Array.from(refreshers, (refresh) => refresh())),
    new Promise((resolve) =>
      AbortSignal.timeout(REFRESH_MS_MAX).addEventListener('abort', resolve),
    ),
  ]);
}

/** Calls `refresh` at each `refreshPage`, for data that is not loaded by `usePolling`. */
export function useRefresh(refresh: () => void): void {
  const latest = useRef(refresh);
  latest.current = refresh;
  useEffect(() => {
    const run = (): void => latest.current();
    refreshers.add(run);
    return () => void refreshers.delete(run);
  }, []);
}

/**
 * Polls `load` every `everyMs`, or less often if it is slow, while the page is visible. `key` identifies the query: when
 * it changes, the data is reloaded immediately, and the old result stays until the new one arrives.
 */
export function usePolling<Answer>(
  key: string,
  load: () => Promise<Answer>,
  everyMs: number,
): LoadState<Answer> {
  const [state, setState] = useState<LoadState<Answer>>(LOADING);
  const latest = useRef(load);
  latest.current = load;
  useEffect(() => {
    /** Counts the requests. The response to any but the latest is outdated. */
    let turn = 0;
    let timer: ReturnType<typeof setTimeout> | undefined;
    /**
     * The duration of the previous request. Polling slows down only after two slow requests in a row, because the first
     * request may wait for the server to load.
     */
    let lastMs = 0;
    const run = async (): Promise<void> => {
      clearTimeout(timer);
      const own = ++turn;
      const beganMs = performance.now();
      let pauseMs = everyMs;
      try {
        const answer = document.hidden ? null : await latest.current();
        if (own !== turn) return;
        if (answer !== null) setState({ answer, problem: null });
        const answerMs = performance.now() - beganMs;
        pauseMs = nextPollDelayMs(Math.min(answerMs, lastMs), everyMs);
        lastMs = answerMs;
      } catch (error) {
        if (own !== turn) return;
        const isMissing = error instanceof MissingError;
        setState(({ answer }) => ({ answer, problem: (error as Error).message, isMissing }));
      }
      timer = setTimeout(run, pauseMs);
    };
    refreshers.add(run);
    void run();
    return () => {
      turn++;
      clearTimeout(timer);
      refreshers.delete(run);
    };
  }, [key, everyMs]);
  return state;
}

/**
 * Loads what a form is based on, once for each `key`, so that it does not change while the user decides. It retries
 * after an error, and never returns the result of another key. A null key loads nothing.
 */
export function useLoaded<Answer>(
  key: string | null,
  load: () => Promise<Answer>,
): LoadState<Answer> {
  const [state, setState] = useState<LoadState<Answer> & { readonly key: string }>();
  useEffect(() => {
    if (key === null) return;
    let isOver = false;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const run = async (): Promise<void> => {
      try {
        const answer = await load();
        if (!isOver) setState({ key, answer, problem: null });
      } catch (error) {
        if (isOver) return;
        setState({ key, answer: null, problem: (error as Error).message });
        timer = setTimeout(run, RETRY_MS);
      }
    };
    void run();
    return () => {
      isOver = true;
      clearTimeout(timer);
      setState(undefined);
    };
  }, [key]);
  return state?.key === key ? state : LOADING;
}
