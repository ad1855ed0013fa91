/** Runs the change of a form or a button, and shows its result. */
import { useEffect, useRef, useState } from 'preact/hooks';
import type { Attempt } from '../../api-types.ts';
import { callApi, LostResponseError } from '../api-client.ts';
import { refreshPage } from '../use-polling.ts';
import { showResult } from './result.tsx';

/**
 * A sentence that says what was done, after which the page is loaded again. As an object, it has the page to open
 * instead, or a null `link` if the change does not affect this page. Null if nothing in the cluster has changed.
 */
export type Outcome = string | { readonly text: string; readonly link: string | null } | null;

type Change = {
  readonly isBusy: boolean;
  /** Why the last change failed, or null. */
  readonly problem: string | null;
  /** Resolves to whether `work` succeeded, once the page shows its result. It does nothing while another change runs. */
  run(work: () => Promise<Outcome>): Promise<boolean>;
  clearProblem(): void;
};

const LOST = "no response from the console's server: the change may have been made";

export function useChange(): Change {
  const [isBusy, setBusy] = useState(false);
  const [problem, setProblem] = useState<string | null>(null);
  const state = useRef({ isRunning: false, hasLeft: false }).current;
  useEffect(
    () => () => {
      state.hasLeft = true;
    },
    [],
  );
  const run = async (work: () => Promise<Outcome>): Promise<boolean> => {
    if (state.isRunning) return false;
    state.isRunning = true;
    setBusy(true);
    setProblem(null);
    showResult(null);
    try {
      const outcome = await work();
      if (outcome === null) return true;
      // A user who has gone to another page in the meantime stays there.
      if (typeof outcome === 'string' || state.hasLeft) await refreshPage();
      else if (outcome.link !== null) location.hash = outcome.link;
      showResult(typeof outcome === 'string' ? outcome : outcome.text);
      return true;
    } catch (error) {
      const text = error instanceof LostResponseError ? LOST : (error as Error).message;
      // A change can fail halfway, or because the page is outdated.
      await refreshPage();
      if (state.hasLeft) showResult(text, true);
      else setProblem(text);
      return false;
    } finally {
      state.isRunning = false;
      setBusy(false);
    }
  };
  return { isBusy, problem, run, clearProblem: () => setProblem(null) };
}

/** Returns a function that posts records. After a lost response, the same request does not send them a second time. */
export function useSendOnce(): <Answer>(path: string, body: object) => Promise<Answer> {
  const unanswered = useRef<Attempt | null>(null);
  return async <Answer>(path: string, body: object): Promise<Answer> => {
    const attempt = unanswered.current ?? {
      attemptId: crypto.getRandomValues(new Uint32Array(4)).join('-'),
    };
    unanswered.current = null;
    try {
      return await callApi<Answer>('POST', path, { ...body, ...attempt });
    } catch (error) {
      if (!(error instanceof LostResponseError)) throw error;
      unanswered.current = attempt;
      throw new Error(
        "no response from the console's server: the records may have been sent. " +
          'Confirm again without a change to find out, which sends no record twice',
      );
    }
  };
}
