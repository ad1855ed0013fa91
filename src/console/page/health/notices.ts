/** Decides what the banner on every page says. */
import type { Health } from '../../monitor/overview-types.ts';
import { formatTimeOfDay } from '../format.ts';

export type HealthState = {
  /** The latest response, and when it arrived. */
  readonly health: Health | null;
  readonly receivedAtMs: number;
  /** The error of the latest request, or null if it succeeded. */
  readonly problem: string | null;
};

type Notice = { readonly title: string; readonly text: string };

/** Three times the longest pause between two samples. */
const STALE_MS = 45_000;

export function noticesOf({ health, problem, receivedAtMs }: HealthState): {
  readonly stale: Notice | null;
  readonly unhealthy: Notice | null;
} {
  const ageMs = health?.ageMs ?? null;
  const isSlow = health !== null && (ageMs === null || ageMs > STALE_MS);
  const reason = problem ?? health?.error ?? (isSlow ? 'the cluster is slow to respond' : null);
  const title =
    ageMs === null
      ? 'No data.'
      : `The data is stale, last updated at ${formatTimeOfDay(receivedAtMs - ageMs)}.`;
  const problems = health?.problems ?? [];
  return {
    stale: reason === null ? null : { title, text: sentenceOf(reason) },
    unhealthy:
      problems.length === 0
        ? null
        : { title: 'The cluster is unhealthy.', text: sentenceOf(problems.join(', ')) },
  };
}

export function sentenceOf(clause: string): string {
  return `${clause.charAt(0).toUpperCase()}${clause.slice(1)}.`;
}
