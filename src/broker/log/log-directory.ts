/** Types shared by all of `src/broker/log`, mainly the description of a log directory. */

/** Returns whether a response that a socket has not finished sending still references this memory. */
export type IsHeld = (memory: ArrayBufferLike) => boolean;

/** One of `log.dirs`. */
export type LogDirectory = {
  readonly path: string;
  /** The `directory.id` from the directory's meta.properties (KIP-858). */
  readonly directoryId: string;
  /** Whether topic partitions may be placed here. False for a `metadata.log.dir` that is not one of `log.dirs`. */
  readonly isForTopics: boolean;
  /** Whether the directory's file system is case-insensitive, as is the default on macOS and Windows. */
  readonly ignoresCase: boolean;
  /** Whether the directory is in `cordoned.log.dirs` (KIP-1066): existing logs stay, but no new log is placed there. */
  isCordoned: boolean;
  /** The error that took the directory offline, or null while it is online. */
  error: string | null;
  /** Set only in a scratch area: the log directory in which it lies. */
  readonly parent?: LogDirectory;
};

/** Returns a view of a log directory for one expendable log. A full disk takes only this view offline. */
export function newScratchArea(parent: LogDirectory): LogDirectory {
  return { ...parent, parent };
}

export function realDirectory(directory: LogDirectory): LogDirectory {
  return directory.parent ?? directory;
}
