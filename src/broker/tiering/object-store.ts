/**
 * The object store port. `runtime/tiering` implements it on S3 and on a directory, and the simulator with injected
 * faults. Every request ends with one completion in a later tick. Requests may complete in any order.
 *
 * A successful put is durable. A failed put or delete may still have taken effect, and may be repeated.
 */
import type { ByteRange } from '../core/tiering/object-layout.ts';

/** The content of a new object. The store reads a file itself, so that segments do not pass through the tick. */
export type ObjectSource = Buffer | { readonly path: string; readonly sizeBytes: number };

export type ObjectRequest =
  /** Reads the whole object if `range` is null. The result is shorter than the range if the object ends in it. */
  | {
      readonly kind: 'get';
      readonly key: string;
      readonly range: ByteRange | null;
      /** A buffer of the range's size that the store may use for the result. It must not write to it after a success. */
      readonly target?: Buffer | undefined;
    }
  | { readonly kind: 'put'; readonly key: string; readonly source: ObjectSource }
  /** Reads a small object that need not exist. The result is empty if it does not. */
  | { readonly kind: 'find'; readonly key: string }
  /** Writes a small object atomically, without waiting for uploads. */
  | { readonly kind: 'replace'; readonly key: string; readonly content: Buffer }
  /** A missing object is not an error. */
  | { readonly kind: 'delete'; readonly key: string };

/** A temporary failure is an outage. A permanent one, such as a missing object or denied access, needs an operator. */
export type StoreFailure = { readonly message: string; readonly isTemporary: boolean };

export type ObjectCompletion = {
  readonly requestId: number;
  /** The bytes of a get or find, which the broker may keep. Empty for other requests. */
  readonly result: Buffer | StoreFailure;
};

export interface ObjectStore {
  /** Starts a request and returns its id. */
  start(request: ObjectRequest): number;
  takeCompletions(): readonly ObjectCompletion[];
}
