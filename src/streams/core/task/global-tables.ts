/** The global tables of an instance. Their input topics serve as their changelogs. */
import { encodeBytes, encodeNullable, storedValueCodec } from '../codec.ts';
import { RecordError, StreamsError } from '../errors.ts';
import type { InputRecord } from '../message.ts';
import type { GlobalTablePlan } from '../plan/graph.ts';
import type { Topology } from '../plan/topology.ts';
import type { TaskStorage } from '../stores/engine.ts';
import { decodeRecord } from './input-queue.ts';
import { TaskState } from './task-state.ts';

export const GLOBAL_TASK_ID = 'global';

export function openGlobalState({ globalTables }: Topology, storage: TaskStorage): TaskState {
  return new TaskState(storage, new Map(globalTables.map((it) => [it.store, null])));
}

/**
 * Applies a record to a global table. If the record cannot be decoded, it throws when `onError` is `'fail'`, and
 * otherwise skips the record and returns the error. Returns null on success. Nothing is sent to a dead letter topic,
 * because every instance reads the whole topic at each startup and would send duplicates.
 */
export function applyGlobalRecord(
  topology: Topology,
  state: TaskState,
  table: GlobalTablePlan,
  partition: number,
  record: InputRecord,
): RecordError | null {
  const { source } = table;
  let action: 'decode' | 'process' = 'decode';
  try {
    const message = decodeRecord(source, record);
    const { key, value, timestamp } = message;
    if (table.update !== undefined) {
      action = 'process';
      table.update(state.storeByPlan.get(table.store)!, message);
      return null;
    }
    if (key === null) return null;
    // Re-encode the key with the codec that lookups use, because the producer's bytes may differ slightly.
    const [keyBytes, bytes] = [
      encodeBytes(source.keyCodec, key),
      encodeNullable(storedValueCodec(source.valueCodec), value),
    ];
    state.storeByPlan.get(table.store)!.restore(keyBytes, bytes, timestamp);
    return null;
  } catch (cause) {
    if (cause instanceof StreamsError) throw cause;
    const origin = { topic: source.topic, partition, offset: record.offset };
    const error = new RecordError(action, table.sourceName, origin, cause);
    const policy = table.onError ?? topology.graph.options.onError;
    if ((typeof policy === 'function' ? policy(error, record) : policy) === 'fail') throw error;
    return error;
  }
}
