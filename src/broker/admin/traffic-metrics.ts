/** Metrics of connections, requests and throughput. */
import type { MetricsText } from '../../base/text/metrics-text.ts';
import type { Parts } from '../../broker/parts.ts';
import type { Traffic } from '../node/broker-counters.ts';
import type { DetailedMetric, Sample } from './detailed-metrics.ts';

export function writeTrafficMetrics(text: MetricsText, broker: Parts, nowMs: number): void {
  writeConnections(text, broker);
  writeRequests(text, broker);
  writeLatencies(text, broker, nowMs);
  writeReplication(text, broker);
  writeSoundness(text, broker);
  writeWaiting(text, broker);
  writeFetchSessions(text, broker);
}

const SOCKETS = 'kafka_server_socket_server_metrics';

function writeConnections(text: MetricsText, { config, connections }: Parts): void {
  const counts = new Map(config.listeners.map(({ name }) => [name, 0]));
  for (const { requester } of connections.values()) {
    counts.set(requester.listenerName, (counts.get(requester.listenerName) ?? 0) + 1);
  }
  const count = `${SOCKETS}_connection_count`;
  text.beginGauge(count, 'Open connections.');
  for (const [listener, value] of counts) text.sample(count, value, { listener });
  const { openedCount, expiredCount, receivedBytes, sentBytes } = connections;
  const opened = `${SOCKETS}_connection_creation_total`;
  text.counter(opened, 'Connections that were accepted.', openedCount);
  const expired = `${SOCKETS}_expired_connections_killed_count`;
  text.gauge(expired, 'Connections closed after connections.max.idle.ms.', expiredCount);
  const incoming = `${SOCKETS}_incoming_byte_total`;
  text.counter(incoming, 'Bytes of requests received.', receivedBytes);
  const outgoing = `${SOCKETS}_outgoing_byte_total`;
  text.counter(outgoing, 'Bytes of responses sent.', sentBytes);
}

function writeRequests(text: MetricsText, { counters }: Parts): void {
  const requests = 'kafka_network_requestmetrics_requests_total';
  text.beginCounter(requests, 'Requests received.');
  for (const { api, count } of counters.requestsByApi()) {
    text.sample(requests, count, { request: api });
  }
  const errors = 'kafka_network_requestmetrics_errors_total';
  text.beginCounter(
    errors,
    'Error codes in responses. Each partition or other item with an error code counts once.',
  );
  for (const { api, error, count } of counters.errorsByApi()) {
    text.sample(errors, count, { request: api, error });
  }
}

const QUANTILES: readonly string[] = ['0.50', '0.75', '0.95', '0.98', '0.99', '0.999'];

function writeLatencies(text: MetricsText, { counters }: Parts, nowMs: number): void {
  const all = counters.latenciesByRequest();
  const time = 'kafka_network_requestmetrics_totaltimems';
  text.beginGauge(
    time,
    'Milliseconds from taking a request to queueing its response, over the last one to two minutes.',
  );
  for (const { request, latencies } of all) {
    for (const quantile of QUANTILES) {
      text.sample(time, latencies.percentileMs(Number(quantile), nowMs), { request, quantile });
    }
  }
  text.beginGauge(`${time}_count`, 'Requests that were completed since startup.');
  for (const { request, latencies } of all)
    text.sample(`${time}_count`, latencies.count, { request });
}

const TOPICS = 'kafka_server_brokertopicmetrics';

/** Returns the metrics of tiered storage, if the broker has it. */
export function tierMetrics({ tier }: Parts, withTopics: boolean): DetailedMetric[] {
  return (tier?.metrics() ?? []).map(({ name, help, total, byTopic }) => {
    const ofTopics = withTopics
      ? [...byTopic].map(([topic, value]): Sample => [value, { topic }])
      : [];
    return { name: `${TOPICS}_${name}`, help, samples: [[total, {}], ...ofTopics] };
  });
}

const TOPIC_COUNTERS: readonly (readonly [name: string, help: string, field: keyof Traffic])[] = [
  ['messagesin', 'Records produced by clients.', 'producedRecords'],
  ['bytesin', 'Bytes of record batches produced by clients.', 'producedBytes'],
  ['bytesout', 'Bytes of record batches sent to consumers.', 'fetchedBytes'],
  ['totalproducerequests', 'Partitions in Produce requests.', 'producedPartitions'],
  [
    'failedproducerequests',
    'Partitions in Produce requests that were rejected.',
    'refusedPartitions',
  ],
  ['totalfetchrequests', 'Partitions in Fetch requests.', 'fetchedPartitions'],
  [
    'failedfetchrequests',
    'Partitions in Fetch requests that returned an error.',
    'unreadablePartitions',
  ],
];

