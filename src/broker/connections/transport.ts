/**
 * The Transport port: connections as the broker sees them. `broker/runtime/net/tcp-server.ts` implements it with sockets, and
 * the simulator with queues. Inbound events are calls on the broker's inbox (`TransportEvents`). They only enqueue; the
 * broker handles them in its next tick.
 */
import type { PeerRole } from '../../protocol/config/endpoints.ts';
import type { Sendfile } from '../log/sendfile.ts';
import type { MemoryPressure } from './memory-limits.ts';

export type MemoryUsage = {
  readonly requestBytes: number;
  readonly requestBytesMax: number;
  readonly responseBytes: number;
  readonly responseBytesMax: number;
  /** The number of connections whose request waits for memory. */
  readonly waitingCount: number;
  readonly evictedCount: number;
};

/** The broker's side of the memory budget for requests and responses. */
export interface TransportMemory {
  /** For metrics only, because a recording does not have it. */
  readonly usage: MemoryUsage;
  /** A tick follows when the pressure stops being `exhausted`. */
  pressure(): MemoryPressure;
  /** Reports that a fetch waits because the memory is exhausted. */
  onStarved(): void;
  /** Reports the total size of the large Produce requests that the broker has received but not yet handled. */
  onQueued(sizeBytes: number): void;
}

export interface Transport {
  /** If true, callers of `send` must flag data that contains secrets, so that a recording can omit it. */
  readonly hidesSecrets?: boolean;
  /** With `hidesSecrets`, returns whether the records of topics count as secrets. */
  readonly hidesRecords?: () => boolean;
  /** Absent if the transport needs every response in memory, as a recording does. */
  readonly sendfile?: Sendfile | undefined;
  /** Absent if the transport does not limit its memory. */
  readonly memory?: TransportMemory | undefined;
  /**
   * Opens a connection to another node and returns its id, which is negative. Data that is sent before the connection
   * is established is queued. If connecting fails or times out, `onClosed` follows; `onConnected` is never called.
   * `role` selects the listener, and with it whether TLS is used and which certificates are trusted.
   */
  connect(host: string, port: number, role: PeerRole): number;
  /**
   * Sends the chunks in order. The transport keeps them, unchanged, until they are written. For `hasSecrets`, see
   * `hidesSecrets`.
   */
  send(connectionId: number, chunks: readonly Uint8Array[], hasSecrets?: boolean): void;
  /** Sends the queued data, then closes the connection. `onClosed` follows. */
  close(connectionId: number): void;
  /** Stops delivering the connection's frames until `resume` is called (back-pressure). */
  pause(connectionId: number): void;
  resume(connectionId: number): void;
  /**
   * Reports that the client has authenticated, which lifts the smaller frame size limit of unauthenticated connections.
   */
  onLoggedIn(connectionId: number): void;
  /** Returns the number of bytes passed to `send` that are not written yet. */
  unsentBytes(connectionId: number): number;
  /** Returns whether unsent chunks of an inbound connection reference `memory`. */
  holds(memory: ArrayBufferLike): boolean;
  /**
   * Allows the transport to reuse the memory of a frame that the broker no longer needs. The transport must not rely on
   * this call: the broker makes it only for some frames.
   */
  release(frame: Buffer): void;
}

export type ConnectionInfo = {
  readonly connectionId: number;
  readonly listenerName: string;
  readonly localAddress: string;
  readonly localPort: number;
  readonly remoteAddress: string;
  readonly remotePort: number;
  /** The subject of the client's certificate, formatted as in Java (RFC 2253). Null if the client presented none. */
  readonly certificateSubject: string | null;
};

export interface TransportEvents {
  onConnected(connection: ConnectionInfo): void;
  /**
   * Delivers one frame without its length prefix: a request, or a response on an outbound connection. The broker takes
   * ownership of the bytes: it may modify them, and its log may keep them for a long time.
   */
  onFrame(connectionId: number, frame: Buffer): void;
  /**
   * Reports a closed connection. `problem` describes a TLS trust failure on an outbound connection. On an inbound
   * connection, it is set unless the client closed or reset it.
   */
  onClosed(connectionId: number, problem?: string | null): void;
  /**
   * Reports that the transport rejected a client, while accepting it or for the data it sent. `host` is formatted as in
   * `Requester`.
   */
  onTurnedAway(host: string, listenerName: string, reason: string): void;
  /**
   * Reports that all data passed to `send` has been written. Returns whether the connection has queued requests, in
   * which case the host must run a tick.
   */
  onDrained(connectionId: number): boolean;
  /** Returns whether the connection's next request would be handled at once. It changes nothing and calls no port. */
  isAwaitingRequest(connectionId: number, isProduce: boolean): boolean;
}
