/**
 * Wraps a broker's disk for record and replay. Calls go through a `Tape`, which records their results or plays them
 * back. A replay has no disk: pre-existing data comes from the recording, data that the broker wrote itself comes from
 * `WrittenFiles`, and writes are compared with the recording.
 */

import type { Disk, DiskCompletion, DiskSpace, FileHandle, FileInfo } from '../log/disk.ts';
import type { PasswordRedactor } from '../security/authentication/password-redactor.ts';
import {
  hasMetadataRecords,
  redactFileChunk,
} from '../security/authentication/redact-metadata-records.ts';
import { errorFrom, type PlainError, plainError } from './recording-tape.ts';
import { Action, PortResult, type Tape, tapedBoolean, tapedVoid } from './tape.ts';
import type { WrittenFile, WrittenFiles } from './written-files.ts';

type PlainCompletion = Omit<DiskCompletion, 'error'> & { readonly error: PlainError | null };

type OpenFile = {
  readonly path: string;
  readonly own: WrittenFile;
  /** Whether the file's records may contain secrets, which are redacted in the recording. */
  readonly mayHaveSecrets: boolean;
};

/** Returns a redacted copy of the same length, to be recorded in place of `bytes`. */
type Redact = (bytes: Uint8Array) => Buffer;

type ReadInFlight = {
  readonly target: Uint8Array;
  readonly positionBytes: number;
  readonly hide: Redact | undefined;
  /**
   * The file's entry in `WrittenFiles` if the broker wrote the requested bytes itself, so that they need not be recorded.
   * Otherwise null.
   */
  readonly own: WrittenFile | null;
};

/** Constant properties of a disk. They are recorded with each broker startup. */
export type DiskTraits = {
  readonly openFilesMax: number;
  /** The case-insensitive log directories. Missing in recordings of releases that did not detect them. */
  readonly caseInsensitiveDirs?: readonly string[];
  /** `DiskSpace.limitBytes`, or -1 if it is not fixed. Missing unless the data is in memory. */
  readonly spaceLimitBytes?: number | undefined;
};

const NO_COMPLETIONS: readonly DiskCompletion[] = [];

function tapedSpace(tape: Tape, disk: Disk, limitBytes: number | undefined): DiskSpace | undefined {
  if (limitBytes === undefined) return undefined;
  const isFixed = limitBytes !== -1;
  return {
    isFixed,
    get limitBytes(): number {
      return disk.space?.limitBytes ?? Math.max(limitBytes, 0);
    },
    measureLimit: () =>
      isFixed ? limitBytes : tape.number(PortResult.diskSpace, () => disk.space!.measureLimit()),
    get usedBytes(): number {
      return disk.space?.usedBytes ?? 0;
    },
    measure: () => tape.number(PortResult.diskSpace, () => disk.space!.measure()),
  };
}

export class TapedDisk implements Disk {
  readonly openFilesMax: number;
  readonly space: DiskSpace | undefined;
  private readonly caseInsensitiveDirs: readonly string[];
  private readonly tape: Tape;
  private readonly disk: Disk;
  private readonly own: WrittenFiles;
  private readonly passwords: PasswordRedactor;
  private readonly fileByHandle: Map<FileHandle, OpenFile>;
  private readonly readById: Map<number, ReadInFlight>;

  constructor(
    tape: Tape,
    disk: Disk,
    own: WrittenFiles,
    traits: DiskTraits,
    passwords: PasswordRedactor,
  ) {
    this.openFilesMax = traits.openFilesMax;
    this.space = tapedSpace(tape, disk, traits.spaceLimitBytes);
    this.caseInsensitiveDirs = traits.caseInsensitiveDirs ?? [];
    this.tape = tape;
    this.disk = disk;
    this.own = own;
    this.passwords = passwords;
    this.fileByHandle = new Map();
    this.readById = new Map();
  }

  set closeOne(close: () => boolean) {
    this.disk.closeOne = this.tape.closingFiles(close);
  }

  open(path: string, create: boolean): FileHandle {
    this.tape.output(Action.openFile, path);
    const file = this.tape.number(PortResult.diskOpen, () => this.disk.open(path, create));
    const own = this.own.open(path, () => this.sizeBytes(file));
    this.fileByHandle.set(file, { path, own, mayHaveSecrets: hasMetadataRecords(path) });
    return file;
  }

