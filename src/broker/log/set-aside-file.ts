/**
 * The files that hold truncated records. Each has the format of a segment, and its name describes it completely.
 *
 * They are plain files in the log directory itself, which Apache Kafka ignores. Kafka refuses to
 * start beside an unknown directory, and runs log recovery on a `-stray` one. The name starts with the offset, as
 * Kafka's DumpLogSegments requires.
 */
import type { Uuid } from '../../base/uuid.ts';
import type { FileInfo } from './disk.ts';
import { offsetName } from './file-names.ts';
import type { LogDirectory } from './log-directory.ts';

/** What the files of one truncation have in common. */
export type SetAsideOrigin = {
  readonly logDirectory: LogDirectory;
  /** The topic's name, which is shortened if it was read from the name of a file. */
  readonly topic: string;
  readonly topicId: Uuid;
  readonly partition: number;
  /** The wall-clock time of the truncation. */
  readonly atMs: number;
  /** Whether the replica had evidence that the truncation removes committed records. */
  readonly isCommitted: boolean;
};

export type SetAsideFile = {
  readonly origin: SetAsideOrigin;
  readonly path: string;
  readonly sizeBytes: number;
};

/** Marks a copy that is incomplete. The log still has its records. */
export const PARTIAL_SUFFIX: string = '.partial';

/** Keeps a file name within 255 characters. */
const TOPIC_LENGTH_MAX = 140;
const NAME = /^\d{20}\.(.+)-(\d+)\.([\w-]{22})\.(\d+)\.(committed|unconfirmed)\.log(\.partial)?$/;

/** Returns the path of the file that starts at `offset`, or for `*` a shell pattern for all files of the truncation. */
export function setAsidePath(origin: SetAsideOrigin, offset: number | '*'): string {
  const { logDirectory, topic, partition, topicId, atMs, isCommitted } = origin;
  const first = offset === '*' ? offset : offsetName(offset);
  const name = `${topic.slice(0, TOPIC_LENGTH_MAX)}-${partition}`;
  const kind = isCommitted ? 'committed' : 'unconfirmed';
  return `${logDirectory.path}/${first}.${name}.${topicId}.${atMs}.${kind}.log`;
}

export function isSetAsideName(name: string): boolean {
  return NAME.test(name);
}

/** Returns null for any other entry of a log directory. */
export function parseSetAsideFile(
  logDirectory: LogDirectory,
  entry: FileInfo,
): SetAsideFile | null {
  const match = entry.isDirectory ? null : NAME.exec(entry.name);
  if (match === null) return null;
  const origin = {
    logDirectory,
    topic: match[1]!,
    partition: Number(match[2]),
    topicId: match[3]!,
    atMs: Number(match[4]),
    isCommitted: match[5] === 'committed',
  };
  return { origin, path: `${logDirectory.path}/${entry.name}`, sizeBytes: entry.sizeBytes };
}
