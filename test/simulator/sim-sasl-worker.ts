/**
 * Performs the slow work of SASL authentication synchronously. As with the real worker, the result arrives in a later
 * tick.
 */
import { pbkdf2Sync } from 'node:crypto';
import type {
  SaslWorkDone,
  SaslWorker,
} from '../../src/broker/security/authentication/sasl-worker.ts';
import type { SaslWork } from '../../src/protocol/sasl/sasl-work.ts';

export class SimSaslWorker implements SaslWorker {
  private readonly done: SaslWorkDone[] = [];

  get hasDone(): boolean {
    return this.done.length > 0;
  }

  start(workId: number, work: SaslWork): void {
    if (work.kind !== 'saltPassword') throw new Error(`${work.kind} is not simulated`);
    const { mechanism, password, salt, iterations } = work;
    const { hash, keyBytes } = mechanism;
    this.done.push({ workId, outcome: pbkdf2Sync(password, salt, iterations, keyBytes, hash) });
  }

  takeDone(): readonly SaslWorkDone[] {
    return this.done.splice(0);
  }
}
