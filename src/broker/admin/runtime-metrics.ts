/** Metrics of the broker's runtime: tick times, the event loop and disk I/O. */
import { type EventLoopUtilization, performance } from 'node:perf_hooks';
import type { MetricsText } from '../../base/text/metrics-text.ts';
import type { ProcessView } from '../../broker/inspect/process-view.ts';
import { writeMemoryMetrics } from './memory-metrics.ts';

const UTILIZATION_WINDOW_MS = 30_000;
/** The unit in which Linux reports I/O in `getrusage`. */
const LINUX_BLOCK_BYTES = 512;
const AT_STARTUP: EventLoopUtilization = { active: 0, idle: 0, utilization: 0 };
/** Two earlier readings of the event loop's utilization, by broker. */
const utilizationMarks: WeakMap<
  ProcessView,
  Record<'older' | 'newer', EventLoopUtilization>
> = new WeakMap();

export function writeRuntimeMetrics(text: MetricsText, view: ProcessView): void {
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
  const pool = 'Memory pooled for receiving requests.';
  text.gauge('odradek_receive_pool_bytes', pool, view.receivePoolBytes);
  const zeroCopy = 'Bytes of record batches sent with sendfile, without a copy.';
  text.counter(
    'odradek_sendfile_bytes_total',
    zeroCopy,
    view.broker?.connections.sendfile?.sentBytes ?? 0,
  );
  writeMemoryMetrics(text, view);
  writeKafkaEquivalents(text, view);
}

/** Writes the metrics that dashboards for Apache Kafka expect of its threads and its process. */
function writeKafkaEquivalents(text: MetricsText, view: ProcessView): void {
  const idleFraction = 1 - recentUtilization(view);
  const help = 'The idle fraction of the event loop in about the last minute, from 0 to 1.';
  text.gauge('kafka_network_socketserver_networkprocessoravgidle_percent', help, idleFraction);
  text.gauge(
    'kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent',
    help,
    idleFraction,
  );
  const { fsRead, fsWrite } = process.resourceUsage();
  const isLinux = process.platform === 'linux';
  for (const [verb, blocks] of [
    ['read', fsRead],
    ['write', fsWrite],
  ] as const) {
    const name = `kafka_server_kafkaserver_linux_disk_${verb}_bytes`;
    text.beginGauge(
      name,
      `Bytes of disk ${verb}s by the process since startup. Only Linux reports them.`,
    );
    if (isLinux) text.sample(name, blocks * LINUX_BLOCK_BYTES);
  }
}

/** Returns the event loop's utilization since a scrape that is at least `UTILIZATION_WINDOW_MS` old, or since startup. */
function recentUtilization(view: ProcessView): number {
  const now = performance.eventLoopUtilization();
  const marks = utilizationMarks.get(view) ?? { older: AT_STARTUP, newer: AT_STARTUP };
  const { active, idle } = performance.eventLoopUtilization(now, marks.newer);
  const next = active + idle < UTILIZATION_WINDOW_MS ? marks : { older: marks.newer, newer: now };
  utilizationMarks.set(view, next);
  return performance.eventLoopUtilization(now, next.older).utilization || 0;
}
