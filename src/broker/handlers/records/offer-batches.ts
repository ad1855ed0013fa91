/** Finds the batches for the `BatchSummarizer`. This runs when a frame arrives, outside of a tick, and changes no state. */
import { AclOperation } from '../../../protocol/acl.ts';
import { ApiKey, HEADER_PREFIX_BYTES, requestHeaderVersion } from '../../../protocol/api-keys.ts';
import { CompressionType } from '../../../protocol/compression/compression.ts';
import { readRequestHeader } from '../../../protocol/generated/headers.ts';
import { type ProduceRequest, readProduceRequest } from '../../../protocol/generated/produce.ts';
import { ProtocolError } from '../../../protocol/protocol-error.ts';
import {
  batchSizeBytes,
  compressionType,
  HEADER_SIZE_BYTES,
  MAGIC_V2,
  magic,
} from '../../../protocol/records/record-batch.ts';
import { WireReader } from '../../../protocol/wire-reader.ts';
import { type Connection, isProduce } from '../../connections/connection.ts';
import type { BatchSummarizer } from './batch-summarizer.ts';
import type { RecordPorts } from './record-ports.ts';
import { resolveProducePartition } from './resolve-produce-topic.ts';

/**
 * The allocation budget for decoding, which allows about one partition per 2 KiB of the frame. Decoding then costs less than
 * receiving the frame did. The batches of a denser request are too small for the summarizer.
 */
const BUDGET_PER_BYTE = 1 / 16;
const BUDGET_BASE_BYTES = 2048;

/** Offers the compressed batches of a Produce request that its client may write to this broker. */
export function offerBatches(
  broker: RecordPorts,
  summarizer: BatchSummarizer,
  connection: Connection | undefined,
  frame: Buffer,
): void {
  if (connection === undefined || connection.session?.isAuthenticated === false) return;
  if (connection.isClosing || connection.isHeld || connection.throttledUntilMs > 0) return;
  for (const topic of readIfProduce(frame)?.topicData ?? []) {
    for (const { index, records } of topic.partitionData) {
      if (records === null || !isCompressedBatch(records)) continue;
      const partition = resolveProducePartition(broker, frame.readInt16BE(2), topic, index);
      if (partition?.leaderId !== broker.nodeId) continue;
      if (
        broker.access.isQuietlyAllowedOnTopic(
          connection.requester,
          AclOperation.WRITE,
          partition.topic,
        )
      )
        summarizer.offer(records);
    }
  }
}

function readIfProduce(frame: Buffer): ProduceRequest | null {
  if (frame.length < HEADER_PREFIX_BYTES || !isProduce(frame)) return null;
  const apiVersion = frame.readInt16BE(2);
  const reader = new WireReader(
    frame,
    0,
    frame.length,
    BUDGET_BASE_BYTES + frame.length * BUDGET_PER_BYTE,
  );
  try {
    readRequestHeader(reader, requestHeaderVersion(ApiKey.Produce, apiVersion));
    return readProduceRequest(reader, apiVersion);
  } catch (error) {
    // `dispatchFrame` reports a malformed request when its turn comes.
    if (error instanceof ProtocolError) return null;
    throw error;
  }
}

function isCompressedBatch(records: Buffer): boolean {
  return (
    records.length > HEADER_SIZE_BYTES &&
    magic(records, 0) === MAGIC_V2 &&
    batchSizeBytes(records, 0) === records.length &&
    compressionType(records, 0) !== CompressionType.NONE
  );
}
