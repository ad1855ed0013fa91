/** One run of the command, with a broker of its own, and what the audit has seen in it. */

import { aimedFaultId } from '../faults/aim.ts';
import { type ChaosKind, splitFaultId } from '../faults/chaos-kinds.ts';
import type { ChaosFault } from '../faults/fault-text.ts';
import type { AuditReport } from '../findings/report-types.ts';
import type { Reader, Traffic } from '../model/traffic.ts';
import type { Point } from '../search/points.ts';

/** What the brokers of a run report. */
export type Seen = {
  readonly audit: AuditReport;
  readonly faults: readonly ChaosFault[];
  /** An entry for each broker, by its ordinal. */
  readonly traffic: readonly Traffic[];
};

export type Ending = {
  /** An exit code, or the signal that ended the command. */
  readonly exitStatus: number | NodeJS.Signals;
  readonly durationMs: number;
  /** Why the worker has not done its work, or null. */
  readonly problem: string | null;
  /** Why the run has tested nothing, or null. */
  readonly untested: string | null;
  /** The last lines of the command and the worker, if the user has not seen them. */
  readonly output?: readonly string[] | undefined;
};

export type Trial = Seen &
  Ending & {
    /** The seed and the kind of chaos, or null for the run without faults. */
    readonly seed: number | null;
    readonly inject: ChaosKind | null;
    /** Whether the command was ended at its time limit. */
    readonly timedOut: boolean;
    /** Whether that limit was the cap, which is less than its points may need. */
    readonly isCapped?: boolean;
  };

export function hasCommandFailed({ exitStatus, timedOut, problem }: Trial): boolean {
  return exitStatus !== 0 || timedOut || problem !== null;
}

export function hasArrived({ faults }: Trial): boolean {
  return faults.some((it) => !it.isIncomplete);
}

export function readersOf({ traffic }: Trial): Reader[] {
  return traffic.flatMap(({ readers }) => readers);
}

/** Returns the fault that has hit a point, if any. */
export function faultAt(
  { broker, index }: Pick<Point, 'broker' | 'index'>,
  { faults }: Trial,
): ChaosFault | undefined {
  return faults.find((it) => {
    const [ordinal, id] = splitFaultId(it.id);
    return ordinal === broker && id === aimedFaultId(index);
  });
}
