/**
 * File and directory names of the log store (Kafka's LogFileUtils and LocalLog). Segment files are named by their base
 * offset in 20 digits. A partition's directory is `topic-partition`, with a suffix if it is a deleted, future or stray
 * log.
 */
export const LOG_SUFFIX: string = '.log';
export const INDEX_SUFFIX: string = '.index';
export const TIME_INDEX_SUFFIX: string = '.timeindex';
export const TXN_INDEX_SUFFIX: string = '.txnindex';
export const INDEX_SUFFIXES: readonly string[] = [
  INDEX_SUFFIX,
  TIME_INDEX_SUFFIX,
  TXN_INDEX_SUFFIX,
];
export const SNAPSHOT_SUFFIX: string = '.snapshot';
export const DELETED_SUFFIX: string = '.deleted';
export const CLEANED_SUFFIX: string = '.cleaned';
export const SWAP_SUFFIX: string = '.swap';
/** Bytes that a repair has removed from a log. Nothing reads them. */
export const DAMAGED_SUFFIX: string = '.damaged';

export const LEADER_EPOCH_FILE: string = 'leader-epoch-checkpoint';
export const PARTITION_METADATA_FILE: string = 'partition.metadata';
export const RECOVERY_POINT_FILE: string = 'recovery-point-offset-checkpoint';
export const LOG_START_OFFSET_FILE: string = 'log-start-offset-checkpoint';
export const HIGH_WATERMARK_FILE: string = 'replication-offset-checkpoint';
export const CLEANER_OFFSET_FILE: string = 'cleaner-offset-checkpoint';
export const OFFSET_GAP_FILE: string = 'offset-gap-checkpoint';
/** An empty file in the directory of a replica that must copy its leader's log again. Apache Kafka ignores it. */
export const NEEDS_COPY_FILE: string = 'needs-copy';
/** Lists the segments whose damaged batches the producer snapshots lack. Apache Kafka ignores it. */
export const SKIPPED_DAMAGE_FILE: string = 'skipped-damage';
/** Holds the offset up to which a log may lack tombstones. `state/removed-tombstones.ts` explains the suffix. */
export const REMOVED_TOMBSTONES_FILE: string = 'tombstones.deleted';
/** Holds the offset that a follower must reach after it has skipped compacted records. Apache Kafka ignores it. */
export const CATCH_UP_FILE: string = 'catch-up-checkpoint';
export const TOPIC_ID_FILE: string = 'topic-id-checkpoint';
export const CLEAN_SHUTDOWN_FILE: string = '.kafka_cleanshutdown';

export function offsetName(offset: number): string {
  return String(offset).padStart(20, '0');
}

/**
 * Returns the base offset in a file name. Returns -1 if the name does not start with 20 digits and a dot, or is that of
 * a user's copy, such as `00000000000000000000.old.log`.
 */
export function offsetOfName(name: string): number {
  if (name.length < 21 || name[20] !== '.') return -1;
  if ((name.endsWith(LOG_SUFFIX) || name.endsWith(SNAPSHOT_SUFFIX)) && name.includes('.', 21))
    return -1;
  for (let i = 0; i < 20; i++) {
    const c = name.charCodeAt(i);
    if (c < 48 || c > 57) return -1;
  }
  const offset = Number(name.slice(0, 20));
  return Number.isSafeInteger(offset) ? offset : -1;
}

const NAMED_FILES: ReadonlySet<string> = new Set([
  LEADER_EPOCH_FILE,
  PARTITION_METADATA_FILE,
  OFFSET_GAP_FILE,
  NEEDS_COPY_FILE,
  SKIPPED_DAMAGE_FILE,
  CATCH_UP_FILE,
  REMOVED_TOMBSTONES_FILE,
]);
/** An offset is below 2^63, so the first of its 20 digits is 0. A timestamp such as 20240101120000000000 is no offset. */
const FINAL_NAME = /0\d{19}(?:\.(?:log|index|timeindex|txnindex|snapshot)|-\d{10}\.checkpoint)/;
const INTERIM_SUFFIX = /\.(?:tmp|part|deleted|cleaned|swap|(?:\d+\.)?damaged)/;
/** Segments, indexes and snapshots, with the suffixes that they have while they are written, replaced, removed or set aside. */
const NUMBERED_FILE = new RegExp(`^${FINAL_NAME.source}(?:${INTERIM_SUFFIX.source})*$`);
/** A file that waits for its rename on Windows (`runtime/disk/pending-changes.ts`). */
const PENDING_FILE = /^\d+\.pending$/;

