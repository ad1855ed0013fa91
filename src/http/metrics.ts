/** What every `/metrics` route shares: the choice of the format, and the metrics of the process and of HTTP requests. */
import { readdir } from 'node:fs/promises';
import { performance } from 'node:perf_hooks';
import type { FastifyInstance, FastifyReply } from 'fastify';
import { Durations } from '../base/durations.ts';
import { type Labels, type MetricsFormat, MetricsText } from '../base/text/metrics-text.ts';
import { COMMIT, VERSION } from '../base/version.ts';
import type { Request, Url } from './fastify.ts';

const CONTENT_TYPES: { readonly [format in MetricsFormat]: string } = {
  prometheus: 'text/plain; version=0.0.4; charset=utf-8',
  openmetrics: 'application/openmetrics-text; version=1.0.0; charset=utf-8',
};
/** A service's request may wait for a quorum or for records, so its buckets reach further than those of ticks. */
const REQUEST_BOUNDS_MS: readonly number[] = [
  1,
  2.5,
  5,
  10,
  25,
  50,
  100,
  250,
  500,
  1000,
  2500,
  10_000,
  Infinity,
];

/** Sets the content type that the request's Accept header prefers, and returns a writer of that format. */
export function beginMetricsReply(reply: Pick<FastifyReply, 'type' | 'request'>): MetricsText {
  const format = formatFor(reply.request.headers.accept ?? '');
  reply.type(CONTENT_TYPES[format]);
  return new MetricsText(format);
}

function formatFor(accept: string): MetricsFormat {
  let openMetrics = 0;
  let plain = 0;
  for (const range of accept.split(',')) {
    const [type, ...parameters] = range.split(';').map((part) => part.trim().toLowerCase());
    const quality = parameters.find((part) => part.startsWith('q='));
    const weight = quality === undefined ? 1 : Number(quality.slice(2)) || 0;
    if (type === 'application/openmetrics-text') openMetrics = Math.max(openMetrics, weight);
    if (type === 'text/plain') plain = Math.max(plain, weight);
  }
  return openMetrics > 0 && openMetrics >= plain ? 'openmetrics' : 'prometheus';
}

/**
 * Counts a service's requests, and adds `GET /metrics` with them and with the metrics that `writeOwn` writes. Requests
 * are labelled with their route's pattern, so callers cannot increase the number of series.
 */
export function serveMetrics(
  app: FastifyInstance,
  service: string,
  writeOwn: (text: MetricsText, request: Request) => void | Promise<void>,
): void {
  const counts = new Map<string, { readonly labels: Labels; count: number }>();
  const durations = new Durations(REQUEST_BOUNDS_MS);
  app.addHook('onResponse', ({ method, routeOptions: { url: route } }, reply, done) => {
    const { statusCode: status, elapsedTime } = reply;
    const labels = { service, method: route ? method : '', route: route ?? '', status };
    const key = `${labels.method} ${labels.route} ${status}`;
    const counted = counts.get(key) ?? { labels, count: 0 };
    counted.count++;
    counts.set(key, counted);
    durations.add(elapsedTime);
    done();
  });
  app.get<Url>('/metrics', async (request, reply) => {
    const text = beginMetricsReply(reply);
    await writeOwn(text, request);
    const requests = 'odradek_http_requests_total';
    text.beginCounter(
      requests,
      'HTTP requests. A request that matches no route has an empty method and route.',
    );
    for (const { labels, count } of counts.values()) text.sample(requests, count, labels);
    text.histogram('odradek_http_request_seconds', 'Duration of HTTP requests.', durations, {
      service,
    });
    await writeProcessMetrics(text);
    text.end();
    return text.take();
  });
}

/** Writes the metrics of this process under the names of Prometheus's client libraries. */
export async function writeProcessMetrics(text: MetricsText): Promise<void> {
  const { user, system } = process.cpuUsage();
  const cpu = 'User and system CPU time of all threads.';
  text.counter('process_cpu_seconds_total', cpu, (user + system) / 1e6);
  const start = 'Start time of the process, in seconds since the Unix epoch.';
  text.gauge('process_start_time_seconds', start, Math.round(performance.timeOrigin) / 1000);
  const { rss, heapTotal, heapUsed, external, arrayBuffers } = process.memoryUsage();
  text.gauge('process_resident_memory_bytes', 'Resident memory.', rss);
  text.gauge('nodejs_heap_size_total_bytes', "Size of V8's heap.", heapTotal);
  text.gauge('nodejs_heap_size_used_bytes', "Used size of V8's heap.", heapUsed);
  const offHeap = 'Off-heap memory that is bound to JavaScript objects.';
  text.gauge('nodejs_external_memory_bytes', offHeap, external);
  const buffers = 'The part of the external memory that ArrayBuffers use.';
  text.gauge('nodejs_array_buffers_bytes', buffers, arrayBuffers);
  const build = 'The version of Odradek, and the Git commit of its build if that is known.';
  text.beginGauge('odradek_build_info', build);
  text.sample('odradek_build_info', 1, { version: VERSION, commit: COMMIT ?? '' });
  text.beginGauge('nodejs_version_info', 'The version of Node.js.');
  text.sample('nodejs_version_info', 1, { version: process.version });
  text.beginGauge('process_open_fds', 'Open file descriptors. Only Linux reports them.');
  const descriptors = await readdir('/proc/self/fd').catch(() => null);
  // The list includes the descriptor with which it was read.
  if (descriptors !== null) text.sample('process_open_fds', descriptors.length - 1);
}
