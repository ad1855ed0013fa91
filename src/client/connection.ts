/**
 * One connection to one broker. Requests are pipelined, and responses arrive in request order. A failure
 * of the connection fails every pending request with an error that is written for the user.
 */

import { connect as connectSocket, type Socket } from 'node:net';
import { FrameSplitter } from '../platform/net/frame-splitter.ts';
import { sharedLookup } from '../platform/net/shared-lookup.ts';
import { clearTimeout, nowMs, setTimeout } from '../platform/real-time.ts';
import type { Api } from '../protocol/api.ts';
import { ApiKey, responseHeaderVersion } from '../protocol/api-keys.ts';
import { COMMAND_CLIENT_ID } from '../protocol/client-kind.ts';
import { hostAndPortText } from '../protocol/config/endpoints.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import { readResponseHeader } from '../protocol/generated/headers.ts';
import { writeRequest } from '../protocol/request-frame.ts';
import { WireReader } from '../protocol/wire-reader.ts';
import { WireWriter } from '../protocol/wire-writer.ts';
import { apiVersions } from './apis.ts';
import { errorText } from './error-text.ts';
import {
  ConnectionClosedError,
  KafkaError,
  RefusedError,
  UnavailableError,
  UnreachableError,
} from './kafka-error.ts';
import { apiVersionsRequest } from './request-builders.ts';

/** The requests that a node answers at once, from its own metadata. */
const IMMEDIATE: ReadonlySet<number | undefined> = new Set([
  ApiKey.Metadata,
  ApiKey.DescribeCluster,
]);
const CONNECT_TIMEOUT_MS = 10_000;
/** `request.timeout.ms` of Kafka's clients. */
const RESPONSE_TIMEOUT_MS = 30_000;
/**
 * Extra time for a response, on top of the time that the request allows the broker to wait (`timeoutMs`, `maxWaitMs`).
 */
const DELAYED_RESPONSE_GRACE_MS = 5_000;
/**
 * The timeout of JoinGroup and SyncGroup. They wait for the slowest member, up to `max.poll.interval.ms` of Kafka's
 * consumers.
 */
const REBALANCE_TIMEOUT_MS = 300_000;
/** The number of times that the timeout timer fires during one request timeout. */
const TIMEOUT_CHECKS = 10;
const FRAME_BYTES_MAX = 0x7fff_ffff;

/** How a socket is opened. */
export type Dial = {
  readonly connect: (host: string, port: number) => Socket;
  /** The socket event that signals an established connection. */
  readonly readyEvent: 'connect' | 'secureConnect';
  /** Describes a failed handshake on an established connection. Returns null for a failure to connect. */
  readonly problemOf: (error: Error) => string | null;
  /** How long the broker may send nothing while a response is due. Default: 30 s, as in Kafka's clients. */
  readonly answerTimeoutMs?: number;
};

const PLAIN_DIAL: Dial = {
  connect: (host, port) => connectSocket({ host, port, lookup: sharedLookup }),
  readyEvent: 'connect',
  problemOf: () => null,
};

type PendingRequest = {
  readonly correlationId: number;
  readonly apiKey: number;
  /** How long the broker may send nothing while this response is due. */
  readonly timeoutMs: number;
  readonly read: (frame: Buffer) => void;
  readonly fail: (error: Error) => void;
};

export class Connection {
  private readonly socket: Socket;
  /** The `host:port` that was dialled. */
  readonly address: string;
  private readonly clientId: string;
  private answerTimeoutMs: number;
  private readonly waiting: PendingRequest[];
  private readonly rangeByApiKey: Map<number, readonly [number, number]>;
  private readonly levelByFeature: Map<string, number> = new Map();
  private nextCorrelationId: number;
  private failure: Error | null;
  /**
   * The time after which the connection takes no new requests, because its SASL session expires. Infinity if it does
   * not expire.
   */
  private endsAtMs: number;
  private isClosing: boolean;
  private responseCount: number;
  /** How long the broker has sent no bytes while a request was waiting for its response. */
  private silentMs: number;
  private timeoutCheck: NodeJS.Timeout | null;

