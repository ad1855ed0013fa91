/**
 * The S3 requests of the S3 sink and of tiered storage. `aws4fetch` signs them; its own client would use `fetch` and retry.
 * Like the AWS SDK, the client adapts to the bucket's region, the server's clock and Object Lock (`s3-corrections.ts`).
 */
import { createHash, subtle } from 'node:crypto';
import type * as Aws from 'aws4fetch';
import type { BufferedResponse } from '../http/http-request.ts';
import {
  describeResponse,
  encodePath,
  type NewError,
  sendStorageRequest,
} from '../http/storage-request.ts';
import { loadOptionalPackage } from '../platform/optional-package.ts';
import { wallMs } from '../platform/real-time.ts';
import { yieldToEventLoop } from '../platform/timers.ts';
import { type Assumptions, bucketRegionOf, correctionFor } from './s3-corrections.ts';
import type { CredentialSource } from './s3-credentials.ts';

export type S3Options = {
  /** Returns the URL of the bucket in a region, without a slash at the end. */
  readonly bucketUrlIn: (region: string) => string;
  readonly region: string;
  readonly credentials: CredentialSource;
  /** Whether uploads have a `Content-MD5` header even if the bucket does not demand it. */
  readonly sendsDigest: boolean;
  /** The headers of each new object, such as its encryption and ACL. */
  readonly objectHeaders: Readonly<Record<string, string>>;
  /** The subject of the error message if `aws4fetch` is not installed, such as `the S3 sink connector`. */
  readonly neededBy: string;
  readonly newError: NewError;
};

type Request = {
  readonly method: string;
  readonly key: string;
  readonly query?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Buffer;
  /** Default: the client's signal. */
  readonly signal?: AbortSignal;
};

const ABORT_TIMEOUT_MS = 2000;
/** One attempt, and one more for each assumption that can be wrong. */
const ATTEMPTS_MAX = 4;
const DIGEST_SLICE_BYTES = 1024 * 1024;
/** The errors with status 400 or 409 for which S3 asks the client to try again. */
const TEMPORARY_CODE = /<Code>(RequestTimeout|OperationAborted|IncompleteBody)</;

export class S3Client {
  readonly #options: S3Options;
  readonly #signal: AbortSignal | undefined;
  readonly #aws: typeof Aws;
  readonly #newError: NewError;
  readonly #signingKeys = new Map<string, ArrayBuffer>();
  #assumptions: Assumptions;

  constructor(options: S3Options, signal?: AbortSignal) {
    this.#options = options;
    this.#signal = signal;
    this.#aws = loadOptionalPackage('aws4fetch', options.neededBy);
    this.#newError = options.newError;
    const { region, sendsDigest } = options;
    this.#assumptions = { region, sendsDigest, clockOffsetMs: 0 };
  }

  /**
   * Throws if the bucket does not exist, or not at this endpoint. Returns false if access is denied, as it is to a
   * writer without the right to list.
   */
  async checkBucket(): Promise<boolean> {
    const answer = await this.#send({ method: 'HEAD', key: '' });
    const { status } = answer;
    const url = this.#options.bucketUrlIn(this.#assumptions.region);
    if (status === 404) throw this.#newError(`Non-existent S3 bucket: ${url}`, false);
    if (status < 300 || status >= 400) return status !== 403;
    const region = bucketRegionOf(answer);
    const reason =
      region === null
        ? `S3 returned HTTP ${status}, a redirect`
        : `the bucket is in the region ${region}, which this endpoint does not serve`;
    throw this.#newError(`cannot use ${url}: ${reason}`, false);
  }

  async putObject(key: string, body: Buffer, metadata: Record<string, string> = {}): Promise<void> {
    await this.#put({ key, body, headers: { ...this.#options.objectHeaders, ...metadata } });
  }

  /** Returns the headers of an object, or null if it does not exist or may not be read. */
  async findHeaders(key: string): Promise<BufferedResponse['headers'] | null> {
    const { status, headers } = await this.#send({ method: 'HEAD', key });
    return status < 300 ? headers : null;
  }

  /** Reads an object, or a range of it that is not empty. */
  async getObject(
    key: string,
    range: { readonly position: number; readonly size: number } | null,
  ): Promise<Buffer> {
    const headers =
      range === null ? {} : { range: `bytes=${range.position}-${range.position + range.size - 1}` };
    return (await this.#expect({ method: 'GET', key, headers }, 'read')).body;
  }

  /** Reads an object that need not exist. */
  async findObject(key: string): Promise<Buffer | 'missing' | 'denied'> {
    const request = { method: 'GET', key };
    const answer = await this.#send(request);
    if (answer.status === 404) return 'missing';
    return answer.status === 403 ? 'denied' : this.#check(request, answer, 'read').body;
  }

  /** Succeeds if the object does not exist. S3 returns 204 for it, and Google Cloud Storage 404. */
  async deleteObject(key: string): Promise<void> {
    const request = { method: 'DELETE', key };
    const answer = await this.#send(request);
    if (answer.status === 404 && !answer.body.includes('<Code>NoSuchBucket<')) return;
    this.#check(request, answer, 'delete');
  }

  /** Starts a multipart upload and returns its id. */
  async createUpload(key: string, metadata: Record<string, string> = {}): Promise<string> {
    const answer = await this.#expect({
      method: 'POST',
      key,
      query: 'uploads=',
      headers: { ...this.#options.objectHeaders, ...metadata },
    });
    const id = /<UploadId>([^<]+)</.exec(answer.body.toString())?.[1];
    if (id === undefined)
      throw this.#newError(`expected an upload id, but ${describeResponse('S3', answer)}`, false);
    return id;
  }

