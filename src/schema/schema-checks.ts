/**
 * Decides when what was loaded from a registry is compared with the registry again. A registry that is restored or
 * recreated assigns its ids again, and nothing in a record shows it.
 *
 * Only a value that is in use is checked, and the values take turns, so the request rate hardly grows with their number.
 * A value stays valid if its check fails, so that an outage of the registry does not stop those who have their schemas.
 */
import { nowMs } from '../platform/real-time.ts';
import { waitAtMost } from '../platform/timers.ts';

/** The state of one value's checks. */
export type Lease = {
  /** False once the registry has contradicted the value. */
  isValid: boolean;
  dueMs: number;
  /** The number of contradictions, among all values, at the start of the last check. */
  changeCount: number;
  waiting: Promise<void> | null;
};

type ChecksOptions = {
  /** The longest time between two checks of a value. */
  readonly intervalMsMax?: number;
  readonly now?: () => number;
};

const TURN_MS = 5000;
const INTERVAL_MS_MAX = 60_000;
/** How long a caller waits for a check before it uses the value anyway. */
const WAIT_MS = 1000;

export class SchemaChecks {
  private readonly intervalMsMax: number;
  private readonly now: () => number;
  private lastTurnMs = 0;
  private changeCount = 0;
  /** The checks in flight that have outlasted `WAIT_MS`. No others start meanwhile. */
  private slowCount = 0;

  constructor({ intervalMsMax = INTERVAL_MS_MAX, now = nowMs }: ChecksOptions = {}) {
    this.intervalMsMax = intervalMsMax;
    this.now = now;
  }

  newLease(): Lease {
    return {
      isValid: true,
      dueMs: this.nextTurnMs(),
      changeCount: this.changeCount,
      waiting: null,
    };
  }

  /**
   * Calls `confirm` if a check is due, which it is at once after another value has been contradicted. Returns a promise
   * to await before reading `isValid`, or null. The promise never rejects.
   */
  renew(lease: Lease, confirm: () => Promise<boolean>): Promise<void> | null {
    if (lease.waiting !== null) return lease.waiting;
    const isDue = lease.changeCount < this.changeCount || this.now() >= lease.dueMs;
    if (!isDue || !lease.isValid || this.slowCount > 0) return null;
    lease.changeCount = this.changeCount;
    const check = confirm().then(
      (isConfirmed) => {
        if (isConfirmed) return;
        lease.isValid = false;
        this.changeCount++;
      },
      () => {},
    );
    lease.waiting = waitAtMost(check, WAIT_MS).then((hasEnded) => {
      lease.waiting = null;
      lease.dueMs = this.nextTurnMs();
      if (hasEnded) return;
      this.slowCount++;
      void check.then(() => this.slowCount--);
    });
    return lease.waiting;
  }

  private nextTurnMs(): number {
    const now = this.now();
    this.lastTurnMs = Math.min(Math.max(now, this.lastTurnMs) + TURN_MS, now + this.intervalMsMax);
    return this.lastTurnMs;
  }
}
