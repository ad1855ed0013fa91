/** Runs the calls of a task's async steps, with their timeouts and retries. */

import { backoffMs } from '../../base/backoff.ts';
import { clearTimeout, setTimeout } from '../../platform/real-time.ts';
import { TIMER_MAX_MS } from '../../platform/timers.ts';
import type { AsyncCallContext } from '../api/options.ts';
import { copyValue } from '../core/message.ts';
import type { AsyncStep } from '../core/plan/graph.ts';
import type { AsyncCall, CallOutcome } from '../core/task/async-stages.ts';
import type { Task } from '../core/task/task.ts';

const BACKOFF_MAX_MS = 10_000;

function retryDelayMs({ backoffMs: initialMs }: AsyncStep, attempt: number): number {
  return backoffMs({ initialMs, maxMs: Math.max(initialMs, BACKOFF_MAX_MS) }, attempt);
}

/** Returns how long one call can take with all its attempts. */
export function longestCallMs(step: AsyncStep): number {
  let totalMs = step.timeoutMs;
  for (let attempt = 1; attempt <= step.retries; attempt++) {
    totalMs += retryDelayMs(step, attempt) + step.timeoutMs;
  }
  return totalMs;
}

export class AsyncCalls {
  private readonly task: Task;
  private readonly onSettled: () => void;
  /** One cancel function for each attempt or backoff that is in progress. */
  private readonly cancellations: Set<() => void> = new Set();

  constructor(task: Task, onSettled: () => void) {
    this.task = task;
    this.onSettled = onSettled;
  }

  get runningCount(): number {
    return this.cancellations.size;
  }

  /** Starts the async calls that the task has queued. */
  startNew(): void {
    if (this.task.calls.length === 0) return;
    for (const call of this.task.calls.splice(0)) this.attempt(call, 1);
  }

  /** Aborts all calls. Their results are ignored. */
  abort(): void {
    const cancellations = [...this.cancellations];
    this.cancellations.clear();
    for (const cancel of cancellations) cancel();
  }

  private attempt(call: AsyncCall, attempt: number): void {
    const { step, message } = call;
    const controller = new AbortController();
    const cancel = (): void => {
      clearTimeout(timer);
      controller.abort(new Error('the task was closed'));
    };
    const end = (outcome: CallOutcome): void => {
      if (!this.cancellations.delete(cancel)) return;
      clearTimeout(timer);
      if ('error' in outcome && attempt <= step.retries) this.retry(call, attempt);
      else this.settle(call, outcome);
    };
    const expire = (): void => {
      const error = new Error(`the call timed out after ${step.timeoutMs} ms`);
      end({ error });
      controller.abort(error);
    };
    const timer = setTimeout(expire, Math.min(step.timeoutMs, TIMER_MAX_MS));
    this.cancellations.add(cancel);
    const { key, timestamp, headers } = message;
    const context: AsyncCallContext = { signal: controller.signal, attempt, timestamp, headers };
    // Pass a copy if a retry may follow, because a failing callback may modify its argument.
    const value = attempt <= step.retries ? copyValue(message.value) : message.value;
    new Promise((resolve) => resolve(step.callback(value, key, context as never))).then(
      (result) => end({ value: result }),
      (error: unknown) => end({ error }),
    );
  }

  private retry(call: AsyncCall, failedAttempt: number): void {
    const cancel = (): void => clearTimeout(timer);
    const resume = (): void => {
      this.cancellations.delete(cancel);
      this.attempt(call, failedAttempt + 1);
    };
    const timer = setTimeout(
      resume,
      Math.min(retryDelayMs(call.step, failedAttempt), TIMER_MAX_MS),
    );
    this.cancellations.add(cancel);
  }

  private settle(call: AsyncCall, outcome: CallOutcome): void {
    this.task.settle(call, outcome);
    this.startNew();
    this.onSettled();
  }
}
