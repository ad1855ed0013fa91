/**
 * The port through which another thread decompresses produced batches while their requests wait in a connection's queue.
 * It is only a cache: no request is parked for it, and validation has the same result with or without a summary. The
 * broker therefore stays deterministic, and a recording omits this port.
 */
import { ApiKey, HEADER_PREFIX_BYTES, requestHeaderVersion } from '../../../protocol/api-keys.ts';
import { CompressionType } from '../../../protocol/compression/compression.ts';
import { readRequestHeader } from '../../../protocol/generated/headers.ts';
import { type ProduceRequest, readProduceRequest } from '../../../protocol/generated/produce.ts';
import { ProtocolError } from '../../../protocol/protocol-error.ts';
import type { SummarySource } from '../../../protocol/records/batch-summary.ts';
import {
  batchSizeBytes,
  compressionType,
  HEADER_SIZE_BYTES,
  MAGIC_V2,
  magic,
} from '../../../protocol/records/record-batch.ts';
import { WireReader } from '../../../protocol/wire-reader.ts';
import { type Connection, isProduce } from '../../connections/connection.ts';

export interface BatchSummarizer extends SummarySource {
  /** Returns whether the batches of a request of this size should be offered now. */
  wants(frameBytes: number): boolean;
  /** Announces a batch that will probably be passed to `take`. The bytes are valid only during the call. */
  offer(batch: Buffer): void;
}

/** Offers the compressed batches of a frame that has just arrived, if it is a Produce request. */
export function offerBatches(
  summarizer: BatchSummarizer,
  connection: Connection | undefined,
  frame: Buffer,
): void {
  if (connection === undefined || connection.session?.isAuthenticated === false) return;
  if (connection.isClosing || connection.isHeld || connection.throttledUntilMs > 0) return;
  for (const { partitionData } of readIfProduce(frame)?.topicData ?? []) {
    for (const { records } of partitionData) {
      if (records !== null && isCompressedBatch(records)) summarizer.offer(records);
    }
  }
}

function readIfProduce(frame: Buffer): ProduceRequest | null {
  if (frame.length < HEADER_PREFIX_BYTES || !isProduce(frame)) return null;
  const apiVersion = frame.readInt16BE(2);
  const reader = new WireReader(frame);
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
