/**
 * Warns when a producer reuses a sequence number for other records. The protocol identifies a retry by producer, epoch
 * and sequence alone, so the broker acknowledges such a batch without storing it, as Apache Kafka does.
 *
 * The check runs only for duplicates, and only while the first batch is still in memory, so it reads no file.
 */
import { baseSequence, crc, producerId } from '../../../protocol/records/record-batch.ts';
import { recordDigests } from '../../../protocol/records/record-digests.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { TailRead } from '../../log/cache/log-tail.ts';
import type { LogAppendInfo } from '../../log/log.ts';
import type { Partition } from '../../replication/partition.ts';
import type { RecordPorts } from './record-ports.ts';

export function warnIfSequenceReused(
  broker: RecordPorts,
  { clientId }: RequestContext,
  partition: Partition,
  duplicate: Buffer,
  { firstOffset, lastOffset }: LogAppendInfo,
): void {
  const read: TailRead = { chunks: [], sizeBytes: 0, nextOffset: firstOffset, isToSend: false };
  partition.log!.tail.read(firstOffset, 0, lastOffset + 1, true, read);
  const [stored] = read.chunks;
  if (stored === undefined || crc(stored, 0) === crc(duplicate, 0)) return;
  const storedDigests = recordDigests(stored);
  if (recordDigests(duplicate).every((digest, i) => digest === storedDigests[i])) return;
  broker.warnings.warn(
    broker.nowMs,
    'a producer reused a sequence number for other records, which were not stored',
    {
      partition: partition.validationOptions.topicPartition,
      client: clientId,
      producerId: producerId(duplicate, 0),
      sequence: baseSequence(duplicate, 0),
      firstOffset,
      lastOffset,
    },
  );
}
