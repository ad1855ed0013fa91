/**
 * Tells whether the event loop is saturated while it does much work of one kind, so that another thread should help.
 *
 * A saturated loop rarely waits for events, and has most of a core. It need not have a whole one, because Linux often runs a
 * local client on the loop's core while another core is idle. A loop that mostly waits for a core gains nothing from more
 * threads. Where `ThreadClock` has only the CPU time of the process, help begins earlier and ends later.
 */
import { availableParallelism } from 'node:os';
import { ThreadClock } from '../../platform/process/thread-clock.ts';
import { activeMs, nowMs } from '../../platform/real-time.ts';

type Gauges = {
  nowMs(): number;
  activeMs(nowMs: number): number;
  threadCpuMs(): number;
  coreCount(): number;
};
type Options = { readonly gauges?: Gauges; readonly endUtilization?: number };

const WINDOW_MS = 50;
/** Help begins only if the loop does not wait for events in this share of the time. */
const BEGIN_ACTIVE_SHARE = 0.9;
/** The share of a core from which help can begin. It ends at a lower one, because it relieves the loop. */
const BEGIN_UTILIZATION = 0.6;
const END_UTILIZATION = 0.5;
/** Below 20 MB/s, something else keeps the loop busy, such as a test in the broker's process. */
const BYTES_PER_MS_MIN = 20_000;

function threadCpuMs(): number {
  const clock = new ThreadClock();
  const cpuMs = clock.readMs();
  clock.close();
  return cpuMs;
}

export interface Saturation {
  /** Counts work, and returns whether another thread should help with it. */
  note(sizeBytes: number): boolean;
}

export class LoopSaturation implements Saturation {
  private readonly gauges: Gauges;
  private readonly endUtilization: number;
  private coreCount: number | null = null;
  private startMs = -Infinity;
  private activeAtStartMs = 0;
  private cpuAtStartMs = 0;
  private sizeBytes = 0;
  /** The result of the last complete window. */
  private isSaturated = false;

  constructor({
    gauges = { nowMs, activeMs, threadCpuMs, coreCount: availableParallelism },
    endUtilization = END_UTILIZATION,
  }: Options = {}) {
    this.endUtilization = endUtilization;
    this.gauges = gauges;
  }

  note(sizeBytes: number): boolean {
    const { gauges } = this;
    this.coreCount ??= gauges.coreCount();
    if (this.coreCount < 2) return false;
    this.sizeBytes += sizeBytes;
    const endMs = gauges.nowMs();
    const windowMs = endMs - this.startMs;
    if (windowMs < WINDOW_MS) return this.isSaturated;
    const activeAtEndMs = gauges.activeMs(endMs);
    const cpuAtEndMs = gauges.threadCpuMs();
    const activeShare = (activeAtEndMs - this.activeAtStartMs) / windowMs;
    const utilization = (cpuAtEndMs - this.cpuAtStartMs) / windowMs;
    const isBusy = this.isSaturated
      ? utilization >= this.endUtilization
      : utilization >= BEGIN_UTILIZATION && activeShare >= BEGIN_ACTIVE_SHARE;
    this.isSaturated = isBusy && this.sizeBytes >= BYTES_PER_MS_MIN * windowMs;
    this.startMs = endMs;
    this.activeAtStartMs = activeAtEndMs;
    this.cpuAtStartMs = cpuAtEndMs;
    this.sizeBytes = 0;
    return this.isSaturated;
  }
}
