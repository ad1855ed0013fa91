/** Decides which connectors keep crashing Connect's process. It lives in the parent process. */
import type { RunnerFailure } from '../../services/worker/messages.ts';

/** How long a restarted process traces its connectors. A process that runs this long clears all suspicion. */
const TRACE_MS = 600_000;
/** A connector that has caused one crash may not do so again. */
const ATTRIBUTED_CRASHES_MAX = 2;

export class CrashHistory {
  /** The connectors that must not run, each with the trace for its status. */
  readonly quarantined: Map<string, string> = new Map();
  private readonly crashesByConnector: Map<string, number> = new Map();
  private lastCrashAtMs = -Infinity;

  /** Returns how long a process that starts now must trace its connectors. */
  traceMs(nowMs: number): number {
    return Math.max(0, this.lastCrashAtMs + TRACE_MS - nowMs);
  }

  /** Records a crash, and returns the connector that it has put into quarantine, if any. */
  add(
    { cause, stack = '', activity: connector = null }: RunnerFailure,
    nowMs: number,
  ): string | null {
    if (this.traceMs(nowMs) === 0) this.crashesByConnector.clear();
    this.lastCrashAtMs = nowMs;
    if (connector === null) return null;
    const crashes = (this.crashesByConnector.get(connector) ?? 0) + 1;
    this.crashesByConnector.set(connector, crashes);
    if (crashes < ATTRIBUTED_CRASHES_MAX) return null;
    const advice = 'It does not run again until it is restarted or its config is changed.';
    this.quarantined.set(
      connector,
      `The connector keeps crashing the Connect worker: ${cause}\n${advice}\n${stack}`,
    );
    return connector;
  }
}
