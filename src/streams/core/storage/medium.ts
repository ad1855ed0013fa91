/** The port through which the storage engine reaches its files, on disk or in memory. */

/** A file that is written once, from start to end. */
export interface StoredFile {
  readonly sizeBytes: number;
  /** Copies the bytes to the end of the file. */
  append(bytes: Buffer): void;
  /** Returns bytes that one `append` wrote. It may put them at the start of `room`, if they fit. */
  read(position: number, length: number, room?: Buffer): Buffer;
  /** Makes the content durable. */
  sync(): void;
  remove(): void;
}

/** The files of one task. */
export interface Folder {
  /** Returns the text of the last `writeManifest`, or null. */
  readManifest(): string | null;
  /** Replaces the manifest atomically. */
  writeManifest(text: string): void;
  create(id: number): StoredFile;
  /** Opens the files with these ids, and removes all others. A file that is missing is omitted. */
  openOnly(ids: readonly number[]): Map<number, StoredFile>;
}

export interface Medium {
  /** Whether files outlive the process. Only then are they checksummed and listed in a manifest. */
  readonly isDurable: boolean;
  /** Returns the ids of the tasks that have files from an earlier process. */
  taskIds(): string[];
  open(taskId: string): Folder;
  delete(taskId: string): void;
}
