/** The message that says what the last change did. It stays until the user types or goes to another page or query. */
import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { QUERY_EVENT } from '../location.ts';

/** `hash` is the URL fragment to which the message belongs. */
type Result = { readonly text: string; readonly hash: string; readonly isFailure: boolean };

let show: (result: Result | null) => void = () => {};

/** Shows a message, or removes the current one if `text` is null. */
export function showResult(text: string | null, isFailure: boolean = false): void {
  show(text === null ? null : { text, hash: location.hash, isFailure });
}

export function ResultMessage(): JSX.Element {
  const [result, setResult] = useState<Result | null>(null);
  show = setResult;
  useEffect(() => {
    const follow = (): void => setResult((it) => (it?.hash === location.hash ? it : null));
    for (const event of ['hashchange', QUERY_EVENT]) addEventListener(event, follow);
    addEventListener('input', () => setResult(null));
  }, []);
  // A screen reader announces only changes inside a live region that already exists.
  return (
    <div class="result" aria-live="polite">
      {result !== null && (
        <p class={result.isFailure ? 'failed' : ''}>
          <span>{result.text}</span>
          <button type="button" class="link" onClick={() => setResult(null)}>
            Dismiss
          </button>
        </p>
      )}
    </div>
  );
}
