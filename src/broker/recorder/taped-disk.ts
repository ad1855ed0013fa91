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
import type { ConnectRedactor } from './connect-redactor.ts';
import { errorFrom, type PlainError, plainError } from './recording-tape.ts';
import { Action, hidesRecords, PortResult, type Tape, tapedBoolean, tapedVoid } from './tape.ts';
import type { WrittenFile, WrittenFiles } from './written-files.ts';

type PlainCompletion = Omit<DiskCompletion, 'error'> & { readonly error: PlainError | null };

type OpenFile = {
  readonly path: string;
  readonly own: WrittenFile;
  /** Whether the file's records may contain secrets, which are redacted in the recording. */
  readonly mayHaveSecrets: boolean;
  /** Whether the file is a segment of a topic, which can hold the secrets of connectors. */
  readonly isSegment: boolean;
  /** The result of `ConnectRedactor.readSegment`. Undefined until a read needs it, and after a truncation. */
  redacted?: Buffer | null | undefined;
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

/** Also matches the suffixes of compaction and deletion. */
const SEGMENT = /\/\d+\.log[^/]*$/;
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
  private readonly connect: ConnectRedactor | null;
  private readonly fileByHandle: Map<FileHandle, OpenFile>;
  private readonly readById: Map<number, ReadInFlight>;

  constructor(
    tape: Tape,
    disk: Disk,
    own: WrittenFiles,
    traits: DiskTraits,
    passwords: PasswordRedactor,
    connect: ConnectRedactor | null = null,
  ) {
    this.openFilesMax = traits.openFilesMax;
    this.space = tapedSpace(tape, disk, traits.spaceLimitBytes);
    this.caseInsensitiveDirs = traits.caseInsensitiveDirs ?? [];
    this.tape = tape;
    this.disk = disk;
    this.own = own;
    this.passwords = passwords;
    this.connect = connect;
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
    const mayHaveSecrets = hasMetadataRecords(path);
    const isSegment = !mayHaveSecrets && SEGMENT.test(path);
    this.fileByHandle.set(file, { path, own, mayHaveSecrets, isSegment });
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
    const { own } = this.fileByHandle.get(file)!;
    if (positionBytes < own.startBytes) {
      return this.tape.read(
        PortResult.diskRead,
        target,
        read,
        this.hidingRead(file, positionBytes, target),
      );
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
    const { own } = this.fileByHandle.get(file)!;
    const isOwn = positionBytes >= own.startBytes;
    const hide = isOwn ? undefined : this.hidingRead(file, positionBytes, target);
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
    const opened = this.fileByHandle.get(file)!;
    const { path, own } = opened;
    opened.redacted = undefined;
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

  private noteWrite(opened: OpenFile, positionBytes: number, buffers: readonly Uint8Array[]): void {
    const { path, mayHaveSecrets, isSegment } = opened;
    const what = `${path} at ${positionBytes}`;
    const hasSecrets = mayHaveSecrets
      ? redactFileChunk(path, positionBytes, Buffer.concat(buffers), this.passwords)
      : isSegment && hidesRecords(this.tape, this.connect);
    if (hasSecrets) this.tape.output(Action.writeSecret, what);
    else this.tape.outputWithBytes(Action.write, what, buffers);
  }

  /** A read can begin inside a batch, so a segment of Connect's topics is redacted as a whole. */
  private hidingRead(
    file: FileHandle,
    positionBytes: number,
    target: Uint8Array,
  ): Redact | undefined {
    const opened = this.fileByHandle.get(file)!;
    if (!opened.isSegment || this.connect === null) return this.hiding(opened, positionBytes);
    const knownBytes = opened.redacted === null ? Infinity : (opened.redacted?.length ?? -1);
    if (knownBytes < positionBytes + target.length)
      opened.redacted = this.connect.readSegment(this.disk, file);
    const { redacted } = opened;
    if (redacted == null) return undefined;
    return ({ length }) => Buffer.concat([redacted.subarray(positionBytes)], length);
  }

  private hiding(
    { path, mayHaveSecrets }: Pick<OpenFile, 'path' | 'mayHaveSecrets'>,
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
