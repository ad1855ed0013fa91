/** "Every replica serves the same state": a consumer that reads a compacted partition whole gets the same keys and values. */
import { committedRecords, type StoredRecord } from './batches.ts';
import type { Copy } from './disks.ts';
import { Violation } from './violation.ts';

/** The replicas must have the same end offset. */
export function checkKeyStates(name: string, replicas: readonly Copy[]): void {
  const states = replicas.map((copy) => ({ nodeId: copy.nodeId, records: liveRecords(copy) }));
  for (const a of states) {
    for (const [key, { offset }] of a.records) {
      const b = states.find(({ records }) => records.get(key)?.offset !== offset);
      if (b === undefined) continue;
      throw new Violation(
        name,
        `the key ${JSON.stringify(key)} has the value of offset ${offset} on node ${a.nodeId}, but not on node ${b.nodeId}`,
      );
    }
  }
}

function liveRecords({ batches }: Copy): Map<string, StoredRecord> {
  const live = new Map<string, StoredRecord>();
  for (const record of committedRecords(batches)) {
    if (record.value === null) live.delete(record.key);
    else live.set(record.key, record);
  }
  return live;
}
