/**
 * Why a row of the verdict table has its verdict. `testing/run/report` has the sentences that users read.
 *
 * A control is a run with a fault that costs the same time, but harms no record.
 */

export type Reason =
  | FindingReason
  | RunReason
  | FailureReason
  | FurtherRuns
  | PointReason
  | PointOutcome
  | CheckVerdict;

/** Whether a finding fails the job. The rows for runs, failures and points use some of these too. */
type FindingReason =
  /** The requests or the controls show that the application is at fault. */
  | 'proved'
  /** The fault, or the client library, causes this finding in a correct application too. */
  | 'imposed'
  /** The finding breaks no promise that this mode tests, as a duplicate does not break at-least-once delivery. */
  | 'notPromised'
  /** `--fail-on` names the finding. */
  | 'requested'
  /** Only the user knows whether the error of a refused write was handled. */
  | 'question'
  /** The write is a test's own input, and not the application's output. */
  | 'ownInput';

/** Whether the end of a run needs an explanation. */
type RunReason =
  /** The command has passed, or the fault has reached its point and caused nothing. */
  | 'harmless'
  /** The command has failed, as a correct one may under this fault. */
  | 'allowed'
  /** The command has failed, and the rows of `failure` must decide why. */
  | 'explain';

/** Whether the application is to blame for a failed run. `incomplete` means here that the fault had not fully arrived. */
type FailureReason =
  /** The time limit has ended the run. */
  | 'capped'
  /** The test may only reject duplicates, which at-least-once delivery allows. */
  | 'copies'
  /** No group has committed the records that the test misses, so none is lost. */
  | 'uncommitted'
  /** The test takes a fixed number of records, and a repeat has displaced one. */
  | 'fixedCount'
  /** A control fails too, so the delay or the rebalance alone can explain the failure. */
  | 'impatient'
  /** The test also fails if only the acknowledgement of its input is late. */
  | 'lateAck'
  /** A second run with the same fault has not failed in the same way. */
  | 'unrepeated'
  /** The fault has reached a consumer that seems to be the test's own. */
  | 'observer'
  /** The test also fails without a repeat, if its records arrive in two batches. */
  | 'batches'
  /** The group commits nothing behind a bad record, but does behind a valid one. */
  | 'stuck'
  /** The group has committed a record behind the bad one, so the test may only count or reject that one. */
  | 'movedOn'
  /** The test has failed at a bad record without waiting. It may have rejected the record, or the consumer has crashed. */
  | 'failedAtOnce'
  /** The group commits nothing behind a bad record, but neither does it behind a valid one. */
  | 'noCommits'
  /** The group has stopped committing, but the test does not wait long enough to show that it never recovers. */
  | 'shortWait'
  /** The group has stopped committing, although the test waits long enough for a recovery. */
  | 'noRecovery';

/** The runs that an `open` verdict asks for. */
type FurtherRuns =
  /** Run the fault's controls. */
  | 'runControls'
  /** Run the same fault again, to confirm the failure. */
  | 'runAgain'
  /** Deliver the records once, in two batches. */
  | 'splitBatch'
  /** Store the output twice, and repeat no input. */
  | 'copyOutput'
  /** Withhold a writer's supposed input. A writer that still writes everything is a test's own. */
  | 'starveInput'
  /** Withhold the records for as long as a recovery may take, to learn whether the test waits that long. */
  | 'withholdLong';

/** Whether a run that needs no explanation has covered its point. */
type PointReason =
  /** The fault has not reached the application. */
  | 'notReached'
  /** The run had more input or more consumers than the first, so the test runner may have retried a failed test. */
  | 'retried'
  /** The client has fetched the repeat, but nothing shows that the application has handled it. */
  | 'unhandled'
  /** Some of the records were not repeated. */
  | 'partial'
  /** A write was refused, but the audit cannot link it to an uncommitted input. */
  | 'inputCommitted'
  /** The audit cannot tell whether the handler has given up a refused write. */
  | 'unknownFate'
  /** The client was still retrying when the outage or the command ended, so no error has reached the application. */
  | 'outlasted'
  /** The tests have passed, but the group has committed no record behind the bad one that it received. */
  | 'notPassed'
  /** The command has failed at once after a refused write, as a test does whose own input is refused. */
  | 'reported'
  /** `--accept` or `--fail-on` answers the point's question. */
  | 'answered';

/** What all runs of a check have shown about a point. These names are public. */
export type PointOutcome =
  /** The fault has reached the application, and nothing went wrong. */
  | 'passed'
  /** A run has a finding that fails the check. */
  | 'failed'
  /** `--accept` names the finding that explains the failed tests, or answers the point's question. */
  | 'accepted'
  /** The point is covered and has no finding, but the tests have failed or the consumer has stopped. */
  | 'doubtful'
  /** The fault never arrived, or each of its forms was inconclusive. */
  | 'notCovered'
  /** The check has ended first. */
  | 'untried';

export type CheckVerdict =
  /** Each kind of fault that has points was tried, and no finding fails the check. */
  | 'noBugFound'
  /** The budget has left no time for some kind of fault. */
  | 'incomplete'
  /** A finding fails the check. */
  | 'failed'
  /** The run without faults was of no use, or no point was covered, or none of a kind that `--inject` names. */
  | 'notTested'
  /** A signal or a failed broker has ended the check. */
  | 'interrupted';