  private constructor(
    socket: Socket,
    address: string,
    clientId: string,
    answerTimeoutMs: number = RESPONSE_TIMEOUT_MS,
  ) {
    this.socket = socket;
    this.address = address;
    this.clientId = clientId;
    this.answerTimeoutMs = answerTimeoutMs;
    this.waiting = [];
    this.rangeByApiKey = new Map();
    this.nextCorrelationId = 1;
    this.failure = null;
    this.endsAtMs = Infinity;
    this.isClosing = false;
    this.responseCount = 0;
    this.silentMs = 0;
    this.timeoutCheck = null;
    const splitter = new FrameSplitter(FRAME_BYTES_MAX, (frame) => this.onFrame(frame));
    socket.setNoDelay(true);
    socket.on('data', (chunk: Buffer) => {
      this.silentMs = 0;
      try {
        if (this.responseCount === 0 && chunk.toString('latin1', 0, 7) === 'HTTP/1.') {
          throw new UnavailableError(
            `${address} is an HTTP server, not a Kafka broker: check the port`,
          );
        }
        splitter.push(chunk);
      } catch (error) {
        this.onFailure(error as Error);
        socket.destroy();
      }
    });
    // The socket timeout detects a large request whose write makes no progress.
    socket.setTimeout(answerTimeoutMs);
    socket.on('timeout', () => {
      if (socket.writableLength > 0) this.giveUp(this.answerTimeoutMs);
    });
    socket.on('error', (error) => this.onFailure(error));
    socket.on('close', () => this.onFailure(this.closedError()));
  }

  private closedError(): ConnectionClosedError {
    const isAfterVersions = this.responseCount === 1;
    let why = '';
    // A TLS listener responds to no plaintext request, and neither does a proxy whose broker is starting.
    if (this.responseCount === 0 && !('encrypted' in this.socket))
      why = ' before any response: it is not ready, or it requires TLS (--tls-ca)';
    // Before authentication, a listener responds only to ApiVersions. Other causes can close the connection of a request
    // that the node does not answer at once.
    else if (isAfterVersions && IMMEDIATE.has(this.waiting[0]?.apiKey))
      why = ': it may require authentication (--user)';
    return new ConnectionClosedError(
      `${this.address} closed the connection${why}`,
      isAfterVersions,
    );
  }

  /** Sets how long the broker may send nothing while the response to a later request is due. */
  setResponseTimeout(timeoutMs: number): void {
    this.answerTimeoutMs = timeoutMs;
    this.socket.setTimeout(timeoutMs);
  }

  /** Connects and negotiates API versions. Destroying the socket that `onSocket` receives cancels the attempt. */
  static async open(
    host: string,
    port: number,
    dial: Dial = PLAIN_DIAL,
    clientId: string = COMMAND_CLIENT_ID,
    onSocket: (socket: Socket) => void = () => {},
  ): Promise<Connection> {
    const address = hostAndPortText(host, port);
    const socket = await openSocket(host, port, address, dial, onSocket);
    const connection = new Connection(socket, address, clientId, dial.answerTimeoutMs);
    try {
      await connection.learnVersions();
    } catch (error) {
      connection.close();
      throw error;
    }
    return connection;
  }

  get isOpen(): boolean {
    return this.failure === null && nowMs() < this.endsAtMs;
  }

  /** Stops using the connection for new requests after `durationMs`, because its SASL session expires. */
  expireAfter(durationMs: number): void {
    this.endsAtMs = nowMs() + durationMs;
  }

  /** Closes the connection once all pending requests have their responses. */
  closeLater(): void {
    this.isClosing = true;
    if (this.waiting.length === 0) this.close();
  }

  supportsApi(api: Api<unknown, never>): boolean {
    const [min, max] = this.rangeByApiKey.get(api.key) ?? [0, -1];
    return Math.min(max, api.maxVersion) >= Math.max(min, api.minVersion);
  }

  /** The finalized level of a cluster feature, such as `transaction.version`, when the connection was opened. */
  featureLevel(name: string): number {
    return this.levelByFeature.get(name) ?? 0;
  }

