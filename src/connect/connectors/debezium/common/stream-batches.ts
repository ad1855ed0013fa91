/** The loop of a streaming session: it reads changes, and adds heartbeats and the rows of incremental snapshots. */
import { nowMs } from '../../../../platform/real-time.ts';
import type { Position, SourceRecord } from '../../../data/record.ts';
import type { IncrementalSnapshots } from '../signals/incremental-snapshots.ts';
import type { ChangeEvents } from './change-events.ts';

export const IDLE_POLL_MS = 1000;

export type ChangeStream = {
  /** Returns the records of a bounded number of changes. It returns none if no change arrives within `waitMs`. */
  read(waitMs: number): Promise<SourceRecord[]>;
  /** Returns the position for a record that no change has caused. */
  position(): Position;
  execute(sql: string): Promise<unknown>;
};

export async function* streamBatches<Cell>(
  events: ChangeEvents,
  stream: ChangeStream,
  snapshots: IncrementalSnapshots<Cell> | null,
): AsyncGenerator<SourceRecord[]> {
  const { 'heartbeat.interval.ms': intervalMs, 'heartbeat.action.query': query } = events.config;
  let heartbeatMs = intervalMs === 0 ? Infinity : nowMs();
  while (true) {
    const waitMs = Math.min(heartbeatMs - nowMs(), snapshots?.waitMs ?? Infinity, IDLE_POLL_MS);
    const records = await stream.read(Math.max(waitMs, 0));
    if (nowMs() >= heartbeatMs) {
      records.push(events.heartbeat(stream.position()));
      if (query) await stream.execute(query);
      heartbeatMs = nowMs() + intervalMs;
    }
    yield snapshots === null ? records : await snapshots.advance(records, () => stream.position());
  }
}
