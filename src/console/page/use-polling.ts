/** A hook that loads data when a component appears, and polls for it while the page is visible. */
import { useCallback, useEffect, useRef, useState } from 'preact/hooks';
import { nextPollDelayMs } from './poll-delay.ts';

export type LoadState<Answer> = {
  /** The latest result, or null before the first one. */
  readonly answer: Answer | null;
  /** The error of the latest attempt, or null if it succeeded. */
  readonly problem: string | null;
  reload(): void;
};

/**
 * Polls `load` every `everyMs`, or less often if it is slow. `key` identifies the query: when it changes, the data is
 * reloaded immediately, and the old result stays until the new one arrives.
 */
export function usePolling<Answer>(
  key: string,
  load: () => Promise<Answer>,
  everyMs: number,
): LoadState<Answer> {
  const [answer, setAnswer] = useState<Answer | null>(null);
  const [problem, setProblem] = useState<string | null>(null);
  const [turn, setTurn] = useState(0);
  const latest = useRef(load);
  latest.current = load;
  useEffect(() => {
    let isOver = false;
    let timer: ReturnType<typeof setTimeout> | undefined;
    /**
     * The duration of the previous request. Polling slows down only after two slow requests in a row, because the first
     * request may wait for the server to load.
     */
    let lastMs = 0;
    const run = async (): Promise<void> => {
      const beganMs = performance.now();
      let pauseMs = everyMs;
      try {
        const found = document.hidden ? null : await latest.current();
        if (isOver) return;
        if (found !== null) {
          setAnswer(() => found);
          setProblem(null);
        }
        const answerMs = performance.now() - beganMs;
        pauseMs = nextPollDelayMs(Math.min(answerMs, lastMs), everyMs);
        lastMs = answerMs;
      } catch (error) {
        if (isOver) return;
        setProblem((error as Error).message);
      }
      timer = setTimeout(run, pauseMs);
    };
    run();
    return () => {
      isOver = true;
      clearTimeout(timer);
    };
  }, [key, turn, everyMs]);
  const reload = useCallback(() => setTurn((it) => it + 1), []);
  return { answer, problem, reload };
}
