/**
 * The objects of a remote segment, as Aiven's plug-in for Apache Kafka stores them: `.log`, `.indexes` and
 * `.rsm-manifest`. The manifest is JSON, and locates each index in `.indexes` and each chunk in `.log`. With compression,
 * every chunk is a zstd frame of its own, and the indexes stay uncompressed.
 *
 * Odradek adds the checksums of the indexes to the manifest's `remoteLogSegmentMetadata`. The plug-in does not read that
 * object, and rejects unknown keys anywhere else.
 */

import { crc32c } from '../../../base/crc32c.ts';
import { isObject } from '../../../base/json/is-object.ts';
import { storedText } from '../../../base/text/decode-text.ts';
import { decompressZstd } from '../../../protocol/compression/zstd.ts';
import { ProtocolError } from '../../../protocol/protocol-error.ts';
import { WireReader } from '../../../protocol/wire-reader.ts';
import type { RemoteSegment } from './segment-event.ts';

export type ObjectSuffix = 'log' | 'indexes' | 'rsm-manifest';

/** The indexes in the order of `.indexes`. */
const INDEX_NAMES = [
  'offset',
  'timestamp',
  'producerSnapshot',
  'leaderEpoch',
  'transaction',
] as const;
export type IndexName = (typeof INDEX_NAMES)[number];

export type ByteRange = { readonly position: number; readonly size: number };

export type Manifest = {
  /** The size of the segment file, and of each of its chunks but the last, before compression. */
  readonly fileBytes: number;
  readonly chunkBytes: number;
  /** The position of each compressed chunk in `.log`, followed by the object's size. Null without compression. */
  readonly chunkPositions: readonly number[] | null;
  readonly indexes: Readonly<Record<IndexName, ByteRange>>;
  /** The CRC-32C of each index. Empty for a manifest without checksums, such as the plug-in writes. */
  readonly indexChecksums: Readonly<Record<string, unknown>>;
};

export type KeyScheme = {
  readonly prefix: string;
  /** Whether a segment's metadata may name another prefix, under which the plug-in has uploaded it. */
  readonly usesStoredPrefix: boolean;
};

const KEY_PREFIX_TAG = 1;
/** The plug-in's own limit for the decompressed list of chunk sizes. */
const CHUNK_LIST_BYTES_MAX = 10 * 1024 * 1024;

/**
 * Returns the key of one of a segment's objects. The plug-in can also store the rest of the key, which always equals the
 * computed one. It is ignored, so that a record in the metadata topic cannot direct a read or a deletion at another object.
 */
export function objectKeyOf(
  segment: RemoteSegment,
  scheme: KeyScheme,
  suffix: ObjectSuffix,
): string {
  const { owner, startOffset, id, customMetadata } = segment;
  const prefix = (scheme.usesStoredPrefix ? storedPrefixOf(customMetadata) : null) ?? scheme.prefix;
  const name = `${owner.name}-${owner.id}/${owner.partition}/${String(startOffset).padStart(20, '0')}-${id}`;
  return `${prefix}${name}.${suffix}`;
}

/** Reads the tagged fields that `custom.metadata.fields.include` makes the plug-in store. */
function storedPrefixOf(bytes: Buffer | null): string | null {
  if (bytes === null || bytes.length === 0) return null;
  try {
    const r = new WireReader(bytes);
    for (let left = r.taggedFieldCount(); left > 0; left--) {
      const tag = r.unsignedVarint();
      const end = r.taggedFieldEnd();
      if (tag === KEY_PREFIX_TAG) return r.compactString();
      r.position = end;
    }
  } catch (error) {
    // Another plug-in wrote these bytes. Its objects will be reported as missing under the default names.
    if (!(error instanceof ProtocolError)) throw error;
  }
  return null;
}

