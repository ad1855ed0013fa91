/** Metrics of the memory budget, and of the data of a broker with `odradek.memory`. */
import type { MetricsText } from '../../base/text/metrics-text.ts';
import type { ProcessView } from '../inspect/process-view.ts';

export function writeMemoryMetrics(text: MetricsText, { broker }: ProcessView): void {
  const { usage } = broker?.transport.memory ?? {};
  const requests = 'Memory reserved for large requests that are being received or queued.';
  text.gauge('odradek_request_memory_bytes', requests, usage?.requestBytes ?? 0);
  const requestsMax = 'The memory for large requests above which clients wait.';
  text.gauge('odradek_request_memory_limit_bytes', requestsMax, usage?.requestBytesMax ?? 0);
  const waiting = 'Connections that are not read until their request gets memory.';
  text.gauge('odradek_request_memory_waiting', waiting, usage?.waitingCount ?? 0);
  const responses = 'Memory that unsent responses reference.';
  text.gauge('odradek_response_memory_bytes', responses, usage?.responseBytes ?? 0);
  const responsesMax = 'The memory of unsent responses above which fetches wait.';
  text.gauge('odradek_response_memory_limit_bytes', responsesMax, usage?.responseBytesMax ?? 0);
  const evicted = 'Stalled connections that were closed because other clients needed their memory.';
  text.counter('odradek_memory_evictions_total', evicted, usage?.evictedCount ?? 0);
  const { space } = broker?.disk ?? {};
  const data = 'The size of all data with `--memory`, and otherwise 0.';
  text.gauge('odradek_memory_data_bytes', data, space?.usedBytes ?? 0);
  const dataMax = 'The value of `odradek.memory.bytes` in effect with `--memory`, and otherwise 0.';
  text.gauge('odradek_memory_data_limit_bytes', dataMax, space?.limitBytes ?? 0);
}
