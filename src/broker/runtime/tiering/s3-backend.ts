/** An object store in an S3 bucket. A large object is uploaded in parts, of which one is in memory at a time. */
import { randomUUID } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { UserError } from '../../../base/user-error.ts';
import { bucketUrlOf, S3Client, type S3Options } from '../../../s3/s3-client.ts';
import { findCredentialSource } from '../../../s3/s3-credentials.ts';
import type { ByteRange } from '../../core/tiering/object-layout.ts';
import type { S3Settings } from '../../core/tiering/tier-settings.ts';
import {
  type Content,
  failureOf,
  partsOf,
  type StoreBackend,
  StoreError,
} from './store-backend.ts';

const NEEDED_BY = 'tiered storage on S3';
const PART_ATTEMPTS_MAX = 3;

export class S3Backend implements StoreBackend {
  private readonly client: S3Client;
  private readonly partBytes: number;

  /** Throws a `UserError` if a package or the credentials are missing. */
  constructor(settings: S3Settings, signal: AbortSignal) {
    const { bucket, region, endpoint, isPathStyle, storageClass, provider, keys } = settings;
    const newError = (message: string, isTemporary: boolean, options?: ErrorOptions): Error =>
      new StoreError(message, isTemporary, options);
    if (bucketUrlOf(bucket, region, endpoint, isPathStyle) === null)
      throw new UserError(`the S3 endpoint ${endpoint} needs path-style access`);
    const advice =
      'Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or give the broker an AWS profile or role';
    const credentials = findCredentialSource({
      provider,
      keys,
      role: null,
      region,
      neededBy: NEEDED_BY,
      advice,
      newError,
    });
    if (credentials === null) throw new UserError(`${NEEDED_BY} has no credentials. ${advice}`);
    const objectHeaders = storageClass === null ? {} : { 'x-amz-storage-class': storageClass };
    const options: S3Options = {
      bucketUrlIn: (it) => bucketUrlOf(bucket, it, endpoint, isPathStyle)!,
      region,
      credentials,
      sendsDigest: settings.sendsDigest,
      objectHeaders,
      neededBy: NEEDED_BY,
      newError,
    };
    // Every request in flight listens to the signal.
    setMaxListeners(0, signal);
    this.client = new S3Client(options, signal);
    this.partBytes = settings.partBytes;
  }

  /** A denial counts as temporary, so that it only causes a warning: the credentials may still suffice for objects. */
  async check(): Promise<void> {
    if (await this.client.checkBucket()) return;
    const advice = 'the credentials are wrong, or lack the right s3:ListBucket';
    throw new StoreError(`S3 denies access to the bucket: ${advice}`, true);
  }

  async get(key: string, range: ByteRange | null): Promise<Buffer> {
    checkKey(key);
    return this.client.getObject(key, range);
  }

  async find(key: string): Promise<Buffer | null> {
    checkKey(key);
    const { client } = this;
    let found = await client.findObject(key);
    if (found === 'denied') {
      if (await client.checkBucket()) return client.getObject(key, null);
      // Without s3:ListBucket, S3 denies the read of a missing object. A probe shows that an existing one is readable.
      const probe = `${key}.${randomUUID()}.tmp`;
      await client.putObject(probe, Buffer.from('probe'));
      await client.getObject(probe, null).finally(() => client.deleteObject(probe).catch(() => {}));
      found = await client.findObject(key);
    }
    return Buffer.isBuffer(found) ? found : null;
  }

  async replace(key: string, content: Buffer): Promise<void> {
    checkKey(key);
    return this.client.putObject(key, content);
  }

  async put(key: string, content: Content): Promise<void> {
    checkKey(key);
    const { client, partBytes } = this;
    if (content.sizeBytes <= partBytes)
      return client.putObject(key, await content.read(0, content.sizeBytes));
    const uploadId = await client.createUpload(key);
    try {
      const etags: string[] = [];
      for await (const part of partsOf(content, partBytes)) {
        etags.push(await this.uploadPart(key, uploadId, etags.length + 1, part));
      }
      await client.completeUpload(key, uploadId, etags);
    } catch (error) {
      await client.abortUpload(key, uploadId).catch(() => {});
      throw error;
    }
  }

  async delete(key: string): Promise<void> {
    checkKey(key);
    return this.client.deleteObject(key);
  }

  /** Repeats a part, because the broker would repeat the whole segment. */
  private async uploadPart(
    key: string,
    uploadId: string,
    number: number,
    part: Buffer,
  ): Promise<string> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.client.uploadPart(key, uploadId, number, part);
      } catch (error) {
        if (attempt === PART_ATTEMPTS_MAX || !failureOf(error).isTemporary) throw error;
      }
    }
  }
}

/** A key comes from the metadata topic, which clients may be able to write. In a URL, `..` can select another bucket. */
function checkKey(key: string): void {
  if (key.split('/').includes('..'))
    throw new StoreError(`the key ${key} lies outside the remote tier`, false);
}
