/** A test client on a real socket. It sends requests by API name or raw bytes, and receives responses in order. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import {
  type ApiName,
  decodeResponse,
  encodeRequest,
  type PartialRequest,
  type ResponseOf,
} from '../simulator/messages.ts';

/** An untyped message, as in recorded conversations. */
export type Message = { [field: string]: unknown };

/** Receives a response frame, or null if the connection has closed. */
type Waiting = (frame: Buffer | null) => void;

/** The client id with which the conversations with Apache Kafka were recorded. */
const CLIENT_ID = 'conf';

export class TcpClient {
  readonly socket: Socket;
  /** Resolves when either side has closed the connection. */
  readonly closed: Promise<unknown>;
  private readonly clientId: string;
  private readonly waiting: Waiting[] = [];
  private chunks: Buffer[] = [];
  /** How many more bytes must arrive before `chunks` has a whole frame, or at least its length prefix. */
  private missingBytes = 4;
  private lastCorrelationId = 0;

  private constructor(socket: Socket, clientId: string) {
    this.socket = socket;
    this.clientId = clientId;
    socket.on('error', () => {});
    socket.on('data', (chunk: Buffer) => this.onData(chunk));
    // `events.once` is not used, because it would reject on an error that precedes the close.
    this.closed = new Promise((resolve) => socket.once('close', resolve)).then(() => {
      for (const take of this.waiting.splice(0)) take(null);
    });
  }

  static async open(
    port: number,
    host = '127.0.0.1',
    clientId: string = CLIENT_ID,
  ): Promise<TcpClient> {
    return TcpClient.over(connect({ port, host, noDelay: true }), 'connect', clientId);
  }

  /** Wraps a socket once it has emitted `openEvent`. */
  static async over(
    socket: Socket,
    openEvent: 'connect' | 'secureConnect',
    clientId: string = CLIENT_ID,
  ): Promise<TcpClient> {
    await once(socket, openEvent);
    return new TcpClient(socket, clientId);
  }

  request<A extends ApiName>(
    apiName: A,
    apiVersion: number,
    request: PartialRequest<A>,
  ): Promise<ResponseOf<A>> {
    return this.requestAny(apiName, apiVersion, request) as Promise<ResponseOf<A>>;
  }

  requestAny(apiName: ApiName, apiVersion: number, body: object): Promise<Message> {
    const correlationId = ++this.lastCorrelationId;
    const { clientId } = this;
    this.socket.write(framed(encodeRequest(apiName, apiVersion, body, correlationId, clientId)));
    return this.expectResponse(apiName, apiVersion, correlationId) as Promise<Message>;
  }

  async expectResponse<A extends ApiName>(
    apiName: A,
    apiVersion: number,
    correlationId: number,
  ): Promise<ResponseOf<A>> {
    const frame = await this.nextFrame();
    if (frame === null) throw new Error(`${apiName}: the connection was closed`);
    if (frame.readInt32BE(0) !== correlationId) throw new Error('a reply out of order');
    return decodeResponse(apiName, apiVersion, frame) as ResponseOf<A>;
  }

  /**
   * Sends a request and resolves to the response, both without length prefix, or to null if the connection was closed.
   */
  exchange(frame: Buffer): Promise<Buffer | null> {
    this.socket.write(framed(frame));
    return this.nextFrame();
  }

  async close(): Promise<void> {
    this.socket.destroy();
    await this.closed;
  }

  private nextFrame(): Promise<Buffer | null> {
    // A waiter added after the close would never be called.
    if (this.socket.destroyed) return Promise.resolve(null);
    return new Promise((resolve) => this.waiting.push(resolve));
  }

  private onData(chunk: Buffer): void {
    this.chunks.push(chunk);
    this.missingBytes -= chunk.length;
    while (this.missingBytes <= 0) {
      const bytes = this.chunks.length === 1 ? this.chunks[0]! : Buffer.concat(this.chunks);
      const end = 4 + bytes.readInt32BE(0);
      const isWhole = end <= bytes.length;
      this.chunks = [isWhole ? bytes.subarray(end) : bytes];
      this.missingBytes = end - bytes.length + (isWhole ? 4 : 0);
      if (isWhole) this.waiting.shift()!(bytes.subarray(4, end));
    }
  }
}

export function framed(frame: Buffer): Buffer {
  const size = Buffer.alloc(4);
  size.writeInt32BE(frame.length);
  return Buffer.concat([size, frame]);
}
