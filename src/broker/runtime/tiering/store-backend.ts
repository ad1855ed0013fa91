/** The operations of an object store as promises. */
import { messageOf } from '../../../base/error-message.ts';
import type { ByteRange } from '../../core/tiering/object-layout.ts';
import type { StoreFailure } from '../../tiering/object-store.ts';

/** The content of a new object. `read` returns exactly the requested bytes, or rejects. */
export type Content = {
  readonly sizeBytes: number;
  read(position: number, sizeBytes: number): Promise<Buffer>;
};

export interface StoreBackend {
  /** Rejects if the bucket or directory does not exist. */
  check(): Promise<void>;
  /** `target` is a buffer of the range's size, which the backend may use for the result. */
  get(key: string, range: ByteRange | null, target?: Buffer): Promise<Buffer>;
  put(key: string, content: Content): Promise<void>;
  /** Reads a whole object, or returns null if it does not exist. */
  find(key: string): Promise<Buffer | null>;
  /** Writes a small object atomically. */
  replace(key: string, content: Buffer): Promise<void>;
  delete(key: string): Promise<void>;
}

export class StoreError extends Error {
  readonly isTemporary: boolean;

  constructor(message: string, isTemporary: boolean, options?: ErrorOptions) {
    super(message, options);
    this.isTemporary = isTemporary;
  }
}

const PERMANENT_FILE_ERROR = /^E(NOENT|NOTDIR|ISDIR|ACCES|PERM|ROFS|EXIST|NAMETOOLONG)$/;

export function failureOf(error: unknown): StoreFailure {
  const { code = '' } = error as NodeJS.ErrnoException;
  const isTemporary =
    error instanceof StoreError ? error.isTemporary : !PERMANENT_FILE_ERROR.test(code);
  return { message: messageOf(error), isTemporary };
}

/** Yields the content in parts of `partBytes`. */
export async function* partsOf(content: Content, partBytes: number): AsyncGenerator<Buffer> {
  for (let position = 0; position < content.sizeBytes; position += partBytes) {
    yield await content.read(position, Math.min(partBytes, content.sizeBytes - position));
  }
}
