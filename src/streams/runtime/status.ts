/** An instance's status with its explanations, and its metrics. */

import { type Labels, MetricsText } from '../../base/text/metrics-text.ts';
import { topicPartitionKey } from '../../client/partition-offsets.ts';
import { nowMs } from '../../platform/real-time.ts';
import type { InstanceState, InstanceStatus, TaskStatus } from '../api/running-application.ts';
import { isRestored, lagOf, type Replica } from './changelog-reader.ts';
import type { Instance } from './instance.ts';
import type { HostedTask, RunningTask } from './task-set.ts';

/** After this long without a record, a task's status notes that its stream time is not advancing. */
const QUIET_MS = 1000;

const STATES: readonly InstanceState[] = [
  'rebalancing',
  'waiting',
  'restoring',
  'running',
  'paused',
  'recovering',
  'closed',
  'failed',
];

export function statusOf({ health, monitor, tasks: hosted }: Instance): InstanceStatus {
  const tasks = [...hosted.hostedById.values()].map((it) =>
    taskStatus(it, monitor.partitionerWarnings, health.outages.silentPartitions),
  );
  return {
    ...health.current,
    tasks: tasks.sort((a, b) => a.id.localeCompare(b.id, 'en', { numeric: true })),
  };
}

function taskStatus(
  { id, role, replica, running }: HostedTask,
  warnings: ReadonlyMap<string, string>,
  silentPartitions: ReadonlySet<string>,
): TaskStatus {
  const idle = { id, role, streamTime: null, inputs: [] };
  if (replica === null) {
    const note =
      "Looking up offsets. That waits for unavailable leaders, and for the previous owner's open transaction.";
    return { ...idle, state: 'starting', restoreLag: null, notes: [note] };
  }
  if (running === null) {
    const isDone = isRestored(replica);
    const notes = isDone
      ? role === 'active'
        ? ['Waiting for the global tables.']
        : []
      : restoreNotes(replica);
    return {
      ...idle,
      state: isDone && role !== 'active' ? 'running' : 'restoring',
      restoreLag: lagOf(replica),
      notes,
    };
  }
  const { partition, streamTimeMs, queueByTopic } = running.task;
  const inputs = [...queueByTopic].map(([topic, { position: offset, endOffset }]) => {
    const isKnown =
      endOffset < Infinity && !silentPartitions.has(topicPartitionKey({ topic, partition }));
    return { topic, partition, offset, lag: isKnown ? Math.max(0, endOffset - offset) : null };
  });
  const notes = [
    ...runningNotes(running),
    ...inputs.flatMap(({ topic }) => warnings.get(topic) ?? []),
  ];
  return {
    id,
    role,
    state: 'running',
    streamTime: streamTimeMs < 0 ? null : streamTimeMs,
    restoreLag: 0,
    inputs,
    notes,
  };
}

function restoreNotes(replica: Replica): string[] {
  const rate = Math.round(
    (1000 * replica.restoredCount) / Math.max(1, nowMs() - replica.startedAtMs),
  );
  const pending = replica.changelogs.filter((it) => it.nextOffset < it.targetOffset);
  return pending.map(({ topic, partition, nextOffset, targetOffset, stableOffset }) =>
    stableOffset === nextOffset
      ? `Waiting for a transaction that is open at offset ${nextOffset} of ${topic}-${partition}. If its producer ` +
        'has crashed, it ends with the transaction timeout.'
      : `Restoring ${topic}-${partition}: ${targetOffset - nextOffset} offsets remain, at ${rate} records per second.`,
  );
}

function runningNotes({ task, calls, lastRecordAtMs }: RunningTask): string[] {
  const notes: string[] = [];
  if (task.awaitedTopic !== null) {
    notes.push(
      `Waiting for ${task.awaitedTopic}-${task.partition}, to process the inputs in the order of their timestamps.`,
    );
  }
  if (calls.runningCount > 0) notes.push(`${calls.runningCount} async calls are open.`);
  const quietMs = nowMs() - lastRecordAtMs;
  const steps = task.spec.subtopology.nodes
    .filter((node) => node.waitsForStreamTime)
    .map((node) => node.name);
  if (steps.length > 0 && quietMs >= QUIET_MS && task.streamTimeMs >= 0) {
    notes.push(
      `Stream time has stood at ${task.streamTimeMs} for ${Math.round(quietMs / 1000)} s, because partition ` +
        `${task.partition} has had no records. The windows of ${steps.join(', ')} close only when a newer record arrives there.`,
    );
  }
  return notes;
}