  /** Returns the highest version of the API that both this client and the broker support. */
  versionOf(api: Api<unknown, never>): number {
    if (!this.supportsApi(api)) {
      throw new KafkaError(
        `${this.address} supports no version of ${api.name} that this client supports`,
      );
    }
    return Math.min(this.rangeByApiKey.get(api.key)![1], api.maxVersion);
  }

  request<Request, Response>(api: Api<Response, Request>, message: Request): Promise<Response> {
    return this.requestAt(api, this.versionOf(api), message);
  }

  /** Sends a request that has no response: Produce with acks=0. Resolves when the socket has taken the bytes. */
  send<Request>(api: Api<unknown, Request>, message: Request): Promise<void> {
    return new Promise((resolve, reject) => {
      const chunks = this.encode(api, this.versionOf(api), message, this.nextCorrelationId++);
      this.write(chunks, (error) => {
        if (error) this.onFailure(error);
        if (this.failure === null) resolve();
        else reject(this.failure);
      });
    });
  }

  unref(): void {
    this.socket.unref();
  }

  /** Closes the connection and fails the pending requests. */
  close(): void {
    this.onFailure(new UnavailableError(`the connection to ${this.address} is closed`));
    if (this.timeoutCheck !== null) clearTimeout(this.timeoutCheck);
    this.socket.removeAllListeners('close');
    this.socket.end();
    this.socket.unref();
  }

  private requestAt<Request, Response>(
    api: Api<Response, Request>,
    version: number,
    message: Request,
  ): Promise<Response> {
    if (this.failure !== null) return Promise.reject(this.failure);
    const correlationId = this.nextCorrelationId++;
    return new Promise((resolve, reject) => {
      const read = (frame: Buffer): void => {
        const r = new WireReader(frame);
        readResponseHeader(r, responseHeaderVersion(api.key, version));
        resolve(api.read(r, version));
      };
      // Encode first: a request that throws here must not be left waiting for a response.
      const chunks = this.encode(api, version, message, correlationId);
      const timeoutMs = this.timeoutOfMs(api.key, message);
      if (this.waiting.length === 0) this.silentMs = 0;
      this.waiting.push({ correlationId, apiKey: api.key, timeoutMs, read, fail: reject });
      if (this.timeoutCheck === null) this.scheduleTimeoutCheck();
      this.write(chunks);
    });
  }

  /**
   * Returns how long to wait for the response to a request. The timeout is longer if the request allows the broker to
   * delay its response.
   */
  private timeoutOfMs(apiKey: number, message: unknown): number {
    const { timeoutMs = 0, maxWaitMs = 0 } = message as { timeoutMs?: number; maxWaitMs?: number };
    const isOfGroup = apiKey === ApiKey.JoinGroup || apiKey === ApiKey.SyncGroup;
    const heldMs = isOfGroup ? REBALANCE_TIMEOUT_MS : Math.max(timeoutMs, maxWaitMs);
    return heldMs > 0
      ? Math.max(this.answerTimeoutMs, heldMs + DELAYED_RESPONSE_GRACE_MS)
      : this.answerTimeoutMs;
  }

  /**
   * Schedules the next check for a request timeout. Elapsed time is counted in timer firings, not by the clock, so that
   * a pause of this process does not cause a timeout.
   */
  private scheduleTimeoutCheck(): void {
    const delayMs = this.answerTimeoutMs / TIMEOUT_CHECKS;
    this.timeoutCheck = setTimeout(() => {
      this.timeoutCheck = null;
      const [first] = this.waiting;
      if (first === undefined) return;
      if (this.socket.writableLength === 0) this.silentMs += delayMs;
      if (this.silentMs > first.timeoutMs) this.giveUp(first.timeoutMs);
      else this.scheduleTimeoutCheck();
    }, delayMs);
    this.timeoutCheck.unref();
  }

  private giveUp(timeoutMs: number): void {
    const silence = `for ${timeoutMs / 1000} s`;
    const text =
      this.responseCount === 0
        ? `not responded ${silence}: check that it is a Kafka broker`
        : `not responded ${silence}`;
    this.onFailure(new UnavailableError(`${this.address} has ${text}`));
    this.socket.destroy();
  }

