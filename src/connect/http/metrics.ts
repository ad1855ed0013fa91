/**
 * The metrics of a worker. Those that Apache Kafka also has use the JMX exporter's names. A worker reports only its own
 * tasks, so that the scrapes of all workers together count each task once.
 */
import type { MetricsText } from '../../base/text/metrics-text.ts';
import { parseTaskId } from '../core/task-id.ts';
import type { Herder } from '../worker/herder/herder.ts';
import type { TaskMetrics } from '../worker/tasks/task-runtime.ts';

const WORKER = 'kafka_connect_worker';
const TASK_COUNTERS: readonly (readonly [name: string, help: string, field: keyof TaskMetrics])[] =
  [
    [
      'odradek_connect_task_records_total',
      'Records that a source task has polled, or that a sink task has accepted.',
      'records',
    ],
    [
      'odradek_connect_task_skipped_records_total',
      'Records that a task skipped, including those in the dead letter queue.',
      'skippedRecords',
    ],
  ];

export function writeConnectMetrics(text: MetricsText, herder: Herder): void {
  const { core } = herder;
  const statesByConnector = new Map<string, string[]>();
  for (const id of core.membership?.tasks ?? []) {
    const { connector } = parseTaskId(id);
    const states = statesByConnector.get(connector) ?? [];
    states.push(core.statusOf('task', id)?.state ?? 'UNASSIGNED');
    statesByConnector.set(connector, states);
  }
  text.gauge(
    `${WORKER}_task_count`,
    'Tasks that are assigned to this worker.',
    core.membership?.tasks.size ?? 0,
  );
  for (const state of ['running', 'paused', 'failed', 'unassigned']) {
    const name = `${WORKER}_connector_${state}_task_count`;
    text.beginGauge(name, `The connector's tasks on this worker that are ${state}.`);
    for (const [connector, states] of statesByConnector) {
      text.sample(name, states.filter((it) => it === state.toUpperCase()).length, { connector });
    }
  }
  const status = 'kafka_connect_connector_status';
  text.beginGauge(
    status,
    'Has a sample with the status of each connector. Only the leader reports it.',
  );
  for (const connector of core.membership?.isLeader ? core.config.connectors.keys() : []) {
    const state = core.statusOf('connector', connector)?.state ?? 'UNASSIGNED';
    text.sample(status, 1, { connector, status: state.toLowerCase() });
  }
  const tasks = herder.taskMetrics();
  for (const [name, help, field] of TASK_COUNTERS) {
    text.beginCounter(name, help);
    for (const [id, metrics] of tasks) text.sample(name, metrics[field], parseTaskId(id));
  }
}
