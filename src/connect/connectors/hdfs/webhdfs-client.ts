/** A client of Hadoop's WebHDFS REST API, with simple authentication or Kerberos. */

import type { BufferedResponse } from '../../../http/http-request.ts';
import { nowMs } from '../../../platform/real-time.ts';
import { ConnectError, RetriableError } from '../../data/errors.ts';
import { describeResponse, encodePath, jsonOf, sendRequest } from '../http-request.ts';

export type FileStatus = { readonly pathSuffix: string; readonly type: 'FILE' | 'DIRECTORY' };
type Parameters = Readonly<Record<string, string>>;

/**
 * The exceptions of a NameNode that is starting, failing over or recovering a lease, of missing DataNodes, and of a
 * DataNode that lost its connection to another node. WebHDFS returns them with status 403, as it does permanent ones.
 */
const TEMPORARY = [
  'SafeMode',
  'safe mode',
  'Standby',
  'Retriable',
  'AlreadyBeingCreated',
  'RecoveryInProgress',
  'ConnectException',
  'EOFException',
  'SocketException',
  'TimeoutException',
  'Failed on local exception',
  'BlockMissingException',
  'Failed to find datanode',
  'could only be written',
  'startup mode',
];

/** Starts the Kerberos exchange of one request, in which the client and the NameNode prove their identities. */
export type Negotiator = () => Promise<{
  /** The request's `Authorization` header. */
  readonly authorization: string;
  /** Throws unless the response's `WWW-Authenticate` header comes from the NameNode's principal. */
  verify(header: string | undefined): void;
}>;

/** With Kerberos, the client gets a delegation token for its requests, and replaces it every `tokenMs`. */
export type HdfsLogin =
  | { readonly user: string }
  | { readonly negotiator: Negotiator; readonly tokenMs: number };

/** A path, or the parent of a new file, does not exist. */
export class NotFoundError extends ConnectError {}

export class WebHdfsClient {
  readonly #origin: string;
  readonly #login: HdfsLogin;
  readonly #signal: AbortSignal;
  #token: { readonly text: Promise<string>; readonly dueMs: number } | null = null;

  constructor(origin: string, login: HdfsLogin, signal: AbortSignal) {
    this.#origin = origin;
    this.#login = login;
    this.#signal = signal;
  }