/**
 * Returns whether a broker gives this name to a file of a log. A user's `notes.log` is no such file, and neither is a copy
 * such as `00000000000000000000.log.bak`.
 */
export function isPartitionFile(name: string): boolean {
  return (
    NUMBERED_FILE.test(name) ||
    NAMED_FILES.has(name.endsWith('.tmp') ? name.slice(0, -'.tmp'.length) : name) ||
    isPendingFile(name)
  );
}

export function isPendingFile(name: string): boolean {
  return PENDING_FILE.test(name);
}

/**
 * Returns whether a file of this name shows that its folder is a log. A user may also choose a name such as `1042.pending`
 * or `needs-copy`, and a broker writes those only after `partition.metadata`.
 */
export function isEvidenceOfLog(name: string): boolean {
  const base = name.replace(/\.tmp$/, '');
  return NUMBERED_FILE.test(name) || base === PARTITION_METADATA_FILE || base === LEADER_EPOCH_FILE;
}

export type DirectoryKind = 'log' | 'delete' | 'stray' | 'future';

export type LogDirectoryName = {
  readonly topic: string;
  readonly partition: number;
  readonly kind: DirectoryKind;
};

/**
 * Why a log's directory has the suffix `-delete`. An `unneeded` log belongs to a deleted topic, or is a spare copy. A `moved`
 * one now lives on another broker or disk, and keeps its delay because it may be the only durable copy for that long.
 */
export type Removal = 'unneeded' | 'moved';

/** The first digits of the unique part of a `-delete` name. Unlike a file, they take no space and need no fsync. */
export const REMOVAL_DIGITS: Readonly<Record<Removal, string>> = {
  unneeded: 'dddddddddd',
  moved: 'aaaaaaaaaa',
};

/** Returns null for a `-delete` name without those digits, such as Apache Kafka's. */
export function removalOf(name: string): Removal | null {
  const unique = name.slice(name.lastIndexOf('.') + 1);
  if (unique.startsWith(REMOVAL_DIGITS.unneeded)) return 'unneeded';
  return unique.startsWith(REMOVAL_DIGITS.moved) ? 'moved' : null;
}

const MARKED = /^(.+)-(\d+)\.[0-9a-z]{32}-(delete|future|stray)$/;
const PLAIN = /^(.+)-(\d+)$/;

/** Parses the name of a partition directory. Returns null for other directories, such as `remote-log-index-cache`. */
export function parseLogDirectoryName(name: string): LogDirectoryName | null {
  const [, topic, partition, kind = 'log'] = MARKED.exec(name) ?? PLAIN.exec(name) ?? [];
  if (topic === undefined) return null;
  return { topic, partition: Number(partition), kind: kind as DirectoryKind };
}

/** Returns whether a log that startup loads can have a directory of this name. An editor's `.#report-2024` is none. */
export function isLiveLogName(name: string): boolean {
  const kind = parseLogDirectoryName(name)?.kind;
  return (kind === 'log' || kind === 'future') && /^[\w.-]+$/.test(name);
}

/**
 * Returns a directory name such as `topic-partition.<32 hex digits>-delete`. As in Kafka, the topic is truncated so
 * that the name fits in 255 characters.
 */
export function markedDirectoryName(
  topic: string,
  partition: number,
  uniqueHex: string,
  kind: Exclude<DirectoryKind, 'log'>,
): string {
  const suffix = `-${partition}.${uniqueHex}-${kind}`;
  return topic.slice(0, Math.min(topic.length, 255 - suffix.length)) + suffix;
}
