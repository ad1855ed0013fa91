/**
 * Drives a state machine. It runs one tick after each batch of events, so all sockets that are readable in one turn of
 * Node's event loop share a tick. It also runs a tick at the deadline that the last tick returned.
 */
import { Durations } from '../../base/durations.ts';
import { ThreadClock } from '../../platform/process/thread-clock.ts';
import {
  activeMs,
  clearTimeout,
  nowMs,
  setImmediate,
  setTimeout,
  wallMs,
} from '../../platform/real-time.ts';

export interface Machine {
  /** Runs one tick and returns the next deadline on the clock of `nowMs`, or `Infinity` to wait for an event. */
  tick(nowMs: number, wallMs: number): number;
}

const TIMER_MAX_MS = 0x7fff_ffff;
/**
 * For a tick longer than this, the loop also measures CPU time, to tell real work from preemption by other processes.
 */
const LONG_TICK_MS = 5;
/**
 * The loop reads the thread's CPU clock before a tick only if it has been busy for longer than this since the last
 * reading. Reading the clock before every tick would cost 2 % of a busy loop. A long tick's CPU time is therefore
 * overstated by at most this much, which is within the resolution of Linux's clock.
 */
const ACTIVE_MS_MAX = 4;

export class TickLoop {
  /**
   * Durations of the ticks. A tick blocks all other requests, so the longest one is a lower bound on the worst latency.
   */
  readonly times: Durations = new Durations();
  /** CPU time of the long ticks, which excludes preemption by other processes. */
  readonly busyTimes: Durations = new Durations();
  /**
   * Whether tick durations are recorded. Long ticks during startup and shutdown delay no client, so they are excluded.
   */
  isServing = false;
  /** Whether the loop has stopped permanently. */
  isStopped = false;
  private readonly machine: Machine;
  private readonly onFailure: (error: unknown) => void;
  private readonly unref: boolean;
  private isScheduled = false;
  private readonly clock: ThreadClock = new ThreadClock();
  /** The last reading of the CPU clock. `readAtActiveMs` is the loop's active time at that moment. */
  private workedMs = 0;
  private readAtActiveMs = -Infinity;
  private timer: NodeJS.Timeout | null = null;
  private timerDueMs = Infinity;

  /** Creates the loop. With `unref`, the timer for the next deadline does not keep the process alive. */
  constructor(machine: Machine, onFailure: (error: unknown) => void, unref: boolean = false) {
    this.machine = machine;
    this.onFailure = onFailure;
    this.unref = unref;
  }

  /** Schedules a tick, because an event has arrived. */
  readonly wake: () => void = () => {
    if (this.isScheduled || this.isStopped) return;
    this.isScheduled = true;
    setImmediate(this.run);
  };

  stop(): void {
    this.isStopped = true;
    if (this.timer !== null) clearTimeout(this.timer);
    this.clock.close();
  }

  /** Returns statistics of the tick durations, as fields of a log line. */
  summary(): object {
    const { times, busyTimes } = this;
    return {
      count: times.count,
      longestMs: Math.round(times.longestMs),
      meanMicros: Math.round((times.totalMs / times.count) * 1000),
      above20Ms: times.countAbove(20),
      longestBusyMs: Math.round(busyTimes.longestMs),
      busyAbove20Ms: busyTimes.countAbove(20),
    };
  }

  private readonly run = (): void => {
    this.isScheduled = false;
    if (this.isStopped) return;
    const startedAtMs = nowMs();
    if (activeMs(startedAtMs) - this.readAtActiveMs > ACTIVE_MS_MAX) this.readClock(startedAtMs);
    let deadlineMs: number;
    try {
      deadlineMs = this.machine.tick(startedAtMs, wallMs());
    } catch (error) {
      // An exception from a tick means a broken invariant, so stop before wrong state reaches the disk or a client.
      this.stop();
      this.onFailure(error);
      return;
    }
    if (this.isServing && !this.isStopped) this.note(startedAtMs, nowMs());
    if (deadlineMs <= startedAtMs) this.wake();
    else if (deadlineMs < this.timerDueMs) this.setTimer(startedAtMs, deadlineMs);
  };

  private note(startedAtMs: number, endedAtMs: number): void {
    const tickMs = endedAtMs - startedAtMs;
    this.times.add(tickMs);
    if (tickMs <= LONG_TICK_MS) return;
    const workedBeforeMs = this.workedMs;
    this.readClock(endedAtMs);
    this.busyTimes.add(Math.min(tickMs, this.workedMs - workedBeforeMs));
  }

  private readClock(nowMs: number): void {
    this.workedMs = this.clock.readMs();
    this.readAtActiveMs = activeMs(nowMs);
  }

  private setTimer(nowMs: number, deadlineMs: number): void {
    if (this.timer !== null) clearTimeout(this.timer);
    this.timerDueMs = deadlineMs;
    const delayMs = Math.min(Math.ceil(deadlineMs - nowMs), TIMER_MAX_MS);
    this.timer = setTimeout(() => {
      this.timer = null;
      this.timerDueMs = Infinity;
      this.wake();
    }, delayMs);
    if (this.unref) this.timer.unref();
  }
}