/** Returns the broker's totals and, `withTopics`, a sample for each topic that has had a request on this broker. */
export function topicMetrics(
  { counters, partitions }: Parts,
  withTopics: boolean,
): DetailedMetric[] {
  function* samplesOf(field: keyof Traffic): Generator<Sample> {
    yield [counters[field], {}];
    if (!withTopics) return;
    for (const topic of partitions.topicNames()) {
      const traffic = partitions.find(topic, 0)?.traffic;
      if (traffic !== undefined && hasTraffic(traffic)) yield [traffic[field], { topic }];
    }
  }
  return TOPIC_COUNTERS.map(([name, help, field]) => ({
    name: `${TOPICS}_${name}_total`,
    help,
    samples: samplesOf(field),
  }));
}

function hasTraffic({ producedPartitions, fetchedPartitions, fetchedBytes }: Traffic): boolean {
  return producedPartitions + fetchedPartitions + fetchedBytes > 0;
}

function writeReplication(text: MetricsText, { counters, follower }: Parts): void {
  const { replicatedInBytes, replicatedOutBytes } = counters;
  text.counter(
    `${TOPICS}_replicationbytesin_total`,
    'Bytes received as a follower.',
    replicatedInBytes,
  );
  text.counter(
    `${TOPICS}_replicationbytesout_total`,
    'Bytes sent to followers.',
    replicatedOutBytes,
  );
  const { committedCount, setAside } = follower.truncations;
  text.counter(
    'odradek_committed_truncations_total',
    'Truncations that removed committed records from a follower.',
    committedCount,
  );
  text.gauge(
    'odradek_set_aside_bytes',
    'Size of the truncated records that are set aside.',
    setAside.sizeBytes,
  );
}

function writeSoundness(text: MetricsText, { logs, repairs }: Parts): void {
  const { ratio, passCount, readBytes } = logs.soundness.scrubber.progress;
  text.counter('odradek_scrub_bytes_total', 'Bytes that the scrubber has read.', readBytes);
  text.counter('odradek_scrub_passes_total', 'Completed passes of the scrubber.', passCount);
  text.gauge(
    'odradek_scrub_progress_ratio',
    "The part of the scrubber's running pass that is done; 0 between passes.",
    ratio ?? 0,
  );
  text.gauge(
    'odradek_damaged_ranges',
    'Damaged ranges of segments that are not repaired yet.',
    repairs.damagedRangeCount,
  );
  text.counter(
    'odradek_repaired_ranges_total',
    'Damaged ranges of segments that were repaired.',
    repairs.repairedRangeCount,
  );
  text.counter(
    'odradek_rebuilt_files_total',
    'Damaged indexes, producer snapshots and control files that were rebuilt.',
    logs.store.rebuiltFileCount,
  );
}

function writeWaiting(text: MetricsText, broker: Parts): void {
  const { waiting, deletions, groups, connections } = broker;
  const size = 'kafka_server_delayedoperationpurgatory_purgatorysize';
  text.beginGauge(size, 'Delayed requests in the purgatory.');
  text.sample(size, waiting.produceCount, { delayedOperation: 'Produce' });
  text.sample(size, waiting.fetchCount, { delayedOperation: 'Fetch' });
  text.sample(size, deletions.count, { delayedOperation: 'DeleteRecords' });
  const ofGroups =
    'Group coordinator requests that are waiting for other members or for a log write.';
  text.gauge('odradek_group_requests_waiting', ofGroups, groups.openTickets);
  const rounds = 'The highest number of write-and-respond rounds that a single tick needed.';
  text.gauge('odradek_settle_rounds_max', rounds, broker.counters.settleRoundsMax);
  const open = 'Requests that have been received and have no response yet.';
  text.gauge('odradek_requests_open', open, connections.openCount);
}

const SESSIONS = 'kafka_server_fetchsessioncache';

function writeFetchSessions(text: MetricsText, { fetchSessions }: Parts): void {
  const { size, partitionCount, evictedCount } = fetchSessions;
  text.gauge(
    `${SESSIONS}_numincrementalfetchsessions`,
    'Consumers and followers whose partitions the broker remembers between Fetch requests.',
    size,
  );
  const partitions = `${SESSIONS}_numincrementalfetchpartitionscached`;
  text.gauge(partitions, 'Partitions of all fetch sessions.', partitionCount);
  const evictions = `${SESSIONS}_incrementalfetchsessionevictions_total`;
  text.counter(evictions, 'Fetch sessions evicted from the cache.', evictedCount);
}
