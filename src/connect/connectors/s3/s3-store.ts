/** Stores the files of a Kafka partition as S3 objects. An object is visible as soon as it is complete. */

import type { S3Client } from '../../../s3/s3-client.ts';
import type { PendingFile } from '../storage/pending-file.ts';
import type { PartitionStore } from '../storage/storage-task.ts';

/** `hasLastPart`: all parts are uploaded. S3 rejects a part that is sent again after the upload was completed. */
type Upload = { readonly id: string; readonly etags: string[]; hasLastPart: boolean };

export class S3Store implements PartitionStore {
  /** The consumer group has the offset. After a crash, files are written again under the same keys. */
  readonly nextOffset: null = null;
  readonly #client: S3Client;
  readonly #keyOf: (file: PendingFile) => string;
  readonly #uploads = new Map<PendingFile, Upload>();

  constructor(client: S3Client, keyOf: (file: PendingFile) => string) {
    this.#client = client;
    this.#keyOf = keyOf;
  }

  async upload(file: PendingFile, bytes: Buffer, isLast: boolean): Promise<void> {
    const key = this.#keyOf(file);
    if (isLast && !this.#uploads.has(file)) return this.#client.putObject(key, bytes);
    const upload = this.#uploads.get(file) ?? {
      id: await this.#client.createUpload(key),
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

  async commit(): Promise<void> {}

  async discard(): Promise<void> {
    await Promise.all(
      [...this.#uploads].map(([file, { id }]) => this.#client.abortUpload(this.#keyOf(file), id)),
    );
  }
}
