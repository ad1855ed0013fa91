/**
 * The records of the config topic, in the format of Apache Kafka's KafkaConfigBackingStore, so that a Java worker and
 * an Odradek worker can take over from each other.
 */
import { isObject } from '../../base/json/is-object.ts';
import { tryParseObject } from '../../base/json/try-parse.ts';
import type { LogEntry } from './log-entry.ts';

/** A config as text, with its `${provider:…}` variables unresolved. */
export type Properties = ReadonlyMap<string, string>;

export type TargetState = 'STARTED' | 'PAUSED' | 'STOPPED';

/** Which instances a restart request applies to (KIP-745). */
export type RestartScope = { readonly includeTasks: boolean; readonly onlyFailed: boolean };

export type ConfigRecord =
  /** A null `config` deletes the connector. */
  | { readonly type: 'connector'; readonly connector: string; readonly config: Properties | null }
  | {
      readonly type: 'task';
      readonly connector: string;
      readonly task: number;
      readonly config: Properties;
    }
  /** Makes the preceding task records valid. */
  | { readonly type: 'commit'; readonly connector: string; readonly taskCount: number }
  | {
      readonly type: 'target-state';
      readonly connector: string;
      readonly state: TargetState | null;
    }
  | ({ readonly type: 'restart'; readonly connector: string } & RestartScope)
  /** States that all earlier tasks are fenced, and how many tasks the next fencing must cover (KIP-618). */
  | { readonly type: 'fencing'; readonly connector: string; readonly taskCount: number }
  | { readonly type: 'logger'; readonly namespace: string; readonly level: string };

export const TARGET_STATES: readonly TargetState[] = ['STARTED', 'PAUSED', 'STOPPED'];

const KEY =
  /^(connector|task|commit|target-state|restart-connector|tasks-fencing|logger-cluster)-(.*)$/s;

export function encodeConfigRecord(record: ConfigRecord): LogEntry {
  const entry = (key: string, value: object | null): LogEntry => {
    return { key, value: value === null ? null : JSON.stringify(value) };
  };
  const wrap = (config: Properties): object => ({ properties: Object.fromEntries(config) });
  switch (record.type) {
    case 'connector':
      return entry(`connector-${record.connector}`, record.config && wrap(record.config));
    case 'task':
      return entry(`task-${record.connector}-${record.task}`, wrap(record.config));
    case 'commit':
      return entry(`commit-${record.connector}`, { tasks: record.taskCount });
    case 'target-state': {
      // Workers before Kafka 3.5 read only `state`, and do not know STOPPED.
      const state = record.state === 'STOPPED' ? 'PAUSED' : record.state;
      const value = record.state && { state, 'state.v2': record.state };
      return entry(`target-state-${record.connector}`, value);
    }
    case 'restart': {
      const value = { 'include-tasks': record.includeTasks, 'only-failed': record.onlyFailed };
      return entry(`restart-connector-${record.connector}`, value);
    }
    case 'fencing':
      return entry(`tasks-fencing-${record.connector}`, { 'task-count': record.taskCount });
    case 'logger':
      return entry(`logger-cluster-${record.namespace}`, { level: record.level });
  }
}

/**
 * Returns `ignored` for a valid record that has no effect: a tombstone that a cleanup tool wrote, or the session key
 * with which Java workers sign their requests to each other.
 */
export function decodeConfigRecord({
  key,
  value,
}: LogEntry): ConfigRecord | 'ignored' | 'malformed' {
  if (key === 'session-key') return 'ignored';
  const [, prefix, name] = KEY.exec(key) ?? [];
  if (prefix === undefined || name === undefined) return 'malformed';
  if (value === null) {
    if (prefix === 'connector') return { type: 'connector', connector: name, config: null };
    if (prefix === 'target-state') return { type: 'target-state', connector: name, state: null };
    return 'ignored';
  }
  const fields = tryParseObject(value);
  return (fields && decodeFields(prefix, name, fields)) ?? 'malformed';
}

function decodeFields(
  prefix: string,
  connector: string,
  fields: Readonly<Record<string, unknown>>,
): ConfigRecord | null {
  switch (prefix) {
    case 'connector': {
      const config = readProperties(fields['properties']);
      return config && { type: 'connector', connector, config };
    }
    case 'task': {
      const config = readProperties(fields['properties']);
      const [, name, task] = /^(.*)-(\d{1,9})$/s.exec(connector) ?? [];
      if (config === null || name === undefined) return null;
      return { type: 'task', connector: name, task: Number(task), config };
    }
    case 'commit': {
      const taskCount = fields['tasks'];
      return isCount(taskCount) ? { type: 'commit', connector, taskCount } : null;
    }
    case 'target-state': {
      const text = fields['state.v2'] ?? fields['state'];
      const state = TARGET_STATES.find((known) => known === text);
      return state === undefined ? null : { type: 'target-state', connector, state };
    }
    case 'restart-connector': {
      const includeTasks = fields['include-tasks'] === true;
      const onlyFailed = fields['only-failed'] === true;
      return { type: 'restart', connector, includeTasks, onlyFailed };
    }
    case 'tasks-fencing': {
      const taskCount = fields['task-count'];
      return isCount(taskCount) ? { type: 'fencing', connector, taskCount } : null;
    }
    default: {
      const { level } = fields;
      return typeof level === 'string' ? { type: 'logger', namespace: connector, level } : null;
    }
  }
}

function readProperties(json: unknown): Properties | null {
  if (!isObject(json)) return null;
  // Java stores a null value for a setting that is present but unset.
  const entries = Object.entries(json).filter(([, value]) => value !== null);
  return new Map(entries.map(([name, value]) => [name, String(value)]));
}

function isCount(value: unknown): value is number {
  return Number.isInteger(value) && (value as number) >= 0;
}

export function classNameOf(config: Properties): string {
  return config.get('connector.class')?.trim() ?? '';
}
