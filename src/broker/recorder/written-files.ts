/**
 * Tracks which bytes of its files a broker has written itself since startup. Reads of those bytes are not recorded,
 * because a replay stores them when the broker writes them.
 *
 * Only appends are tracked, which covers log segments. All other reads are recorded.
 */
import { partitionPoint } from '../../base/collections/binary-search.ts';
import { getOrMake } from '../../base/collections/maps.ts';

type Piece = { readonly startBytes: number; readonly sizeBytes: number; readonly storedAt: number };

export type WrittenFile = {
  /** File position from which all bytes were written by this broker instance. `Infinity` if the file is not tracked. */
  startBytes: number;
  endBytes: number;
  /** In a replay, the stored writes, in order and without gaps. */
  pieces: Piece[];
};

export interface WrittenBytes {
  /** Stores the buffers and returns their position in the store. */
  keep(buffers: readonly Uint8Array[]): number;
  readInto(target: Uint8Array, storedAt: number): void;
}

/** Stores nothing. Used while recording, when the real disk has the bytes. */
const NOWHERE: WrittenBytes = {
  keep: () => 0,
  readInto: () => {},
};

export class WrittenFiles {
  private readonly written: WrittenBytes;
  /** Files by directory and then by name, so that a directory can be renamed in one step. */
  private readonly byDirectory: Map<string, Map<string, WrittenFile>>;

  constructor(written: WrittenBytes = NOWHERE) {
    this.written = written;
    this.byDirectory = new Map();
  }

  /** Returns the entry of a file. `sizeBytes` is called only when the file is first opened. */
  open(path: string, sizeBytes: () => number): WrittenFile {
    const [directory, name] = splitPath(path);
    return getOrMake(this.filesIn(directory), name, () => {
      const size = sizeBytes();
      return { startBytes: size, endBytes: size, pieces: [] };
    });
  }

  /** Stops tracking a file that was removed or replaced. */
  forget(path: string): void {
    const [directory, name] = splitPath(path);
    this.byDirectory.get(directory)?.delete(name);
  }

  forgetDirectory(path: string): void {
    this.byDirectory.delete(path);
  }

  /** Follows the rename of a file or of a directory. */
  rename(from: string, to: string): void {
    const files = this.byDirectory.get(from);
    if (files !== undefined) {
      this.byDirectory.delete(from);
      this.byDirectory.set(to, files);
      return;
    }
    const [directory, name] = splitPath(from);
    const file = this.byDirectory.get(directory)?.get(name);
    this.forget(from);
    this.forget(to);
    const [toDirectory, toName] = splitPath(to);
    if (file !== undefined) this.filesIn(toDirectory).set(toName, file);
  }

  write(file: WrittenFile, positionBytes: number, buffers: readonly Uint8Array[]): void {
    if (positionBytes !== file.endBytes) {
      disown(file);
      return;
    }
    let sizeBytes = 0;
    for (let i = 0; i < buffers.length; i++) sizeBytes += buffers[i]!.length;
    if (this.written !== NOWHERE) {
      const storedAt = this.written.keep(buffers);
      file.pieces.push({ startBytes: positionBytes, sizeBytes, storedAt });
    }
    file.endBytes += sizeBytes;
  }

  truncate(file: WrittenFile, sizeBytes: number): void {
    if (sizeBytes > file.endBytes) {
      disown(file);
      return;
    }
    file.endBytes = sizeBytes;
    file.startBytes = Math.min(file.startBytes, sizeBytes);
    const kept = file.pieces.filter(({ startBytes }) => startBytes < sizeBytes);
    const last = kept.pop();
    if (last !== undefined) {
      const lastBytes = Math.min(last.sizeBytes, sizeBytes - last.startBytes);
      kept.push({ ...last, sizeBytes: lastBytes });
    }
    file.pieces = kept;
  }

  /**
   * Fills `target` from the stored writes in a replay. Does nothing while recording, when the disk has already filled
   * it.
   */
  readInto(file: WrittenFile, positionBytes: number, target: Uint8Array): void {
    const { pieces } = file;
    let i = Math.max(0, indexOfPiece(pieces, positionBytes));
    for (let done = 0; done < target.length && i < pieces.length; i++) {
      const { startBytes, sizeBytes, storedAt } = pieces[i]!;
      const skippedBytes = positionBytes + done - startBytes;
      const end = Math.min(target.length, done + sizeBytes - skippedBytes);
      this.written.readInto(target.subarray(done, end), storedAt + skippedBytes);
      done = end;
    }
  }

  private filesIn(directory: string): Map<string, WrittenFile> {
    return getOrMake(this.byDirectory, directory, () => new Map<string, WrittenFile>());
  }
}

function disown(file: WrittenFile): void {
  file.startBytes = Infinity;
  file.endBytes = Infinity;
  file.pieces = [];
}

/** Returns the index of the last stored write that starts at or before `positionBytes`, or -1 if there is none. */
function indexOfPiece(pieces: readonly Piece[], positionBytes: number): number {
  return partitionPoint(0, pieces.length, (i) => pieces[i]!.startBytes <= positionBytes) - 1;
}

function splitPath(path: string): readonly [string, string] {
  const at = path.lastIndexOf('/');
  return [path.slice(0, Math.max(0, at)), path.slice(at + 1)];
}
