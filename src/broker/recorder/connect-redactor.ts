/**
 * Keeps the secrets of connectors (`connect-records.ts`) out of a recording. They enter a broker in Produce requests, in a
 * leader's Fetch responses, and in segments from before the recording, and are overwritten there. From the first one on,
 * the records that the broker writes or sends are not sampled, because a replay has other bytes.
 */
import { mapBuffers } from '../../base/bytes/map-buffers.ts';
import { messageOf } from '../../base/error-message.ts';
import { ApiKey, HEADER_PREFIX_BYTES, requestHeaderVersion } from '../../protocol/api-keys.ts';
import { ConfigResourceType } from '../../protocol/config/resource-type.ts';
import { readRequestHeader } from '../../protocol/generated/headers.ts';
import { readProduceRequest } from '../../protocol/generated/produce.ts';
import { ProtocolError } from '../../protocol/protocol-error.ts';
import { batchSizeBytes, HEADER_SIZE_BYTES } from '../../protocol/records/record-batch.ts';
import { WireReader } from '../../protocol/wire-reader.ts';
import { configsOf } from '../core/metadata/image.ts';
import type { Disk, FileHandle } from '../log/disk.ts';
import type { NodeView } from '../node/node-view.ts';
import type { AwaitedReply } from '../peers/peer-connection.ts';
import { readFetchedTopics } from '../peers/redact-responses.ts';
import { findConnectContent, overwriteSecrets } from './connect-records.ts';

type Node = Pick<NodeView, 'config' | 'image'>;
/** A request names a topic by only one of the two. */
type TopicName = { readonly name: string; readonly topicId: string };

/** How much of a segment, after its first batch, shows whether it is Connect's. */
const HEAD_BYTES = 16 * 1024;
const FIRST_BATCH_BYTES_MAX = 8 * 1024 * 1024;
const COMPRESSED =
  "a compressed batch has a connector's config, whose passwords cannot be replaced: " +
  'record on new data, without compression.type for the Connect worker and its topics';

export class ConnectRedactor {
  /** Whether the recording lacks bytes that the broker has. */
  hasRedacted = false;
  private readonly stop: (reason: string) => void;

  /** `stop` ends the recording at once. It is called before an input whose secrets cannot be replaced. */
  constructor(stop: (reason: string) => void) {
    this.stop = stop;
  }

  /** Returns a redacted copy of a request, or the frame itself if it has no secret of a connector. */
  redactRequest(frame: Buffer, node: Node): Buffer {
    if (frame.length < HEADER_PREFIX_BYTES || frame.readInt16BE(0) !== ApiKey.Produce) return frame;
    const apiVersion = frame.readInt16BE(2);
    return this.redactFrame(frame, node, (reader, visit) => {
      readRequestHeader(reader, requestHeaderVersion(ApiKey.Produce, apiVersion));
      for (const topic of readProduceRequest(reader, apiVersion).topicData) {
        for (const { records } of topic.partitionData) visit(topic, records);
      }
    });
  }

  /** Like `redactRequest`, for the response of another node. */
  redactResponse(frame: Buffer, { role, apiKey, apiVersion }: AwaitedReply, node: Node): Buffer {
    if (role === 'controller' || apiKey !== ApiKey.Fetch) return frame;
    return this.redactFrame(frame, node, (reader, visit) => {
      for (const { topic: name, topicId, partitions } of readFetchedTopics(reader, apiVersion)) {
        for (const { records } of partitions) visit({ name, topicId }, records);
      }
    });
  }

  /** Returns a decoded request with redacted copies of its batches. Its frame has passed `redactRequest`. */
  redactDecoded<Request>(request: Request): Request {
    if (!this.hasRedacted) return request;
    return mapBuffers(request, (bytes) =>
      findConnectContent(bytes, () => false) === 'secrets'
        ? this.redact(Buffer.from(bytes))
        : bytes,
    );
  }

  /** Returns the whole redacted content of a segment of Connect's topics, and null for any other segment. */
  readSegment(disk: Disk, file: FileHandle): Buffer | null {
    const read = (sizeBytes: number): Buffer => {
      const bytes = Buffer.allocUnsafe(Math.min(sizeBytes, disk.sizeBytes(file)));
      return bytes.subarray(0, disk.readSync(file, 0, bytes));
    };
    try {
      const header = read(HEADER_SIZE_BYTES);
      if (header.length < HEADER_SIZE_BYTES) return null;
      const firstBytes = Math.min(Math.max(0, batchSizeBytes(header, 0)), FIRST_BATCH_BYTES_MAX);
      if (findConnectContent(read(firstBytes + HEAD_BYTES), () => true) === 'none') return null;
      return this.redact(read(Infinity));
    } catch (error) {
      this.stop(`cannot check a segment for the passwords of connectors: ${messageOf(error)}`);
      return null;
    }
  }

  private redactFrame(
    frame: Buffer,
    node: Node,
    decode: (reader: WireReader, visit: (topic: TopicName, records: unknown) => void) => void,
  ): Buffer {
    let copy = frame;
    const visit = (topic: TopicName, records: unknown): void => {
      if (!Buffer.isBuffer(records)) return;
      // Connect requires compacted topics, so the batches of other topics are not worth decompressing.
      const isCompacted = (): boolean =>
        topicConfig(node, topic, 'cleanup.policy', 'log.cleanup.policy')?.includes('compact') ??
        true;
      if (findConnectContent(records, isCompacted) !== 'secrets') return;
      const codec = topicConfig(node, topic, 'compression.type', 'compression.type') ?? 'producer';
      if (codec !== 'producer' && codec !== 'uncompressed') this.stop(COMPRESSED);
      if (copy === frame) copy = Buffer.from(frame);
      const start = records.byteOffset - frame.byteOffset;
      this.redact(copy.subarray(start, start + records.length));
    };
    try {
      decode(new WireReader(frame), visit);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
    }
    return copy;
  }

  private redact(batches: Buffer): Buffer {
    this.hasRedacted = true;
    if (!overwriteSecrets(batches)) this.stop(COMPRESSED);
    return batches;
  }
}

/** Returns null if the node does not know the topic yet. */
function topicConfig(
  { image, config }: Node,
  { name, topicId }: TopicName,
  key: string,
  brokerKey: string,
): string | null {
  const topic = image.topicsByName.get(name) ?? image.topicsById.get(topicId);
  if (topic === undefined) return null;
  return configsOf(image, ConfigResourceType.TOPIC, topic.name).get(key) ?? config.text(brokerKey);
}
