/**
 * A network without sockets: the Transport of a broker under test, and the client ends of its connections. Nothing is
 * delivered automatically. The broker's output is copied at delivery, not earlier, so bytes that change after `send`
 * show up as wrong responses.
 */
import type { Broker } from '../../src/broker/broker.ts';
import type { Transport, TransportMemory } from '../../src/broker/connections/transport.ts';
import type { Sendfile } from '../../src/broker/log/sendfile.ts';
import { areInMemory, type Chunk } from '../../src/protocol/file-range.ts';
import {
  type ApiName,
  decodeResponse,
  encodeRequest,
  type PartialRequest,
  type ResponseOf,
} from './messages.ts';

export type SimReply = {
  readonly correlationId: number;
  readonly apiName: string;
  readonly apiVersion: number;
  readonly body: unknown;
};

type InFlight = {
  readonly correlationId: number;
  readonly apiName: string;
  readonly apiVersion: number;
};

export class SimConnection {
  readonly connectionId: number;
  /** Requests that have no response yet, in order. */
  readonly inFlight: InFlight[] = [];
  /** Responses in arrival order. Tests remove the ones they have inspected. */
  readonly replies: SimReply[] = [];
  /** False while the client has stopped reading. */
  isReading = true;
  /** True while the broker is not reading from this connection. */
  isPaused = false;
  isClosed = false;
  pauseCount = 0;
  receivedBytes = 0;
  unsent: Chunk[] = [];
  unsentBytes = 0;
  /** True once the broker has asked to close the connection after all output is delivered. */
  isClosing = false;
  /** True once the broker has reset the connection. The broker learns of the close after its tick. */
  private isReset = false;
  protected readonly net: SimNet;
  private received: Buffer = Buffer.alloc(0);
  private lastCorrelationId = 0;

  constructor(net: SimNet, connectionId: number) {
    this.net = net;
    this.connectionId = connectionId;
  }

  /** Puts a request into the broker's inbox and returns its correlation id. */
  send<A extends ApiName>(apiName: A, apiVersion: number, request: PartialRequest<A>): number {
    return this.sendAny(apiName, apiVersion, request);
  }

  sendAny(apiName: string, apiVersion: number, request: object, clientId?: string | null): number {
    const correlationId = ++this.lastCorrelationId;
    const frame = encodeRequest(apiName, apiVersion, request, correlationId, clientId);
    if (!hasNoReply(apiName, request)) {
      this.inFlight.push({ correlationId, apiName, apiVersion });
    }
    this.sendFrame(frame);
    return correlationId;
  }

  /** Sends a raw frame. `expect` describes how to decode the response, if there may be one. */
  sendFrame(frame: Buffer, expect: InFlight | null = null): void {
    if (expect !== null) this.inFlight.push(expect);
    if (!this.isClosed) this.net.broker.onFrame(this.connectionId, Buffer.from(frame));
  }

  takeReply<A extends ApiName>(apiName: A): ResponseOf<A> {
    const reply = this.replies.shift();
    if (reply === undefined) throw new Error(`no reply to ${apiName}`);
    if (reply.apiName !== apiName) throw new Error(`${reply.apiName} instead of ${apiName}`);
    return reply.body as ResponseOf<A>;
  }

  /** Closes the connection from the client side. */
  cut(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.unsent = [];
    this.unsentBytes = 0;
    this.net.broker.onClosed(this.connectionId);
  }

  /** The broker's process has died. */
  lose(): void {
    this.isClosed = true;
  }

  enqueue(chunks: readonly Chunk[]): void {
    if (this.isClosed || this.isReset) return;
    if (this.isClosing) throw new Error('sent on a connection that is being closed');
    for (const chunk of chunks) {
      this.unsent.push(chunk);
      this.unsentBytes += chunk.length;
    }
  }

  /** Closes the connection from the broker's side, and discards its pending output. */
  reset(): void {
    this.isReset = true;
    this.unsent = [];
    this.unsentBytes = 0;
  }

  /** Delivers all of the broker's pending output to the client. Output with file ranges may take several calls. */
  deliver(): void {
    if (this.isReset) this.cut();
    if (this.isClosed || !this.isReading) return;
    const hadUnsent = this.unsent.length > 0;
    if (hadUnsent) {
      const { unsent, net } = this;
      const bytes = areInMemory(unsent) ? Buffer.concat(unsent) : net.sendfile!.resolve(unsent);
      if (bytes === null) return;
      this.unsent = [];
      this.unsentBytes = 0;
      this.net.onDelivered(this.connectionId, bytes);
      this.receive(bytes);
    }
    if (this.isClosing) this.cut();
    else if (hadUnsent) this.net.broker.onDrained(this.connectionId);
  }

  protected receive(bytes: Buffer): void {
    this.receivedBytes += bytes.length;
    this.received = this.received.length === 0 ? bytes : Buffer.concat([this.received, bytes]);
    while (this.received.length >= 4) {
      const end = 4 + this.received.readInt32BE(0);
      if (this.received.length < end) return;
      this.receiveFrame(this.received.subarray(4, end));
      this.received = this.received.subarray(end);
    }
  }

