/**
 * The main thread of a service's child process. It runs the service in a worker thread and only relays messages, so it can
 * end the process when the parent has gone, whatever the service is doing.
 */
import { writeFileSync } from 'node:fs';
import { setInterval } from '../../platform/real-time.ts';
import { waitAtMost } from '../../platform/timers.ts';
import type { FromSupervisor, RunnerFailure, ToWorker } from './messages.ts';
import { type ProcessOptions, startServiceThread } from './service-thread.ts';
import { watchMemory } from './watch-memory.ts';

const PING_INTERVAL_MS = 5000;
/** Counted, not timed, so that a machine that was suspended does not look like a stalled service. */
const MISSED_PINGS_MAX = 12;
const FLUSH_TIMEOUT_MS = 1000;
/** The most text of log lines that waits for a parent that is not reading. */
const UNSENT_LOG_LENGTH_MAX = 16 * 1024 * 1024;

export function superviseService(): void {
  // The operating system closes the channel when the parent ends, also after SIGKILL.
  process.on('disconnect', exitNow);
  if (process.connected === false) exitNow();
  // A terminal or an init system signals the whole process group, but the parent coordinates the shutdown.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGBREAK']) process.on(signal, () => {});
  volunteerForOomKiller();
  process.once('message', supervise);
}

function supervise(options: ProcessOptions): void {
  let missedPings = 0;
  let isEnding = false;
  const relayLog = newLogRelay();
  const end = async (last: FromSupervisor): Promise<void> => {
    if (isEnding) return;
    isEnding = true;
    await waitAtMost(thread.terminate().then(flushOutput), FLUSH_TIMEOUT_MS);
    process.send!(last, exitNow);
  };
  const onFailure = (failure: RunnerFailure): void => void end({ kind: 'failed', failure });
  const thread = startServiceThread(options, {
    onFailure,
    onMessage(message) {
      if (message.kind === 'pong') missedPings = 0;
      else if (message.kind === 'closed') void end(message);
      else if (message.kind === 'log') relayLog(message);
      else process.send!(message, () => {});
    },
  });
  process.on('message', (message: ToWorker) => thread.post(message));
  setInterval(() => {
    if (++missedPings <= MISSED_PINGS_MAX) return thread.post({ kind: 'ping' });
    onFailure({
      cause: `its event loop was blocked for ${(MISSED_PINGS_MAX * PING_INTERVAL_MS) / 1000} s`,
    });
  }, PING_INTERVAL_MS);
  if (options.containerMegabytes !== undefined) watchMemory(options.containerMegabytes, onFailure);
}

/** Returns a function that sends a log line. Like the broker's own log, it drops lines instead of growing without limit. */
function newLogRelay(): (line: FromSupervisor & { kind: 'log' }) => void {
  let unsentLength = 0;
  let droppedCount = 0;
  return (line) => {
    const { length } = line.message;
    if (unsentLength > UNSENT_LOG_LENGTH_MAX) {
      droppedCount++;
      return;
    }
    unsentLength += length;
    process.send!(line, () => {
      unsentLength -= length;
      if (unsentLength > 0 || droppedCount === 0) return;
      const message = `dropped ${droppedCount} log lines, because the broker did not read them in time`;
      process.send!(
        { kind: 'log', level: 'warn', message, fields: undefined } satisfies FromSupervisor,
        () => {},
      );
      droppedCount = 0;
    });
  };
}

function flushOutput(): Promise<unknown> {
  return new Promise((resolve) => process.stdout.write('', resolve));
}

/** `process.exit` would wait for the thread pool, where a write to a named pipe can block for ever. */
function exitNow(): void {
  process.kill(process.pid, 'SIGKILL');
}

/** Makes Linux kill this process, and not the broker, when their memory is exhausted. */
function volunteerForOomKiller(): void {
  if (process.platform !== 'linux') return;
  try {
    writeFileSync('/proc/self/oom_score_adj', '1000');
  } catch {
    // Without the adjustment, Linux kills the largest process.
  }
}