type Sample = readonly [labels: Labels, value: number | null];

/** Returns the instance's metrics in Prometheus' text format. A sample whose value is null is omitted. */
export function metricsOf(instance: Instance, application: string): string {
  const { counters, changelogs } = instance;
  const { tasks } = statusOf(instance);
  const text = new MetricsText('prometheus');
  const add = (suffix: string, help: string, samples: number | readonly Sample[]): void => {
    const name = `odradek_streams_${suffix}`;
    if (name.endsWith('_total')) text.beginCounter(name, help);
    else text.beginGauge(name, help);
    for (const [labels, value] of typeof samples === 'number'
      ? [[{}, samples] as const]
      : samples) {
      if (value !== null) text.sample(name, value, { application, ...labels });
    }
  };
  const lags = tasks.flatMap(({ inputs }) =>
    inputs.map(({ topic, partition, lag }): Sample => [{ topic, partition }, lag]),
  );
  const restoreLags = tasks.map((it): Sample => [{ task: it.id }, it.restoreLag]);
  const times = tasks.map((it): Sample => [{ task: it.id }, it.streamTime && it.streamTime / 1000]);
  const dropped = [...counters.droppedByReason].map(
    ([reason, count]): Sample => [{ reason }, count],
  );
  const roles = ['active', 'standby', 'warmup'].map(
    (role): Sample => [{ role }, tasks.filter((it) => it.role === role).length],
  );
  const openCalls = instance.tasks.running.reduce((sum, { calls }) => sum + calls.runningCount, 0);
  add('processed_records_total', 'Input records that were processed.', counters.processed);
  add(
    'produced_records_total',
    'Records that were produced, including those of internal topics.',
    counters.produced,
  );
  add('dropped_records_total', 'Records that a step ignored.', dropped);
  add('restored_records_total', 'Changelog records that were restored.', changelogs.restoredCount);
  add(
    'commits_total',
    'Times that this instance committed its input offsets and output.',
    counters.commits,
  );
  add('commit_seconds_total', 'Time spent in commits.', counters.commitMs / 1000);
  add(
    'rebalances_total',
    'Times that this instance joined its group and received an assignment.',
    counters.rebalances,
  );
  add('recoveries_total', 'Rollbacks to the last commit.', counters.recoveries);
  add('tasks', 'Tasks of this instance.', roles);
  add('input_lag_records', 'Offsets between the position and the end of an input partition.', lags);
  add('restore_lag_records', 'Changelog offsets that remain to be read.', restoreLags);
  add('stream_time_seconds', 'The stream time of a task.', times);
  add('open_async_calls', 'Async calls that are running or wait for a retry.', openCalls);
  addHealthMetrics(instance, add);
  return text.take();
}

function addHealthMetrics(
  { health, counters, committedAtMs, tasks }: Instance,
  add: (suffix: string, help: string, samples: number | readonly Sample[]) => void,
): void {
  const { state: current } = health.current;
  const sizes = health.storeSizes().map(({ bytes, ...labels }): Sample => [labels, bytes]);
  add('store_bytes', 'The size of a store, as of the last checkpoint.', sizes);
  const secondsSince = (ms: number): number => Math.round(nowMs() - ms) / 1000;
  const latencies = tasks.running.map(
    ({ task: { taskId, latency } }): Sample => [
      { task: taskId },
      latency.lastMs >= 0 ? latency.lastMs / 1000 : null,
    ],
  );
  add(
    'state',
    'The state of the instance: 1 for the current one.',
    STATES.map((state) => [{ state }, Number(state === current)]),
  );
  add(
    'last_commit_age_seconds',
    'Time since all processed records were last committed.',
    secondsSince(committedAtMs),
  );
  add(
    'last_fetch_age_seconds',
    'The longest time that a partition has waited for a fetch.',
    secondsSince(health.outages.fetchedAtMs),
  );
  add(
    'end_to_end_latency_seconds',
    "Time from the timestamp of a task's last record until its processing.",
    latencies,
  );
  add(
    'record_age_seconds_total',
    'The sum of the end-to-end latencies of all processed records.',
    counters.latencyMs / 1000,
  );
}
