/** The records of the status topic, in the format of Apache Kafka's KafkaStatusBackingStore. */
import { tryParseObject } from '../../base/json/try-parse.ts';
import { excerpt } from '../../base/text/excerpt.ts';
import type { LogEntry } from './log-entry.ts';
import type { TaskId } from './task-id.ts';

const STATES = ['UNASSIGNED', 'RUNNING', 'PAUSED', 'FAILED', 'RESTARTING', 'STOPPED'] as const;

export type InstanceState = (typeof STATES)[number];

/** The status of a connector or a task. */
export type Status = {
  readonly state: InstanceState;
  readonly trace: string | null;
  /** The `host:port` of the worker's REST API. */
  readonly workerId: string;
  /** The generation of the group in which the worker wrote the status. */
  readonly generation: number;
  /** The version of the connector plug-in. */
  readonly version: string | null;
};

/** The first use of a topic by a connector (KIP-558). */
export type TopicUse = { readonly task: number; readonly discoveredAtMs: number };

export type InstanceRecord = {
  readonly type: 'connector' | 'task';
  /** The connector's name or the task's id. */
  readonly id: string | TaskId;
  readonly status: Status | null;
};

export type StatusRecord =
  | InstanceRecord
  | {
      readonly type: 'topic';
      readonly connector: string;
      readonly topic: string;
      readonly use: TopicUse | null;
    };

const INSTANCE_KEY = /^status-(connector|task)-(.*)$/s;
const TOPIC_KEY = /^status-topic-([^:]+):connector-(.*)$/s;
/** Keeps a status far below the default `max.message.bytes`, even if an error message quotes a large record. */
const TRACE_LENGTH_MAX = 32_768;

export function encodeStatusRecord(record: StatusRecord): LogEntry {
  if (record.type === 'topic') {
    const { connector, topic: name, use } = record;
    const topic = use && { name, connector, task: use.task, discoverTimestamp: use.discoveredAtMs };
    const key = `status-topic-${name}:connector-${connector}`;
    return { key, value: topic && JSON.stringify({ topic }) };
  }
  const key = `status-${record.type}-${record.id}`;
  if (record.status === null) return { key, value: null };
  const { state, trace, workerId, generation, version } = record.status;
  return { key, value: JSON.stringify({ state, trace, worker_id: workerId, generation, version }) };
}

/** Returns null for a malformed record. */
export function decodeStatusRecord({ key, value }: LogEntry): StatusRecord | null {
  const fields = value === null ? undefined : tryParseObject(value);
  if (fields === null) return null;
  const [, topic, connector] = TOPIC_KEY.exec(key) ?? [];
  if (topic !== undefined && connector !== undefined) {
    const stored = fields?.['topic'] as { task?: number; discoverTimestamp?: number } | undefined;
    const use = { task: stored?.task ?? 0, discoveredAtMs: stored?.discoverTimestamp ?? 0 };
    return { type: 'topic', connector, topic, use: fields === undefined ? null : use };
  }
  const [, kind, id] = INSTANCE_KEY.exec(key) ?? [];
  if (id === undefined) return null;
  const type = kind === 'task' ? 'task' : 'connector';
  // Java's DESTROYED is equivalent to a tombstone.
  if (fields === undefined || fields['state'] === 'DESTROYED') return { type, id, status: null };
  const state = STATES.find((known) => known === fields['state']);
  if (state === undefined) return null;
  const text = (name: string): string | null => {
    return typeof fields[name] === 'string' ? fields[name] : null;
  };
  const workerId = text('worker_id') ?? '';
  const generation = Number(fields['generation'] ?? 0);
  const status = { state, trace: text('trace'), workerId, generation, version: text('version') };
  return { type, id, status };
}

export function truncateTrace(trace: string): string {
  return excerpt(trace, TRACE_LENGTH_MAX);
}