  /** Uploads a part, which is numbered from 1, and returns its ETag. */
  async uploadPart(key: string, uploadId: string, number: number, body: Buffer): Promise<string> {
    const query = `partNumber=${number}&uploadId=${encodeURIComponent(uploadId)}`;
    return this.#put({ key, query, body });
  }

  async completeUpload(key: string, uploadId: string, etags: readonly string[]): Promise<void> {
    const parts = etags.map(
      (etag, index) => `<Part><PartNumber>${index + 1}</PartNumber><ETag>${etag}</ETag></Part>`,
    );
    const body = Buffer.from(
      `<CompleteMultipartUpload>${parts.join('')}</CompleteMultipartUpload>`,
    );
    const answer = await this.#expect({
      method: 'POST',
      key,
      query: `uploadId=${encodeURIComponent(uploadId)}`,
      body,
    });
    // S3 sends the status before it assembles the object, so a failure can arrive with status 200.
    if (answer.body.includes('<Error>')) throw this.#newError(describeResponse('S3', answer), true);
    // A response that ends after the status does not say whether the object exists.
    if (!answer.body.includes('<CompleteMultipartUploadResult'))
      throw this.#newError(
        `expected the result of the upload, but ${describeResponse('S3', answer)}`,
        true,
      );
  }

  async abortUpload(key: string, uploadId: string): Promise<void> {
    const signal = AbortSignal.timeout(ABORT_TIMEOUT_MS);
    await this.#send({
      method: 'DELETE',
      key,
      query: `uploadId=${encodeURIComponent(uploadId)}`,
      signal,
    });
  }

  /** Returns the ETag. Its absence shows a server that is not S3, such as a web console that answers 200 to any request. */
  async #put(request: Omit<Request, 'method'>): Promise<string> {
    const answer = await this.#expect({ method: 'PUT', ...request });
    if (answer.headers.etag !== undefined) return answer.headers.etag;
    throw this.#newError(
      `cannot write ${request.key}: expected an ETag, but ${describeResponse('S3', answer)}`,
      false,
    );
  }

  async #expect(request: Request, action: string = 'write'): Promise<BufferedResponse> {
    return this.#check(request, await this.#send(request), action);
  }

  #check(request: Request, answer: BufferedResponse, action: string): BufferedResponse {
    if (answer.status < 300) return answer;
    const message = `cannot ${action} ${request.key}: ${describeResponse('S3', answer)}`;
    throw this.#newError(message, TEMPORARY_CODE.test(answer.body.toString()));
  }

  /** Repeats a request that was refused because of a wrong assumption. Later requests use the corrected one. */
  async #send(request: Request): Promise<BufferedResponse> {
    for (let attempt = 1; ; attempt++) {
      const assumed = this.#assumptions;
      const answer = await this.#sendOnce(request, assumed);
      const correction = correctionFor(answer, assumed, wallMs());
      if (correction !== null && attempt < ATTEMPTS_MAX) {
        this.#assumptions = { ...this.#assumptions, ...correction };
        continue;
      }
      if (answer.status !== 403 || !answer.body.includes('<Code>RequestTimeTooSkewed<'))
        return answer;
      throw this.#newError(`check this machine's clock: ${describeResponse('S3', answer)}`, true);
    }
  }

  async #sendOnce(
    { method, key, query, headers, body = Buffer.alloc(0), signal }: Request,
    { region, sendsDigest, clockOffsetMs }: Assumptions,
  ): Promise<BufferedResponse> {
    const bucketUrl = this.#options.bucketUrlIn(region);
    const { accessKeyId, secretAccessKey, sessionToken } = await this.#options.credentials();
    const signer = new this.#aws.AwsV4Signer({
      accessKeyId,
      secretAccessKey,
      ...(sessionToken !== undefined && { sessionToken }),
      method,
      region,
      service: 's3',
      url: `${bucketUrl}/${encodePath(key)}${query === undefined ? '' : `?${query}`}`,
      headers: {
        ...headers,
        ...(sendsDigest &&
          (method === 'PUT' || body.length > 0) && { 'content-md5': await md5Of(body) }),
        // This digest runs in the thread pool: hashing a large part would block a broker's event loop.
        'x-amz-content-sha256': Buffer.from(await subtle.digest('SHA-256', body)).toString('hex'),
      },
      datetime: new Date(wallMs() + clockOffsetMs).toISOString().replace(/[:-]|\.\d{3}/g, ''),
      cache: this.#signingKeys,
    });
    const signed = await signer.sign();
    return sendStorageRequest(
      'S3',
      signed.url,
      {
        method,
        headers: Object.fromEntries(signed.headers),
        body,
        signal: signal ?? this.#signal,
      },
      this.#newError,
    );
  }
}

/** Hashes in slices, so that a large part does not block a broker's event loop. The thread pool offers no MD5. */
async function md5Of(body: Buffer): Promise<string> {
  const hash = createHash('md5');
  for (let at = 0; at < body.length; at += DIGEST_SLICE_BYTES) {
    if (at > 0) await yieldToEventLoop();
    hash.update(body.subarray(at, at + DIGEST_SLICE_BYTES));
  }
  return hash.digest('base64');
}

/** Returns the URL of a bucket, or null if virtual-hosted addressing is impossible, as with an IP address. */
export function bucketUrlOf(
  bucket: string,
  region: string,
  endpoint: string | null,
  isPathStyle: boolean,
): string | null {
  const domain = region.startsWith('cn-') ? 'amazonaws.com.cn' : 'amazonaws.com';
  const { protocol, host, pathname } = new URL(endpoint || `https://s3.${region}.${domain}`);
  const path = pathname.replace(/\/+$/, '');
  const url = isPathStyle
    ? `${protocol}//${host}${path}/${bucket}`
    : `${protocol}//${bucket}.${host}${path}`;
  return URL.canParse(url) ? url : null;
}