  async makeDirectories(path: string): Promise<void> {
    if (!isSuccess(await this.#send('PUT', path, { op: 'MKDIRS' }))) throw refusal('MKDIRS', path);
  }

  /** Creates or replaces a file. Throws `NotFoundError` if its directory does not exist. */
  async write(path: string, bytes: Buffer): Promise<void> {
    const parameters = { op: 'CREATE', overwrite: 'true', createparent: 'false' };
    const answer = await this.#send('PUT', path, parameters, bytes);
    if (answer.status !== 201) throw unexpected(`that ${path} is created`, answer);
  }

  /** Returns null if the file does not exist. */
  async read(path: string): Promise<Buffer | null> {
    return (await orNull(this.#send('GET', path, { op: 'OPEN' })))?.body ?? null;
  }

  async exists(path: string): Promise<boolean> {
    const answer = await orNull(this.#send('GET', path, { op: 'GETFILESTATUS' }));
    if (answer === null) return false;
    if (answer.body.includes('"FileStatus"')) return true;
    throw unexpected(`the status of ${path}`, answer);
  }

  /** Lists a directory page by page. A missing directory is empty. */
  async *list(path: string): AsyncGenerator<FileStatus> {
    type Page = {
      partialListing: { FileStatuses: { FileStatus: FileStatus[] } };
      remainingEntries: number;
    };
    for (let after: Parameters | null = {}; after !== null; ) {
      const answer: BufferedResponse | null = await orNull(
        this.#send('GET', path, { op: 'LISTSTATUS_BATCH', ...after }),
      );
      if (answer === null) return;
      const page: Page | undefined = jsonOf<{ DirectoryListing?: Page }>(
        'HDFS',
        answer,
      ).DirectoryListing;
      if (page === undefined) throw unexpected(`a listing of ${path}`, answer);
      const entries = page.partialListing.FileStatuses.FileStatus;
      const last = entries.at(-1)?.pathSuffix;
      if (last !== undefined && last === after['startafter'])
        throw new ConnectError(`HDFS returned the same page of ${path} twice`);
      yield* entries;
      // The documented spelling is `startAfter`, but the NameNode rewrites a query with upper-case names,
      // and file names do not survive that.
      after = page.remainingEntries > 0 && last !== undefined ? { startafter: last } : null;
    }
  }

  /** Renames a file atomically, and replaces the target. Throws `NotFoundError` if the source does not exist. */
  async rename(source: string, destination: string): Promise<void> {
    const parameters = { op: 'RENAME', destination, renameoptions: 'OVERWRITE' };
    if (isSuccess(await this.#send('PUT', source, parameters))) return;
    if (!(await this.exists(source)))
      throw new NotFoundError(`RENAME ${source} failed: it does not exist`);
    throw refusal('RENAME', `${source} to ${destination}`);
  }

  /** Moves the content of the sources to the end of the target, atomically. All must be in one directory. */
  async concat(target: string, sources: readonly string[]): Promise<void> {
    const answer = await this.#send('POST', target, { op: 'CONCAT', sources: sources.join(',') });
    if (!isSuccess(answer)) throw refusal('CONCAT', target);
  }

  /** Removes a file or directory, if it exists. */
  async remove(path: string): Promise<void> {
    const answer = await this.#send('DELETE', path, { op: 'DELETE', recursive: 'true' });
    if (!isSuccess(answer) && (await this.exists(path))) throw refusal('DELETE', path);
  }

  /**
   * Returns the query parameter that identifies the caller. One token serves many requests: for a request with SPNEGO,
   * the NameNode would create and store a new token for each file.
   */
  async #identity(): Promise<Parameters> {
    const login = this.#login;
    if ('user' in login) return { 'user.name': login.user };
    if (this.#token === null || nowMs() >= this.#token.dueMs) {
      const text = this.#fetchToken(login.negotiator).catch((error) => {
        this.#token = null;
        throw error;
      });
      this.#token = { text, dueMs: nowMs() + login.tokenMs };
    }
    return { delegation: await this.#token.text };
  }

  async #fetchToken(negotiator: Negotiator): Promise<string> {
    const url = new URL(`${this.#origin}/webhdfs/v1/?op=GETDELEGATIONTOKEN`);
    const { authorization, verify } = await negotiator();
    const answer = await sendRequest('HDFS', url, {
      method: 'GET',
      headers: { authorization },
      body: null,
      signal: this.#signal,
    });
    if (answer.status >= 300) throw failure('GETDELEGATIONTOKEN', answer);
    verify(answer.headers['www-authenticate']);
    const text = jsonOf<{ Token?: { urlString?: unknown } | null } | null>('HDFS', answer)?.Token
      ?.urlString;
    if (typeof text === 'string') return text;
    throw new ConnectError('HDFS returned no delegation token: check that it uses Kerberos');
  }

  /** The NameNode redirects a request for a file's content to a DataNode, which alone receives the body. */
  async #send(
    method: string,
    path: string,
    parameters: Parameters,
    body: Buffer | null = null,
  ): Promise<BufferedResponse> {
    const query = Object.entries({ ...parameters, ...(await this.#identity()) }).map(
      ([name, value]) => `${name}=${encodeURIComponent(value)}`,
    );
    const url = new URL(`${this.#origin}/webhdfs/v1${encodePath(path)}?${query.join('&')}`);
    const request = {
      method,
      headers: { 'content-type': 'application/octet-stream' },
      signal: this.#signal,
    };
    let answer = await sendRequest('HDFS', url, { ...request, body: null });
    const { location } = answer.headers;
    if (answer.status === 307 && location !== undefined) {
      const dataNode = new URL(location, url);
      if (url.protocol === 'https:' && dataNode.protocol !== 'https:')
        throw new ConnectError(`HDFS redirected to ${dataNode.origin}, which does not use TLS`);
      answer = await sendRequest('an HDFS DataNode', dataNode, { ...request, body });
    } else if (body !== null && answer.status < 300) throw unexpected('a redirect', answer);
    if (answer.status < 300) return answer;
    const what = `${parameters['op']} ${path}`;
    if ('user' in this.#login) {
      if (answer.status !== 401) throw failure(what, answer);
      throw new ConnectError(
        `${what} failed: HDFS requires authentication: set hdfs.authentication.kerberos=true`,
      );
    }
    if (!answer.body.includes('InvalidToken')) throw failure(what, answer);
    // The token has expired or was cancelled, or the NameNode has lost it. The retry gets a new one.
    this.#token = null;
    throw new RetriableError(`${what} failed: HDFS no longer accepts the delegation token`);
  }
}

function failure(what: string, answer: BufferedResponse): Error {
  const message = `${what} failed: ${describeResponse('HDFS', answer)}`;
  if (answer.body.includes('FileNotFoundException')) return new NotFoundError(message);
  return TEMPORARY.some((text) => answer.body.includes(text))
    ? new RetriableError(message)
    : new ConnectError(message);
}

/** Some operations report a failure as `{"boolean":false}` with status 200. Others have no body when they succeed. */
function isSuccess(answer: BufferedResponse): boolean {
  return (
    answer.body.length === 0 ||
    jsonOf<{ boolean?: unknown } | null>('HDFS', answer)?.boolean === true
  );
}

function refusal(operation: string, subject: string): ConnectError {
  return new ConnectError(`${operation} ${subject} failed: HDFS returned false, without a reason`);
}

function unexpected(expectation: string, answer: BufferedResponse): ConnectError {
  return new ConnectError(`expected ${expectation}, but ${describeResponse('HDFS', answer)}`);
}

function orNull(request: Promise<BufferedResponse>): Promise<BufferedResponse | null> {
  return request.catch((error) => (error instanceof NotFoundError ? null : Promise.reject(error)));
}
