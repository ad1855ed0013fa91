/** Metrics of connections, requests and throughput. */
import type { MetricsText } from '../../base/text/metrics-text.ts';
import type { Parts } from '../../broker/parts.ts';

export function writeTrafficMetrics(text: MetricsText, broker: Parts): void {
  writeConnections(text, broker);
  writeRequests(text, broker);
  writeTopics(text, broker);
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

const TOPICS = 'kafka_server_brokertopicmetrics';

function writeTopics(text: MetricsText, { counters }: Parts): void {
  const all: readonly (readonly [name: string, help: string, value: number])[] = [
    ['messagesin', 'Records produced by clients.', counters.producedRecords],
    ['bytesin', 'Bytes of record batches produced by clients.', counters.producedBytes],
    ['bytesout', 'Bytes of record batches sent to consumers.', counters.fetchedBytes],
    ['replicationbytesin', 'Bytes received as a follower.', counters.replicatedInBytes],
    ['replicationbytesout', 'Bytes sent to followers.', counters.replicatedOutBytes],
    ['totalproducerequests', 'Partitions in Produce requests.', counters.producedPartitions],
    [
      'failedproducerequests',
      'Partitions in Produce requests that were rejected.',
      counters.refusedPartitions,
    ],
    ['totalfetchrequests', 'Partitions in Fetch requests.', counters.fetchedPartitions],
    [
      'failedfetchrequests',
      'Partitions in Fetch requests that returned an error.',
      counters.unreadablePartitions,
    ],
  ];
  for (const [name, help, value] of all) text.counter(`${TOPICS}_${name}_total`, help, value);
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
  text.gauge(`${SESSIONS}_numincrementalfetchsessions`, 'Fetch sessions.', size);
  const partitions = `${SESSIONS}_numincrementalfetchpartitionscached`;
  text.gauge(partitions, 'Partitions of all fetch sessions.', partitionCount);
  const evictions = `${SESSIONS}_incrementalfetchsessionevictions_total`;
  text.counter(evictions, 'Fetch sessions evicted from the cache.', evictedCount);
}
