/** The worker's metrics in Prometheus' text format. */
import { MetricsText } from '../../base/text/metrics-text.ts';
import { parseTaskId } from '../core/task-id.ts';
import type { Response, Worker } from './routes.ts';

const SKIPPED_RECORDS = 'odradek_connect_task_skipped_records_total';

export function getMetrics({ herder }: Worker): Response {
  const text = new MetricsText('prometheus');
  text.beginCounter(
    SKIPPED_RECORDS,
    'Records that a task skipped after an error, including those in the dead letter queue.',
  );
  for (const [id, { skippedRecords }] of herder.taskMetrics())
    text.sample(SKIPPED_RECORDS, skippedRecords, parseTaskId(id));
  return { metricsText: text.take() };
}
