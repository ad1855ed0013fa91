/**
 * The text files next to the segments, in Apache Kafka's formats: offset checkpoints of a log
 * directory (OffsetCheckpointFile), the leader epochs of a log (LeaderEpochCheckpointFile),
 * `partition.metadata` (PartitionMetadataFile) and the clean-shutdown marker.
 *
 * A checkpoint may end with a checksum of its other entries. That line has the form of an entry for a topic that cannot
 * exist, so Apache Kafka accepts it, and omits it when it writes the file.
 *
 * Nothing here throws on bad content: a reader gets null and decides what a missing file means.
 */

import { crc32c } from '../../base/crc32c.ts';
import type { BrokerLogger } from '../../base/logger.ts';
import { storedText } from '../../base/text/decode-text.ts';
import { isUuid, type Uuid } from '../../base/uuid.ts';
import type { Disk } from './disk.ts';

export type TopicPartitionOffset = {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
};

export type EpochEntry = { readonly leaderEpoch: number; readonly startOffset: number };

const CHECKSUM_PREFIX = '#crc32c=';

/** Returns the CRC-32C of a text as eight hexadecimal digits. */
export function textChecksum(text: string): string {
  const bytes = Buffer.from(text);
  return crc32c(bytes, 0, bytes.length).toString(16).padStart(8, '0');
}

function checksumLine(lines: readonly string[]): string {
  return `${CHECKSUM_PREFIX}${textChecksum(lines.join('\n'))} 0 0`;
}

/**
 * Parses a checkpoint file: version 0, the entry count, then one line per entry. Returns null if it is malformed, or has
 * a wrong checksum.
 */
export function parseLines(content: Buffer): string[] | null {
  const lines = storedText(content).split('\n');
  if (lines.at(-1) === '') lines.pop();
  if (lines[0] !== '0' || !/^\d+$/.test(lines[1] ?? '')) return null;
  if (lines.length - 2 !== Number(lines[1])) return null;
  const entries = lines.slice(2).filter((line) => !line.startsWith(CHECKSUM_PREFIX));
  const hasChecksum = entries.length < lines.length - 2;
  return !hasChecksum || lines.includes(checksumLine(entries)) ? entries : null;
}

/** Returns whether a valid checkpoint has a checksum, which shows that Apache Kafka has not written it. */
export function hasChecksum(content: Buffer): boolean {
  return content.includes(CHECKSUM_PREFIX);
}

/** Replaces a checkpoint file, and adds the checksum. Throws on an I/O error. */
export function writeLines(
  disk: Disk,
  path: string,
  lines: readonly string[],
  isDurable: boolean,
): void {
  disk.writeFileAtomic(path, formatWithChecksum(lines), isDurable);
}

export function formatWithChecksum(lines: readonly string[]): Buffer {
  return formatLines(lines.length === 0 ? lines : [...lines, checksumLine(lines)]);
}

export function formatLines(lines: readonly string[]): Buffer {
  return Buffer.from(`0\n${lines.length}\n${lines.join('\n')}${lines.length > 0 ? '\n' : ''}`);
}

export function parseOffsets(content: Buffer): TopicPartitionOffset[] | null {
  const lines = parseLines(content);
  if (lines === null) return null;
  const entries: TopicPartitionOffset[] = [];
  for (const line of lines) {
    const match = /^(\S+)\s+(\d+)\s+(-?\d+)$/.exec(line);
    if (match === null) return null;
    const partition = Number(match[2]!);
    const offset = Number(match[3]!);
    if (!areExact(partition, offset)) return null;
    entries.push({ topic: match[1]!, partition, offset });
  }
  return entries;
}

/** Whether both numbers are safe integers. A larger value means that the file is corrupt. */
function areExact(one: number, other: number): boolean {
  return Number.isSafeInteger(one) && Number.isSafeInteger(other);
}

export function offsetLines(entries: readonly TopicPartitionOffset[]): string[] {
  return entries.map((e) => `${e.topic} ${e.partition} ${e.offset}`);
}

export function parseEpochs(content: Buffer): EpochEntry[] | null {
  const lines = parseLines(content);
  if (lines === null) return null;
  const entries: EpochEntry[] = [];
  for (const line of lines) {
    const match = /^(\d+)\s+(\d+)$/.exec(line);
    if (match === null) return null;
    const leaderEpoch = Number(match[1]!);
    const startOffset = Number(match[2]!);
    if (!areExact(leaderEpoch, startOffset)) return null;
    entries.push({ leaderEpoch, startOffset });
  }
  return entries;
}

export function formatEpochs(entries: readonly EpochEntry[]): Buffer {
  return formatLines(entries.map((e) => `${e.leaderEpoch} ${e.startOffset}`));
}

/** Returns the topic id in a `partition.metadata` file, or null if the content is invalid. */
export function parsePartitionMetadata(content: Buffer): Uuid | null {
  const match = /^version: 0\ntopic_id: (\S+)\s*$/.exec(storedText(content));
  return match !== null && isUuid(match[1]!) ? match[1]! : null;
}

export function formatPartitionMetadata(topicId: Uuid): Buffer {
  return Buffer.from(`version: 0\ntopic_id: ${topicId}`);
}

/**
 * Formats the clean-shutdown marker (Kafka's CleanShutdownFileHandler). The controller uses its broker epoch to detect
 * an unclean shutdown (KIP-966).
 */
export function formatCleanShutdown(brokerEpoch: number): Buffer {
  return Buffer.from(`{"version":0,"brokerEpoch":${brokerEpoch}}`);
}

/** Returns the broker epoch in the clean-shutdown marker, or null if the marker is missing or has no epoch. */
export function parseCleanShutdown(content: Buffer | null): number | null {
  const match = /"brokerEpoch"\s*:\s*(-?\d+)/.exec(storedText(content));
  return match === null ? null : Number(match[1]);
}

/**
 * Reads a checkpoint file into a map keyed by `topic-partition`. A missing or malformed file counts as empty, and
 * `onLost` is then called.
 */
export function readOffsets(
  disk: Disk,
  path: string,
  logger: BrokerLogger,
  onLost?: (isMalformed: boolean) => void,
): Map<string, number> {
  const offsets = new Map<string, number>();
  const content = disk.readFile(path);
  // Apache Kafka creates an empty cleaner checkpoint file before the first cleaning.
  const isMissing = content === null || content.length === 0;
  const entries = isMissing ? null : parseOffsets(content);
  if (entries === null && !isMissing) logger.warn(`${path} is malformed; treating it as empty.`);
  if (entries === null) onLost?.(!isMissing);
  for (const entry of entries ?? []) offsets.set(`${entry.topic}-${entry.partition}`, entry.offset);
  return offsets;
}
