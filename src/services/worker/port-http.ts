/**
 * The request and response objects that a service sees in its worker thread: the parts of `IncomingMessage` and
 * `ServerResponse` that fastify and our routes use. The socket stays in the broker's thread.
 *
 * Fastify's own `inject` (light-my-request) does not fit: it has no backpressure and reports no disconnect.
 */
import type { IncomingHttpHeaders, OutgoingHttpHeader, OutgoingHttpHeaders } from 'node:http';
import type { FromWorker, Post, RequestHead } from './messages.ts';
import { PortReader, PortWriter } from './port-streams.ts';

export class PortRequest extends PortReader {
  readonly method: string;
  /** The request URL. It is writable because Fastify's `rewriteUrl` assigns to it. */
  url: string;
  readonly headers: IncomingHttpHeaders;
  /**
   * A stand-in for the socket, which stays in the broker's thread. `destroyed` becomes true when the client
   * disconnects.
   */
  readonly socket: { destroyed: boolean; readonly encrypted: boolean };

  constructor(
    id: number,
    post: Post<FromWorker>,
    { method, url, headers, encrypted }: RequestHead,
  ) {
    super(id, post);
    this.method = method;
    this.url = url;
    this.headers = headers;
    this.socket = { destroyed: false, encrypted };
  }
}

export class PortResponse extends PortWriter {
  statusCode: number;
  headersSent: boolean;
  private readonly headers: Map<string, OutgoingHttpHeader>;
  private readonly postHead: (isFlushed: boolean) => void;

  constructor(id: number, post: Post<FromWorker>) {
    super(id, post);
    this.statusCode = 200;
    this.headersSent = false;
    this.headers = new Map();
    this.postHead = (isFlushed) => {
      if (this.headersSent) return;
      this.headersSent = true;
      const headers = this.getHeaders();
      post({ kind: 'response', id, status: this.statusCode, headers, isFlushed });
    };
  }

  setHeader(name: string, value: OutgoingHttpHeader): this {
    this.headers.set(name.toLowerCase(), value);
    return this;
  }

  getHeader(name: string): OutgoingHttpHeader | undefined {
    return this.headers.get(name.toLowerCase());
  }

  getHeaders(): OutgoingHttpHeaders {
    return Object.fromEntries(this.headers);
  }

  hasHeader(name: string): boolean {
    return this.headers.has(name.toLowerCase());
  }

  removeHeader(name: string): void {
    this.headers.delete(name.toLowerCase());
  }

  writeHead(status: number, headers: OutgoingHttpHeaders = {}): this {
    this.statusCode = status;
    for (const [name, value] of Object.entries(headers)) {
      if (value !== undefined) this.setHeader(name, value);
    }
    return this;
  }

  flushHeaders(): void {
    this.postHead(true);
  }

  override _write(chunk: Buffer, encoding: BufferEncoding, done: () => void): void {
    this.postHead(false);
    super._write(chunk, encoding, done);
  }

  override _final(done: () => void): void {
    this.postHead(false);
    super._final(done);
  }
}
