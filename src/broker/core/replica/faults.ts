/** The faults that a replica's log can have, and the evidence that shows each. `repair-table.ts` has the actions. */
import type { LogEvidence } from './log-evidence.ts';
import type { PeerAnswer } from './peer-answer.ts';

export const FAULTS = [
  /** Offsets inside the log are lost. */
  'gap',
  /** The log ends earlier than before the restart. */
  'shortEnd',
  /** The log is empty, and its log directory was replaced. */
  'lostLog',
  /** A replica is in sync again, and expects the records that it had before a gap, a short end or the loss of its topic id. */
  'unreturned',
  /** The files of the first segments were removed. */
  'lostStart',
  'damage',
  /** An in-sync follower cannot fetch past its leader's damage. */
  'stuckFollower',
  /** The producer state lacks damaged batches. */
  'producerState',
  /** The leader's batches skip offsets. */
  'skippedKeys',
  /** They do so while the log has an open transaction. */
  'skippedMarker',
  /** The log has skipped records, and has not reached those that supersede them. */
  'catchUp',
  /** The leader lacks the log's last records. */
  'divergence',
  /** Their truncation cuts the part that the log's own cleaner has compacted. */
  'cleanedCut',
  /** It cuts committed records. */
  'committedCut',
  /** The log has the mark `needs-copy`. */
  'needsCopy',
] as const;

export type Fault = (typeof FAULTS)[number];

export function hasFault(fault: Fault, log: LogEvidence, answer: PeerAnswer): boolean {
  const skipsOffsets = answer.kind === 'batches' && answer.skipsOffsets;
  // A log that is cut at offset 0 keeps no key.
  const cutOffset = (answer.kind === 'divergence' && answer.endOffset) || Infinity;
  switch (fault) {
    case 'gap':
      return log.gapStartOffset >= 0;
    case 'shortEnd':
      return log.logEndOffset < log.missing.formerEndOffset;
    case 'lostLog':
      return log.logEndOffset === 0;
    case 'damage':
      return log.damage.length > 0;
    case 'producerState':
      return log.lacksProducerState;
    case 'skippedKeys':
      return skipsOffsets;
    case 'skippedMarker':
      return skipsOffsets && log.producers.firstUndecidedOffset >= 0;
    case 'catchUp':
      return log.logEndOffset < log.missing.catchUp.target.endOffset;
    case 'cleanedCut':
      return cutOffset < log.cleanedEndOffset;
    case 'committedCut':
      return cutOffset < log.highWatermark;
    case 'needsCopy':
      return log.missing.needsCopy;
    default:
      // Only the disk or another replica shows the rest, so their finder asks.
      return true;
  }
}
