/** Stores the files of a Kafka partition as S3 objects. An object is visible as soon as it is complete. */

import type { S3Client } from '../../../s3/s3-client.ts';
import { ConnectError } from '../../data/errors.ts';
import type { Rotation } from '../storage/partition-writer.ts';
import type { PendingFile } from '../storage/pending-file.ts';
import type { PartitionStore } from '../storage/storage-task.ts';

/** `hasLastPart`: all parts are uploaded. S3 rejects a part that is sent again after the upload was completed. */
type Upload = { readonly id: string; readonly etags: string[]; hasLastPart: boolean };

/** The user metadata in which an object has the timestamp of its first record. */
const FIRST_TIMESTAMP = 'x-amz-meta-first-record-timestamp';

export class S3Store implements PartitionStore {
  /** The consumer group has the offset. After a crash, files are written again under the same keys. */
  readonly nextOffset: null = null;
  readonly #client: S3Client;
  readonly #keyOf: (file: PendingFile) => string;
  readonly #uploads = new Map<PendingFile, Upload>();
  /** The offset from which files have no objects yet. It is unknown until a whole rotation has found none. */
  #newFromOffset: number | null = null;
  #hasFoundObject = false;

  constructor(client: S3Client, keyOf: (file: PendingFile) => string) {
    this.#client = client;
    this.#keyOf = keyOf;
  }

  async upload(file: PendingFile, bytes: Buffer, isLast: boolean): Promise<void> {
    const key = this.#keyOf(file);
    const metadata = { [FIRST_TIMESTAMP]: String(file.firstTimestamp) };
    if (!this.#uploads.has(file)) {
      if (file.firstOffset < (this.#newFromOffset ?? Infinity)) await this.#checkReplaceable(file);
      if (isLast) return this.#client.putObject(key, bytes, metadata);
    }
    const upload = this.#uploads.get(file) ?? {
      id: await this.#client.createUpload(key, metadata),
      etags: [],
      hasLastPart: false,
    };
    this.#uploads.set(file, upload);
    if (!upload.hasLastPart && bytes.length > 0)
      upload.etags.push(
        await this.#client.uploadPart(key, upload.id, upload.etags.length + 1, bytes),
      );
    upload.hasLastPart = isLast;
    if (!isLast) return;
    await this.#client.completeUpload(key, upload.id, upload.etags);
    this.#uploads.delete(file);
  }

  async commit({ nextOffset }: Rotation): Promise<void> {
    this.#newFromOffset = this.#hasFoundObject
      ? null
      : Math.max(this.#newFromOffset ?? 0, nextOffset);
    this.#hasFoundObject = false;
  }

  async discard(): Promise<void> {
    await Promise.all(
      [...this.#uploads].map(([file, { id }]) => this.#client.abortUpload(this.#keyOf(file), id)),
    );
  }

  /** An object may be written again with the same records, but other records at its offset must not replace it. */
  async #checkReplaceable(file: PendingFile): Promise<void> {
    const key = this.#keyOf(file);
    const headers = await this.#client.findHeaders(key);
    this.#hasFoundObject ||= headers !== null;
    const stored = headers?.[FIRST_TIMESTAMP];
    if (stored === undefined || stored === String(file.firstTimestamp)) return;
    throw new ConnectError(
      `The object ${key} has other records, so their topic was recreated, truncated or restored. ` +
        "Move the topic's objects away, or change topics.dir",
    );
  }
}
