/**
 * A voter that has lost its votes or the end of its log to a damaged file has broken the same promises as one with an empty
 * disk, and catches up under the same rules (`empty-voter.ts`).
 *
 * Those rules alone would let a unanimous election drop records that only damaged voters had. A replica that knows how far
 * its log had reached therefore votes as if it still had that log, and cannot be elected until it has it again.
 */
import type { ElectionState } from '../election-state.ts';
import { compareEpochOffset } from '../log-position.ts';
import type { RaftStart } from '../raft-command.ts';
import type { EpochEndOffset, VoteRequest } from '../raft-message.ts';
import type { Raft } from '../raft-state.ts';

/** Returns the position that this replica's log had reached before a damage, or null if the log is not behind it. */
export function lostEndOf({ formerEnd, log }: Raft): EpochEndOffset | null {
  const own = { epoch: log.lastEpoch, endOffset: log.endOffset };
  return formerEnd !== null && compareEpochOffset(own, formerEnd) < 0 ? formerEnd : null;
}

/** Returns true if the candidate may lack records that this replica has acknowledged and lost. */
export function lacksLostRecords(raft: Raft, request: VoteRequest): boolean {
  const lostEnd = lostEndOf(raft);
  const theirs = { epoch: request.lastOffsetEpoch, endOffset: request.lastOffset };
  return lostEnd !== null && compareEpochOffset(theirs, lostEnd) < 0;
}

/** Returns what this startup has found to be lost. */
export function lossAtStart(raft: Raft, start: RaftStart): ElectionState['lost'] {
  if (lostEndOf(raft) !== null) return 'records';
  return start.hasLostVotes === true && raft.log.endOffset > 0 ? 'votes' : undefined;
}