  private receiveFrame(frame: Buffer): void {
    const expected = this.inFlight.shift();
    const correlationId = frame.readInt32BE(0);
    if (expected === undefined || expected.correlationId !== correlationId) {
      throw new Error(`reply ${correlationId} where ${expected?.correlationId} was due`);
    }
    const { apiName, apiVersion } = expected;
    const body = decodeResponse(apiName, apiVersion, frame);
    this.replies.push({ correlationId, apiName, apiVersion, body });
  }
}

function hasNoReply(apiName: string, request: object): boolean {
  return apiName === 'Produce' && (request as { acks?: number }).acks === 0;
}

/** Handles a broker's outgoing connections. They are refused unless a cluster provides this. */
export type SimPeers = {
  open(connectionId: number, host: string, port: number): void;
  send(connectionId: number, bytes: Buffer): void;
  close(connectionId: number): void;
};

export class SimNet implements Transport {
  broker!: Broker;
  peers: SimPeers | null = null;
  sendfile: (Sendfile & { resolve(chunks: readonly Chunk[]): Buffer | null }) | undefined;
  memory: TransportMemory | undefined;
  private lastOutgoingId = 0;
  readonly connections: Map<number, SimConnection> = new Map();
  /** Called with all bytes delivered to clients, for tracing. */
  onDelivered: (connectionId: number, bytes: Buffer) => void = () => {};
  private nextConnectionId = 1;
  private readonly controllerIds: Set<number> = new Set();
  private readonly refused: number[] = [];

  /** Opens a client connection on a listener. */
  openClient(listenerName: string, remoteAddress?: string): SimConnection {
    return this.open(
      listenerName,
      (connectionId) => new SimConnection(this, connectionId),
      remoteAddress,
    );
  }

  open<Connection extends SimConnection>(
    listenerName: string,
    newConnection: (connectionId: number) => Connection,
    remoteAddress = '127.0.0.1',
  ): Connection {
    const connectionId = this.nextConnectionId++;
    const connection = newConnection(connectionId);
    this.connections.set(connectionId, connection);
    if (listenerName === 'CONTROLLER') this.controllerIds.add(connectionId);
    this.broker.onConnected({
      connectionId,
      listenerName,
      localAddress: '127.0.0.1',
      localPort: 9092,
      remoteAddress,
      remotePort: 50_000 + connectionId,
      certificateSubject: null,
    });
    return connection;
  }

  /** Closes the connections of all listeners but the controller's, as a process that shuts down does. */
  cutClients(): void {
    for (const [id, it] of this.connections) if (!this.controllerIds.has(id)) it.cut();
  }

  get hasUnsent(): boolean {
    for (const { unsent } of this.connections.values()) if (unsent.length > 0) return true;
    return false;
  }

  deliverAll(): void {
    for (const connectionId of this.refused.splice(0)) this.broker.onClosed(connectionId);
    for (const connection of this.connections.values()) {
      connection.deliver();
      if (connection.isClosed) this.connections.delete(connection.connectionId);
    }
  }

  /** Drops all connections without notifying the broker, as when its process dies. */
  loseAll(): void {
    for (const connection of this.connections.values()) connection.lose();
    this.connections.clear();
  }

  connect(host: string, port: number): number {
    this.lastOutgoingId--;
    const connectionId = this.lastOutgoingId;
    if (this.peers === null) this.refused.push(connectionId);
    else this.peers.open(connectionId, host, port);
    return connectionId;
  }

  send(connectionId: number, chunks: readonly Uint8Array[]): void {
    if (connectionId < 0) {
      this.peers?.send(connectionId, Buffer.concat(chunks));
      return;
    }
    this.connections.get(connectionId)?.enqueue(chunks);
  }

  close(connectionId: number): void {
    if (connectionId < 0) this.peers?.close(connectionId);
    const connection = this.connections.get(connectionId);
    if (connection !== undefined) connection.isClosing = true;
  }

  pause(connectionId: number): void {
    const connection = this.connections.get(connectionId);
    if (connection === undefined) return;
    connection.isPaused = true;
    connection.pauseCount++;
  }

  resume(connectionId: number): void {
    const connection = this.connections.get(connectionId);
    if (connection !== undefined) connection.isPaused = false;
  }

  /** Overwrites the frame, to expose any use after release. */
  release(frame: Buffer): void {
    frame.fill(0xdb);
  }

  holds(memory: ArrayBufferLike): boolean {
    for (const { unsent } of this.connections.values()) {
      if (unsent.some((it) => 'buffer' in it && it.buffer === memory)) return true;
    }
    return false;
  }

  onLoggedIn(): void {}

  unsentBytes(connectionId: number): number {
    return this.connections.get(connectionId)?.unsentBytes ?? 0;
  }
}