/** Returns the contents of `.indexes` and `.rsm-manifest` for an uncompressed segment. */
export function formatSegmentObjects(
  segment: RemoteSegment,
  indexes: Readonly<Record<IndexName, Buffer>>,
  chunkBytes: number,
  brokerId: number,
): { readonly indexes: Buffer; readonly manifest: Buffer } {
  const segmentIndexes: Partial<Record<IndexName, ByteRange | null>> = {};
  let position = 0;
  for (const name of INDEX_NAMES) {
    const size = indexes[name].length;
    segmentIndexes[name] = name === 'transaction' && size === 0 ? null : { position, size };
    position += size;
  }
  const { owner, id, sizeBytes } = segment;
  const topicPartition = { topic: owner.name, partition: owner.partition };
  const manifest = {
    version: '1',
    chunkIndex: {
      type: 'fixed',
      originalChunkSize: chunkBytes,
      originalFileSize: sizeBytes,
      transformedChunkSize: chunkBytes,
      finalTransformedChunkSize: sizeBytes === 0 ? 0 : sizeBytes % chunkBytes || chunkBytes,
    },
    segmentIndexes,
    compression: false,
    remoteLogSegmentMetadata: {
      remoteLogSegmentId: { topicIdPartition: { topicId: owner.id, topicPartition }, id },
      startOffset: segment.startOffset,
      endOffset: segment.endOffset - 1,
      maxTimestampMs: segment.maxTimestamp,
      brokerId,
      eventTimestampMs: segment.startedAtMs,
      segmentLeaderEpochs: Object.fromEntries(
        segment.epochs.map((it) => [it.leaderEpoch, it.startOffset]),
      ),
      txnIdxEmpty: segment.isTxnIndexEmpty,
      indexCrc32c: checksumsOf(indexes),
    },
  };
  return {
    indexes: Buffer.concat(INDEX_NAMES.map((name) => indexes[name])),
    manifest: Buffer.from(JSON.stringify(manifest)),
  };
}

function checksumsOf(indexes: Readonly<Record<IndexName, Buffer>>): Record<string, number> {
  return Object.fromEntries(
    INDEX_NAMES.map((name) => [name, crc32c(indexes[name], 0, indexes[name].length)]),
  );
}

/** Throws an error if an index differs from the one that was uploaded. */
export function checkIndex({ indexChecksums }: Manifest, name: IndexName, bytes: Buffer): void {
  const expected = indexChecksums[name];
  if (expected !== undefined && expected !== crc32c(bytes, 0, bytes.length))
    throw new Error(`the ${name} index does not match its checksum`);
}

/** Throws an error that says why if the manifest is malformed or uses a feature that Odradek lacks. */
export function parseManifest(content: Buffer): Manifest {
  const json: unknown = JSON.parse(storedText(content));
  if (!isObject(json) || json['version'] !== '1')
    throw new Error('expected a manifest of version 1');
  if (json['encryption'] != null)
    throw new Error('the segment is encrypted, and encryption is not supported');
  const { chunkIndex, segmentIndexes, remoteLogSegmentMetadata: metadata } = json;
  if (!isObject(segmentIndexes)) throw new Error('the manifest has no segmentIndexes');
  const rangeOf = (name: IndexName): ByteRange => {
    const range = segmentIndexes[name];
    if (name === 'transaction' && range == null) return { position: 0, size: 0 };
    return { position: sizeIn(range, 'position'), size: sizeIn(range, 'size') };
  };
  const indexes = Object.fromEntries(INDEX_NAMES.map((name) => [name, rangeOf(name)]));
  const fileBytes = sizeIn(chunkIndex, 'originalFileSize');
  const chunkBytes = sizeIn(chunkIndex, 'originalChunkSize');
  let chunkPositions: number[] | null = null;
  if (json['compression'] === true && fileBytes > 0) {
    chunkPositions = [0];
    const count = Math.ceil(fileBytes / chunkBytes);
    for (const size of chunkSizesOf(chunkIndex, count))
      chunkPositions.push(chunkPositions.at(-1)! + size);
  }
  const checksums = isObject(metadata) ? metadata['indexCrc32c'] : undefined;
  return {
    fileBytes,
    chunkBytes,
    chunkPositions,
    indexes: indexes as Manifest['indexes'],
    indexChecksums: isObject(checksums) ? checksums : {},
  };
}

function sizeIn(object: unknown, name: string): number {
  const value = isObject(object) ? object[name] : undefined;
  if (typeof value === 'number' && Number.isSafeInteger(value) && value >= 0) return value;
  throw new Error(`the manifest has no valid ${name}`);
}

/**
 * Decodes the sizes of compressed chunks: their count, a base, a width in bytes, each size but the last as its
 * difference from the base, and the last size. A single chunk has neither base nor width.
 */
function chunkSizesOf(chunkIndex: unknown, count: number): number[] {
  const text = isObject(chunkIndex) ? chunkIndex['transformedChunks'] : undefined;
  if (typeof text !== 'string') throw new Error('the manifest has no valid transformedChunks');
  const list = decompressZstd(Buffer.from(text, 'base64'), CHUNK_LIST_BYTES_MAX);
  if (list.readInt32BE(0) !== count) throw new Error(`expected the sizes of ${count} chunks`);
  const sizes: number[] = [];
  let at = 4;
  if (count > 1) {
    const base = list.readUInt32BE(4);
    const width = list.readUInt8(8);
    for (at = 9; sizes.length < count - 1; at += width)
      sizes.push(base + list.readUIntBE(at, width));
  }
  sizes.push(list.readUInt32BE(at));
  return sizes;
}
