/** The state of a streamed search for one page of records, and how the page describes it. */
import { plural } from '../../../base/text/plural.ts';
import type { RecordRequest, RecordView, ScanProgress } from '../../api-types.ts';
import { formatCount, formatNumber } from '../format.ts';

/** The reports of a search so far, merged. `records` are in the direction of the search. */
export type SearchResults = ScanProgress & {
  readonly isForward: boolean;
  readonly request?: RecordRequest;
};

/** Returns the state after a report. `before` is what the search had found when it was cancelled and then continued. */
export function withReport(
  before: SearchResults | null,
  records: readonly RecordView[],
  report: ScanProgress,
  isForward: boolean,
): SearchResults {
  if (before === null) return { ...report, records, isForward };
  return {
    ...report,
    // The page still begins where the cancelled search began.
    ...(isForward ? { older: before.older } : { newer: before.newer }),
    records: [...before.records, ...records],
    scanned: before.scanned + report.scanned,
    passed: before.passed + report.passed,
    total: before.passed + report.total,
    isForward,
  };
}

export function searchStatus(found: SearchResults, isRunning: boolean): string {
  const { records, scanned, passed, total, state, isForward } = found;
  const matches = `${formatNumber(records.length)} ${plural(records.length, 'match', 'matches')}`;
  const searched = `${formatNumber(passed)} of ${formatCount(total, 'record')}`;
  if (state === 'exhausted') {
    return `${matches} in ${formatCount(Math.min(scanned, total), 'record')}, up to the ${isForward ? 'newest' : 'oldest'}`;
  }
  if (state === 'full') return `${matches}. Select ${isForward ? 'Newer' : 'Older'} for more.`;
  return `${matches} so far · ${isRunning ? 'searched' : 'stopped after'} ${searched}`;
}
