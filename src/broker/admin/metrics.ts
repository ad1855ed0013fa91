/**
 * `GET /metrics`. A metric that Apache Kafka also has keeps its meaning, and the name that the JMX exporter's example
 * configuration (kafka-kraft-3_0_0.yml) gives it. All others begin with `odradek_`, `process_` or `nodejs_`.
 *
 * Per-partition samples require `?partitions=true`. They are written in slices, so that 20,000 partitions do not delay
 * a tick.
 */
import { Readable } from 'node:stream';
import { type MetricsFormat, MetricsText } from '../../base/text/metrics-text.ts';
import type { ProcessView } from '../../broker/inspect/process-view.ts';
import type { Parts } from '../../broker/parts.ts';
import type { Reply, Request } from '../../http/fastify.ts';
import { booleanParam } from '../../http/query.ts';
import { writeClientMetrics } from './client-metrics.ts';
import { writeClusterMetrics } from './cluster-metrics.ts';
import { writeCoordinatorMetrics } from './coordinator-metrics.ts';
import {
  PARTITION_FAMILIES,
  type PartitionFamily,
  writePartitionTotals,
} from './partition-metrics.ts';
import { writeProcessMetrics } from './process-metrics.ts';
import { writeTrafficMetrics } from './traffic-metrics.ts';

const CONTENT_TYPES: { readonly [format in MetricsFormat]: string } = {
  prometheus: 'text/plain; version=0.0.4; charset=utf-8',
  openmetrics: 'application/openmetrics-text; version=1.0.0; charset=utf-8',
};
const PARTITIONS_PER_SLICE = 500;

export function metricsReply(view: ProcessView, request: Request, reply: Reply): Reply {
  const format = formatFor(request.headers['accept']);
  const withPartitions = booleanParam('partitions', request.query['partitions']);
  reply.type(CONTENT_TYPES[format]);
  return reply.send(Readable.from(slices(view, new MetricsText(format), withPartitions)));
}

async function* slices(
  view: ProcessView,
  text: MetricsText,
  withPartitions: boolean,
): AsyncGenerator<string> {
  writeProcessMetrics(text, view);
  const { broker } = view;
  if (broker !== null) {
    writeTrafficMetrics(text, broker);
    writeClusterMetrics(text, broker, view);
    writeCoordinatorMetrics(text, broker);
    writePartitionTotals(text, broker);
    writeClientMetrics(text, broker);
  }
  yield text.take();
  if (broker !== null && withPartitions) {
    for (const family of PARTITION_FAMILIES) yield* familySlices(view, broker, text, family);
  }
  text.end();
  yield text.take();
}

/**
 * Yields the samples of one per-partition metric in chunks, and lets the event loop run between chunks. Partitions can
 * change in the meantime, so the result is not an atomic snapshot.
 */
async function* familySlices(
  view: ProcessView,
  broker: Parts,
  text: MetricsText,
  { name, help, read }: PartitionFamily,
): AsyncGenerator<string> {
  text.beginGauge(name, help);
  let countInSlice = 0;
  for (const partition of broker.partitions.values()) {
    if (partition.log === null) continue;
    const { topic, partitionIndex } = partition;
    text.sample(name, read(partition, partition.log), { topic, partition: partitionIndex });
    countInSlice++;
    if (countInSlice < PARTITIONS_PER_SLICE) continue;
    countInSlice = 0;
    yield text.take();
    await view.nextTurn();
  }
  yield text.take();
}

/** Returns the format that the Accept header prefers. The default is the Prometheus text format. */
function formatFor(accept: string | string[] | undefined): MetricsFormat {
  let openMetrics = 0;
  let plain = 0;
  for (const range of String(accept ?? '').split(',')) {
    const [type, ...parameters] = range.split(';').map((part) => part.trim().toLowerCase());
    const quality = parameters.find((part) => part.startsWith('q='));
    const weight = quality === undefined ? 1 : Number(quality.slice(2)) || 0;
    if (type === 'application/openmetrics-text') openMetrics = Math.max(openMetrics, weight);
    if (type === 'text/plain') plain = Math.max(plain, weight);
  }
  return openMetrics > 0 && openMetrics >= plain ? 'openmetrics' : 'prometheus';
}
