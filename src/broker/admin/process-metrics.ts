/** Metrics of the process: CPU, memory, tick times and event loop delay. */
import { performance } from 'node:perf_hooks';
import type { MetricsText } from '../../base/text/metrics-text.ts';
import type { ProcessView } from '../../broker/inspect/process-view.ts';

export function writeProcessMetrics(text: MetricsText, view: ProcessView): void {
  const { tickTimes, busyTickTimes, loopDelays } = view;
  const ticks = 'Duration of ticks. A tick blocks all other requests while it runs.';
  text.histogram('odradek_tick_seconds', ticks, tickTimes);
  const longest = 'The longest tick since the broker began serving clients.';
  text.gauge('odradek_tick_longest_seconds', longest, tickTimes.longestMs / 1000);
  const busiest = 'The longest tick in CPU time, which excludes time spent waiting for a CPU core.';
  text.gauge('odradek_tick_longest_busy_seconds', busiest, busyTickTimes.longestMs / 1000);
  const delays = 'Event loop delay, measured as the lateness of a timer.';
  text.histogram('odradek_event_loop_delay_seconds', delays, loopDelays);
  const longestDelay = 'The longest event loop delay since startup.';
  text.gauge('odradek_event_loop_delay_longest_seconds', longestDelay, loopDelays.longestMs / 1000);
  const { active, idle } = performance.eventLoopUtilization();
  const busy = 'Time that the event loop was busy.';
  text.counter('odradek_event_loop_active_seconds_total', busy, active / 1000);
  const waited = 'Time that the event loop was idle.';
  text.counter('odradek_event_loop_idle_seconds_total', waited, idle / 1000);
  writeMemory(text, view);
}

function writeMemory(text: MetricsText, { receivePoolBytes }: ProcessView): void {
  const { user, system } = process.cpuUsage();
  const cpu = 'User and system CPU time of all threads.';
  text.counter('process_cpu_seconds_total', cpu, (user + system) / 1e6);
  const startSeconds = Math.round(performance.timeOrigin) / 1000;
  text.gauge(
    'process_start_time_seconds',
    'Start time of the process, in seconds since the Unix epoch.',
    startSeconds,
  );
  const { rss, heapTotal, heapUsed, external, arrayBuffers } = process.memoryUsage();
  text.gauge('process_resident_memory_bytes', 'Resident memory.', rss);
  text.gauge('nodejs_heap_size_total_bytes', "Size of V8's heap.", heapTotal);
  text.gauge('nodejs_heap_size_used_bytes', "Used size of V8's heap.", heapUsed);
  text.gauge(
    'nodejs_external_memory_bytes',
    'Off-heap memory that is bound to JavaScript objects.',
    external,
  );
  text.gauge(
    'nodejs_array_buffers_bytes',
    'The part of the external memory that ArrayBuffers use.',
    arrayBuffers,
  );
  const pool = 'Memory pooled for receiving requests.';
  text.gauge('odradek_receive_pool_bytes', pool, receivePoolBytes);
  text.beginGauge('nodejs_version_info', 'The version of Node.js.');
  text.sample('nodejs_version_info', 1, { version: process.version });
}