  close(file: FileHandle): void {
    this.fileByHandle.delete(file);
    tapedVoid(this.tape, PortResult.diskClose, () => this.disk.close(file));
  }

  sizeBytes(file: FileHandle): number {
    return this.tape.number(PortResult.diskSize, () => this.disk.sizeBytes(file));
  }

  write(
    file: FileHandle,
    positionBytes: number,
    buffers: readonly Uint8Array[],
    writeId: number,
  ): boolean {
    const opened = this.fileByHandle.get(file)!;
    this.noteWrite(opened, positionBytes, buffers);
    const isDone = tapedBoolean(this.tape, PortResult.diskWrite, () =>
      this.disk.write(file, positionBytes, buffers, writeId),
    );
    this.own.write(opened.own, positionBytes, buffers);
    return isDone;
  }

  writeSync(file: FileHandle, positionBytes: number, buffer: Uint8Array): void {
    const opened = this.fileByHandle.get(file)!;
    this.noteWrite(opened, positionBytes, [buffer]);
    tapedVoid(this.tape, PortResult.diskWrite, () =>
      this.disk.writeSync(file, positionBytes, buffer),
    );
    this.own.write(opened.own, positionBytes, [buffer]);
  }

  readSync(file: FileHandle, positionBytes: number, target: Uint8Array): number {
    const read = (): number => this.disk.readSync(file, positionBytes, target);
    return this.read(file, positionBytes, target, read)!;
  }

  tryRead(file: FileHandle, positionBytes: number, target: Uint8Array): number | null {
    const read = (): number | null => this.disk.tryRead(file, positionBytes, target);
    return this.read(file, positionBytes, target, read);
  }

  private read(
    file: FileHandle,
    positionBytes: number,
    target: Uint8Array,
    read: () => number | null,
  ): number | null {
    const opened = this.fileByHandle.get(file)!;
    const { own } = opened;
    if (positionBytes < own.startBytes) {
      return this.tape.read(PortResult.diskRead, target, read, this.hiding(opened, positionBytes));
    }
    const sizeBytes = this.tape.number(PortResult.diskReadOwn, () => read() ?? -1);
    if (sizeBytes < 0) return null;
    this.own.readInto(own, positionBytes, target.subarray(0, sizeBytes));
    return sizeBytes;
  }

  requestRead(file: FileHandle, positionBytes: number, target: Uint8Array, readId: number): void {
    tapedVoid(this.tape, PortResult.diskRequest, () =>
      this.disk.requestRead(file, positionBytes, target, readId),
    );
    const opened = this.fileByHandle.get(file)!;
    const { own } = opened;
    const hide = this.hiding(opened, positionBytes);
    const isOwn = positionBytes >= own.startBytes;
    this.readById.set(readId, { target, positionBytes, hide, own: isOwn ? own : null });
  }

  requestFlush(file: FileHandle, flushId: number): void {
    tapedVoid(this.tape, PortResult.diskRequest, () => this.disk.requestFlush(file, flushId));
  }

  requestFlushDirectory(path: string, flushId: number): void {
    tapedVoid(this.tape, PortResult.diskRequest, () =>
      this.disk.requestFlushDirectory(path, flushId),
    );
  }

  flushSync(file: FileHandle): void {
    tapedVoid(this.tape, PortResult.diskFlush, () => this.disk.flushSync(file));
  }

  flushDirectorySync(path: string): void {
    tapedVoid(this.tape, PortResult.diskFlush, () => this.disk.flushDirectorySync(path));
  }

  truncate(file: FileHandle, sizeBytes: number): void {
    const { path, own } = this.fileByHandle.get(file)!;
    this.tape.output(Action.truncate, `${path} to ${sizeBytes}`);
    tapedVoid(this.tape, PortResult.diskTruncate, () => this.disk.truncate(file, sizeBytes));
    this.own.truncate(own, sizeBytes);
  }

  ignoresCase(directory: string): boolean {
    return this.caseInsensitiveDirs.includes(directory);
  }

  exists(path: string): boolean {
    return tapedBoolean(this.tape, PortResult.diskExists, () => this.disk.exists(path));
  }

  isLink(path: string): boolean {
    return tapedBoolean(this.tape, PortResult.diskExists, () => this.disk.isLink?.(path) === true);
  }

  makeDirectory(path: string): void {
    this.tape.output(Action.makeDirectory, path);
    tapedVoid(this.tape, PortResult.diskMakeDirectory, () => this.disk.makeDirectory(path));
  }

