/** Checks every segment of a stopped broker's log. */
import type { Log } from '../log.ts';
import type { Segment } from '../segments/segment.ts';
import { checkSegmentSync, type SegmentReport } from '../soundness/segment-check.ts';

export type CheckedSegment = {
  readonly log: Log;
  readonly segment: Segment;
  readonly verdict: SegmentReport;
};

/** Returns the segments of a partition that have damage or a wrong index. The metadata log has a check of its own. */
export function checkLog(log: Log): CheckedSegment[] {
  if (log.isMetadataLog) return [];
  const checked: CheckedSegment[] = [];
  for (const segment of log.segments.all) {
    // A partition that has never been written to has no segment file.
    if (segment.sizeBytes === 0 && segment.baseOffset === log.logEndOffset) continue;
    const verdict = checkSegmentSync(log, segment);
    if (verdict.damage.length + verdict.indexFaults.length > 0)
      checked.push({ log, segment, verdict });
    if (segment !== log.segments.active && segment.areIndexesPersisted) segment.dropIndexes();
  }
  return checked;
}
