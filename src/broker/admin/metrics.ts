/**
 * `GET /metrics`. A metric that Apache Kafka also has keeps its meaning, and the name that the JMX exporter's example
 * configuration (kafka-kraft-3_0_0.yml) gives it. All others begin with `odradek_`, `process_` or `nodejs_`.
 *
 * Samples for each topic, partition or group must be requested: their number grows with the cluster, and the per-topic
 * samples share their names with the totals, which a query without a `topic` filter would count twice.
 */
import { Readable } from 'node:stream';
import type { MetricsText } from '../../base/text/metrics-text.ts';
import type { ProcessView } from '../../broker/inspect/process-view.ts';
import { parseCredentials } from '../../http/basic-authentication.ts';
import type { Reply, Request } from '../../http/fastify.ts';
import { beginMetricsReply, writeProcessMetrics } from '../../http/metrics.ts';
import { booleanParam } from '../../http/query.ts';
import { writeClientMetrics } from './client-metrics.ts';
import { writeClusterMetrics } from './cluster-metrics.ts';
import { writeCoordinatorMetrics } from './coordinator-metrics.ts';
import { detailedSlices } from './detailed-metrics.ts';
import { readLagMetrics, type TopicFilter } from './lag-metrics.ts';
import type { OtherBrokers } from './other-brokers.ts';
import { partitionMetrics, writePartitionTotals } from './partition-metrics.ts';
import { writeRuntimeMetrics } from './runtime-metrics.ts';
import { tierMetrics, topicMetrics, writeTrafficMetrics } from './traffic-metrics.ts';

export type MetricsDetail = {
  readonly topics: boolean;
  readonly partitions: boolean;
  readonly lag: boolean;
};

export function metricsReply(
  view: ProcessView,
  others: OtherBrokers,
  request: Request,
  reply: Reply,
): Reply {
  const isAsked = (name: keyof MetricsDetail): boolean => booleanParam(name, request.query[name]);
  const detail = {
    topics: isAsked('topics'),
    partitions: isAsked('partitions'),
    lag: isAsked('lag'),
  };
  const login = parseCredentials(request.headers.authorization);
  const describable: TopicFilter = (topics) => others.describableTopics(login, topics);
  return reply.send(
    Readable.from(metricsSlices(view, beginMetricsReply(reply), detail, describable)),
  );
}

export async function* metricsSlices(
  view: ProcessView,
  text: MetricsText,
  detail: MetricsDetail,
  describable: TopicFilter,
): AsyncGenerator<string> {
  await writeProcessMetrics(text);
  writeRuntimeMetrics(text, view);
  const { broker } = view;
  if (broker !== null) {
    // Several of these pass over all partitions or offsets, so each has a turn of the event loop to itself.
    for (const write of [
      () => writeTrafficMetrics(text, broker, view.nowMs()),
      () => writeClusterMetrics(text, broker, view),
      () => writeCoordinatorMetrics(text, broker),
      () => writePartitionTotals(text, broker),
      () => writeClientMetrics(text, broker),
    ]) {
      await view.nextTurn();
      write();
    }
    yield text.take();
    await view.nextTurn();
    yield* detailedSlices(view, text, [
      ...topicMetrics(broker, detail.topics),
      ...tierMetrics(broker, detail.topics),
      ...(detail.partitions ? partitionMetrics(broker) : []),
      ...(detail.lag ? await readLagMetrics(view, broker, describable) : []),
    ]);
  }
  text.end();
  yield text.take();
}