  list(path: string, measured?: (name: string) => boolean): FileInfo[] {
    return this.tape.value(PortResult.diskList, () => this.disk.list(path, measured));
  }

  rename(from: string, to: string): void {
    this.tape.output(Action.rename, `${from} to ${to}`);
    tapedVoid(this.tape, PortResult.diskRename, () => this.disk.rename(from, to));
    this.own.rename(from, to);
  }

  remove(path: string): void {
    this.tape.output(Action.remove, path);
    tapedVoid(this.tape, PortResult.diskRemove, () => this.disk.remove(path));
    this.own.forget(path);
  }

  requestRemove(path: string, removeId: number): void {
    this.tape.output(Action.remove, path);
    tapedVoid(this.tape, PortResult.diskRequest, () => this.disk.requestRemove(path, removeId));
    this.own.forget(path);
  }

  removeDirectory(path: string): void {
    this.tape.output(Action.remove, path);
    tapedVoid(this.tape, PortResult.diskRemove, () => this.disk.removeDirectory(path));
    this.own.forgetDirectory(path);
  }

  readFile(path: string): Buffer | null {
    const hide = this.hiding({ path, mayHaveSecrets: hasMetadataRecords(path) }, 0);
    return this.tape.value(
      PortResult.diskReadFile,
      () => this.disk.readFile(path),
      (content) => (content === null || hide === undefined ? content : hide(content)),
    );
  }

  writeFileAtomic(path: string, content: Uint8Array, durable: boolean): void {
    this.tape.outputWithBytes(Action.replaceFile, path, [content]);
    tapedVoid(this.tape, PortResult.diskWriteFile, () =>
      this.disk.writeFileAtomic(path, content, durable),
    );
    this.own.forget(path);
  }

  totalSpaceBytes(path: string): number {
    return this.tape.number(PortResult.diskSpace, () => this.disk.totalSpaceBytes(path));
  }

  usableSpaceBytes(path: string): number {
    return this.tape.number(PortResult.diskSpace, () => this.disk.usableSpaceBytes(path));
  }

  takeCompletions(): readonly DiskCompletion[] {
    let taken = NO_COMPLETIONS;
    const count = this.tape.number(PortResult.diskCompletions, () => {
      taken = this.disk.takeCompletions();
      return taken.length;
    });
    if (count === 0) return NO_COMPLETIONS;
    const noted = this.tape.value(PortResult.diskCompletions, () => taken.map(plainCompletion));
    const completions = taken.length > 0 ? taken : noted.map(completionFrom);
    for (const completion of completions) {
      if (completion.kind === 'read') this.bringRead(completion);
    }
    return completions;
  }

  private bringRead({ readId, sizeBytes }: { readId: number; sizeBytes: number }): void {
    const { target, positionBytes, hide, own } = this.readById.get(readId)!;
    this.readById.delete(readId);
    if (own === null) this.tape.read(PortResult.diskRead, target, () => sizeBytes, hide);
    else this.own.readInto(own, positionBytes, target.subarray(0, sizeBytes));
  }

  private noteWrite(
    { path, mayHaveSecrets }: OpenFile,
    positionBytes: number,
    buffers: readonly Uint8Array[],
  ): void {
    const what = `${path} at ${positionBytes}`;
    const hasSecrets =
      mayHaveSecrets &&
      redactFileChunk(path, positionBytes, Buffer.concat(buffers), this.passwords!);
    if (hasSecrets) this.tape.output(Action.writeSecret, what);
    else this.tape.outputWithBytes(Action.write, what, buffers);
  }

  private hiding(
    { path, mayHaveSecrets }: Omit<OpenFile, 'own'>,
    positionBytes: number,
  ): Redact | undefined {
    const { passwords } = this;
    if (!mayHaveSecrets) return undefined;
    return (bytes) => {
      const copy = Buffer.from(bytes);
      redactFileChunk(path, positionBytes, copy, passwords);
      return copy;
    };
  }
}

function plainCompletion(completion: DiskCompletion): PlainCompletion {
  const { error } = completion;
  return { ...completion, error: error === null ? null : plainError(error) };
}

function completionFrom(plain: PlainCompletion): DiskCompletion {
  const error = plain.error === null ? null : errorFrom(plain.error);
  return { ...plain, error } as DiskCompletion;
}
