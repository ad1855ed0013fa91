/**
 * Tells a parent process which activity, such as a connector, is running in its child, so that the parent can attribute a
 * crash of any kind. An activity comprises every callback that its code has caused. At each change, the child writes the
 * activity's name and the memory in use to a pipe, before the code runs. That costs system calls, so a child traces only
 * after a crash.
 */
import { createHook, executionAsyncResource } from 'node:async_hooks';
import { writeSync } from 'node:fs';
import { getHeapStatistics } from 'node:v8';
import { resourceLimits } from 'node:worker_threads';
import { tryParseJson } from '../../base/json/try-parse.ts';
import { setImmediate, setTimeout } from '../real-time.ts';

export const ACTIVITY_FD = 4;

/** An activity, with the memory that was in use when it last began to run. */
export type ActivityStart = {
  readonly name: string;
  /** The used part of the heap's limit, from 0 to 1. */
  readonly heapShare: number;
  readonly residentBytes: number;
};

const ACTIVITY: unique symbol = Symbol('activity');
type Resource = { [ACTIVITY]?: string | null };

let isTracing = false;
let current: string | null = null;
let isResetScheduled = false;

/** Runs `work` as an activity. Without tracing, it only calls `work`. */
export function runAsActivity<Result>(name: string, work: () => Result): Result {
  if (!isTracing) return work();
  const outer = current;
  enter(name);
  try {
    return work();
  } finally {
    enter(outer);
  }
}

/** Traces the activities that start from now on. */
export function traceActivities(durationMs: number): void {
  const hook = createHook({
    init(_id, _type, _trigger, resource: Resource) {
      resource[ACTIVITY] = current;
    },
    before: () => enter((executionAsyncResource() as Resource)[ACTIVITY] ?? null),
  }).enable();
  isTracing = true;
  setTimeout(() => {
    hook.disable();
    enter(null);
    isTracing = false;
  }, durationMs).unref();
}

function enter(name: string | null): void {
  if (name === current) return;
  if (name !== null && !isResetScheduled) {
    // A callback without an activity follows, so that a process that is killed while it is idle names none.
    current = null;
    isResetScheduled = true;
    setImmediate(() => {
      isResetScheduled = false;
    });
  }
  current = name;
  try {
    writeSync(ACTIVITY_FD, `${JSON.stringify(name === null ? null : startOf(name))}\n`);
  } catch {
    // The parent has gone, or is not reading. A crash is then not attributed.
  }
}

function startOf(name: string): ActivityStart {
  const { used_heap_size: usedBytes, heap_size_limit: totalBytes } = getHeapStatistics();
  // V8's total includes the young generation, which cannot keep objects.
  const limitBytes = totalBytes - (resourceLimits.maxYoungGenerationSizeMb ?? 0) * 2 ** 20;
  return { name, heapShare: usedBytes / limitBytes, residentBytes: process.memoryUsage.rss() };
}

/** The parent's side of the pipe. */
export class ActivityReader {
  /** The last complete line, and the beginning of the next one. */
  private tail: Buffer = Buffer.alloc(0);

  /** The activity that is running, or that was running when the child ended. */
  get last(): ActivityStart | null {
    return tryParseJson(this.tail.toString().split('\n')[0]!) as ActivityStart | null;
  }

  read(chunk: Buffer): void {
    const bytes = Buffer.concat([this.tail, chunk]);
    const end = bytes.lastIndexOf('\n');
    this.tail = bytes.subarray(end < 1 ? 0 : bytes.lastIndexOf('\n', end - 1) + 1);
  }
}