  private encode<Request>(
    api: Api<unknown, Request>,
    version: number,
    message: Request,
    correlationId: number,
  ): Buffer[] {
    const w = new WireWriter();
    w.beginFrame();
    writeRequest(w, api, version, correlationId, this.clientId, message);
    return w.endFrame();
  }

  private write(chunks: Buffer[], onTaken?: (error?: Error | null) => void): void {
    const last = chunks.pop()!;
    this.socket.cork();
    for (const chunk of chunks) this.socket.write(chunk);
    this.socket.write(last, onTaken);
    this.socket.uncork();
  }

  private onFrame(frame: Buffer): void {
    this.responseCount++;
    const [waiting] = this.waiting;
    if (waiting === undefined || frame.readInt32BE(0) !== waiting.correlationId) {
      // The error is retriable if the peer has responded correctly before, because it is then known to be a broker.
      const text = `${this.address} sent a response with an unexpected correlation id`;
      this.onFailure(this.responseCount > 1 ? new UnavailableError(text) : new KafkaError(text));
      this.socket.destroy();
      return;
    }
    this.waiting.shift();
    try {
      waiting.read(frame);
    } catch (error) {
      waiting.fail(error as Error);
    }
    if (this.isClosing && this.waiting.length === 0) this.close();
  }

  private onFailure(error: Error & { code?: unknown; reason?: string }): void {
    if (this.failure !== null) return;
    const reason =
      error.code === 'ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED'
        ? 'client certificate required: set ssl.keystore.location'
        : (error.reason ?? error.message);
    this.failure =
      error instanceof KafkaError
        ? error
        : new UnavailableError(`the connection to ${this.address} failed: ${reason}`, null, error);
    for (const waiting of this.waiting.splice(0)) waiting.fail(this.failure);
  }

  private async learnVersions(): Promise<void> {
    const message = apiVersionsRequest();
    let response = await this.requestAt(apiVersions, apiVersions.maxVersion, message);
    if (response.errorCode === ErrorCode.UNSUPPORTED_VERSION) {
      const range = response.apiKeys.find((one) => one.apiKey === apiVersions.key);
      response = await this.requestAt(apiVersions, range?.maxVersion ?? 0, message);
    }
    const { errorCode } = response;
    if (errorCode !== ErrorCode.NONE) {
      const text = `${this.address} rejected the ApiVersions request: ${errorText(errorCode)}`;
      throw new RefusedError(text, errorCode);
    }
    for (const { apiKey, minVersion, maxVersion } of response.apiKeys) {
      this.rangeByApiKey.set(apiKey, [minVersion, maxVersion]);
    }
    for (const { name, maxVersionLevel } of response.finalizedFeatures) {
      this.levelByFeature.set(name, maxVersionLevel);
    }
  }
}

function openSocket(
  host: string,
  port: number,
  address: string,
  { connect, readyEvent, problemOf }: Dial,
  onSocket: (socket: Socket) => void,
): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect(host, port);
    onSocket(socket);
    socket.setTimeout(CONNECT_TIMEOUT_MS);
    const refuse = (reason: string): void => {
      socket.destroy();
      reject(new UnreachableError(address, reason));
    };
    socket.once('error', (error: NodeJS.ErrnoException) => {
      const problem = problemOf(error);
      if (problem === null) {
        refuse(error.code ?? error.message);
        return;
      }
      const text = `TLS handshake with ${address} failed (untrusted certificate, or not a TLS listener): ${problem}`;
      // ECONNRESET is retriable, because a broker that is shutting down resets connections during the handshake.
      reject(error.code === 'ECONNRESET' ? new UnavailableError(text) : new KafkaError(text));
    });
    socket.once('close', () => refuse('closed'));
    socket.once('timeout', () => refuse(`timed out after ${CONNECT_TIMEOUT_MS / 1000} s`));
    socket.once(readyEvent, () => {
      socket.removeAllListeners();
      socket.setTimeout(0);
      resolve(socket);
    });
  });
}
