/** Reports the offsets that a connection receives: when it begins with a partition, and when it has finished. */
import type { ClientEventListener } from '../../core/hints/client-events.ts';
import type { Partition } from '../../replication/partition.ts';
import type { WatchedConnection } from './watched-connection.ts';

/** Notes a response with records from `offset`. It allocates nothing while a consumer advances. */
export function noteDelivery(
  from: WatchedConnection,
  partition: Partition,
  offset: number,
  wallMs: number,
  emit: ClientEventListener,
): void {
  const { topic, partitionIndex, highWatermark: endOffset } = partition;
  const known = from.received.get(partition);
  if (known !== undefined && offset >= known.offset && offset <= known.endOffset) {
    known.endOffset = endOffset;
    known.wallMs = wallMs;
    return;
  }
  if (known !== undefined)
    emit({ kind: 'received', ...from.sender, ranges: [{ ...known }], isOngoing: false });
  const range = { topic, partition: partitionIndex, offset, endOffset, wallMs };
  if (from.received.size >= from.receivedCountMax) forgetDeleted(from);
  from.received.set(partition, range);
  emit({ kind: 'received', ...from.sender, ranges: [{ ...range }], isOngoing: true });
}

export function finishDeliveries(from: WatchedConnection, emit: ClientEventListener): void {
  const ranges = [...from.received].flatMap(([it, range]) => (it.isDeleted ? [] : [range]));
  from.received.clear();
  if (ranges.length > 0) emit({ kind: 'received', ...from.sender, ranges, isOngoing: false });
}

/** A consumer with a pattern subscription may outlive thousands of topics. */
function forgetDeleted(from: WatchedConnection): void {
  for (const it of from.received.keys()) if (it.isDeleted) from.received.delete(it);
  from.receivedCountMax = 2 * from.received.size;
}
