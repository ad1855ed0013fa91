/**
 * The interface for authentication work that takes too long for a tick: password hashing, token verification and Kerberos.
 * `broker/runtime/sasl-worker.ts` runs the work in Node's thread pool. The outcome always arrives in a later tick, even in
 * the simulator.
 */
import type { SaslOutcome, SaslWork } from '../../../protocol/sasl/sasl-work.ts';

export type SaslWorkDone = { readonly workId: number; readonly outcome: SaslOutcome };

export interface SaslWorker {
  /** Starts the work. The caller chooses `workId` and never reuses it. */
  start(workId: number, work: SaslWork): void;
  readonly hasDone: boolean;
  /** Returns the work that has finished since the last call, in any order. */
  takeDone(): readonly SaslWorkDone[];
}
