/**
 * The inbound connections of one broker, each with its queued frames and pending responses.
 *
 * Invariants: responses are sent in request order. A connection is paused if its responses back up (the client does not
 * read) or its frames accumulate, and is not read until it has caught up, so the memory that one client can make the
 * broker hold is bounded.
 */
import { assert } from '../../base/assert.ts';
import { takeAll } from '../../base/collections/take-all.ts';
import { ApiKey } from '../../protocol/api-keys.ts';
import { frameCapacity } from '../../protocol/buffer-size-classes.ts';
import { isClientRequest } from '../../protocol/client-kind.ts';
import { areInMemory, type Chunk } from '../../protocol/file-range.ts';
import type { SaslSession } from '../core/authentication/sasl-session.ts';
import type { KafkaConfig } from '../core/config/kafka-config.ts';
import type { Sendfile } from '../log/sendfile.ts';
import {
  Connection,
  isNextRequestAllowed,
  isProduce,
  isProduceNext,
  isSensitiveResponse,
  type ReplySlot,
  trackBootstrap,
} from './connection.ts';
import { MemoryPressure, memoryLimits, SMALL_REQUEST_BYTES_MAX } from './memory-limits.ts';
import { RejectedConnections } from './rejected-connections.ts';
import type { ConnectionInfo, Transport } from './transport.ts';

export type QueueLimits = {
  /** `queued.max.requests`: the limit of requests in flight per connection. Further requests wait unparsed. */
  readonly requestsMax: number;
  /**
   * The limit for the total size of unparsed requests on all connections. While it is reached, every connection with a
   * queued request is paused. That bounds small requests, for which the transport reserves no memory.
   */
  readonly bytesMax: number;
};

export function queueLimits(config: KafkaConfig): QueueLimits {
  return {
    requestsMax: config.int('queued.max.requests'),
    bytesMax: memoryLimits(config).produceBytes,
  };
}

/**
 * The per-connection limit for unparsed request bytes and unsent response bytes. Above it, the connection is not read.
 */
const HELD_BYTES_MAX = 2 * 1024 * 1024;
/** The per-connection limit for buffered bytes before the client has authenticated. It replaces `HELD_BYTES_MAX`. */
const UNAUTHENTICATED_HELD_BYTES_MAX = 32 * 1024;
/** The per-connection limit for unsent response bytes while the memory for responses is exhausted. */
const EXHAUSTED_UNSENT_BYTES_MAX = 128 * 1024;
const IDLE_CHECK_INTERVAL_MS = 1000;
/** The size of the length prefix of a frame. */
const LENGTH_BYTES = 4;
const NO_CHUNKS: readonly Uint8Array[] = [];

export class Connections {
  private readonly byId: Map<number, Connection> = new Map();
  private readonly slotByTicket: Map<number, ReplySlot> = new Map();
  private readonly transport: Transport;
  /** Undefined if records are always copied. */
  readonly sendfile: Sendfile | undefined;
  private nextTicket = 1;
  /**
   * The request bytes read since startup. `sentBytes` and `openedCount` are the totals of response bytes sent and
   * connections opened.
   */
  receivedBytes = 0;
  sentBytes = 0;
  /** The total size of the encoded responses, whether sent yet or not. */
  repliedBytes = 0;
  openedCount = 0;
  /** Whether a request has arrived from a client other than Odradek's own. */
  hasServedClient = false;
  /** The number of connections that were closed as idle (`connections.max.idle.ms`). */
  expiredCount = 0;
  /** The connections that have queued frames, in arrival order. */
  readonly withFrames: Set<Connection> = new Set();
  /** Whether reading of Produce requests is suspended. The tick sets this flag while disk writes lag behind. */
  holdsProduce = false;
  readonly turnedAway: RejectedConnections = new RejectedConnections();
  private readonly closed: Connection[] = [];
  private readonly withReplies: Set<Connection> = new Set();
  /** The connections that got a Produce or EndTxn response since the last send. A connection may occur twice. */
  private readonly acknowledged: Connection[] = [];
  /** The connections with responses that are ready but unsent. */
  private readonly withUnsent: Set<Connection> = new Set();

  private nextIdleCheckAtMs: number;
  /**
   * A lower bound of `lastActiveAtMs` over all connections. `closeIdle` skips its scan until this time is old enough
   * for a connection to be idle.
   */
  private oldestActiveAtMs: number;
  private readonly limits: QueueLimits;
  private queuedBytes = 0;
  /** The part of `queuedBytes` that counts against the transport's memory budget. */
  private queuedProduceBytes = 0;
  /** The connections that are paused because `QueueLimits.bytesMax` was reached. */
  private readonly pausedForMemory: Set<Connection> = new Set();

  constructor(transport: Transport, limits: QueueLimits, nowMs: number, sendfile?: Sendfile) {
    this.transport = transport;
    this.sendfile = sendfile;
    this.limits = limits;
    this.nextIdleCheckAtMs = nowMs;
    this.oldestActiveAtMs = nowMs;
    // The transport may have served an earlier broker instance.
    transport.memory?.onQueued(0);
  }

  get size(): number {
    return this.byId.size;
  }

  /** The number of requests that have no response yet. */
  get openCount(): number {
    return this.slotByTicket.size;
  }

  /**
   * Whether a client request is in flight. Controller listeners do not count, as they always have a long poll pending.
   */
  get hasClientTickets(): boolean {
    for (const { connectionId } of this.slotByTicket.values()) {
      if (this.byId.get(connectionId)?.requester.isController !== true) return true;
    }
    return false;
  }

  open(
    info: ConnectionInfo,
    isController: boolean,
    session: SaslSession | null,
    nowMs: number,
  ): Connection {
    const connection = new Connection(info, isController, session, nowMs);
    this.openedCount++;
    this.byId.set(info.connectionId, connection);
    return connection;
  }

  find(connectionId: number): Connection | undefined {
    return this.byId.get(connectionId);
  }

  values(): IterableIterator<Connection> {
    return this.byId.values();
  }

  onFrame(connectionId: number, frame: Buffer): void {
    const connection = this.byId.get(connectionId);
    if (connection === undefined || connection.isClosing) return;
    connection.frames.push(frame);
    connection.framesSizeBytes += frame.length;
    this.countQueued(frame, 1);
    this.withFrames.add(connection);
    this.updatePause(connection);
  }

  /** Returns whether the connection has a queued request that may be handled now. */
  canTakeFrame(connection: Connection): boolean {
    if (connection.frames.size === 0 || connection.isClosing) return false;
    if (connection.throttledUntilMs > 0 || connection.isHeld) return false;
    if (this.holdsProduce && isProduceNext(connection)) return false;
    // The client has disconnected, so its remaining requests need not wait for earlier responses: none will be sent.
    if (connection.isGone) return true;
    if (!isNextRequestAllowed(connection) || connection.slots.size >= this.limits.requestsMax)
      return false;
    const unsentBytes =
      connection.repliesSizeBytes + this.transport.unsentBytes(connection.requester.connectionId);
    if (unsentBytes < EXHAUSTED_UNSENT_BYTES_MAX) return true;
    return unsentBytes < HELD_BYTES_MAX && !this.isMemoryExhausted();
  }

  /** See `TransportEvents`. */
  isAwaitingRequest(connectionId: number, isProduce: boolean): boolean {
    const connection = this.byId.get(connectionId);
    if (connection === undefined || (isProduce && this.holdsProduce)) return false;
    const { frames, slots, throttledUntilMs, isHeld } = connection;
    return frames.size === 0 && slots.size === 0 && throttledUntilMs === 0 && !isHeld;
  }

  /** With a memory budget, the pressure is at least high while consumers have a backlog of disk reads. */
  memoryPressure(hasReadBacklog = false): MemoryPressure {
    const pressure = this.transport.memory?.pressure();
    if (pressure === MemoryPressure.none && hasReadBacklog) return MemoryPressure.high;
    return pressure ?? MemoryPressure.none;
  }

  isMemoryExhausted(): boolean {
    return this.memoryPressure() === MemoryPressure.exhausted;
  }

  /** Reports that a fetch waits for memory, which lets the transport close clients that do not read. */
  onStarved(): void {
    this.transport.memory?.onStarved();
  }

  /**
   * Returns whether any connection has a queued request that may be handled now. If `ofControllers` is true, only
   * connections on controller listeners are checked.
   */
  hasTakeableFrames(ofControllers: boolean): boolean {
    for (const connection of this.withFrames) {
      if (ofControllers && !connection.requester.isController) continue;
      if (this.canTakeFrame(connection)) return true;
    }
    return false;
  }

  takeFrame(connection: Connection): Buffer {
    const frame = connection.frames.shift();
    assert(frame !== undefined);
    connection.framesSizeBytes -= frame.length;
    this.countQueued(frame, -1);
    this.resumePausedForMemory();
    this.receivedBytes += LENGTH_BYTES + frame.length;
    if (connection.frames.size === 0) this.withFrames.delete(connection);
    this.updatePause(connection);
    return frame;
  }

  /** Returns whether unsent responses may still reference `memory`. */
  holds(memory: ArrayBufferLike): boolean {
    if (this.transport.holds(memory)) return true;
    for (const { slots } of this.withUnsent) {
      for (let i = 0; i < slots.size; i++) {
        const chunks = slots.at(i)!.chunks;
        if (chunks?.some((it) => 'buffer' in it && it.buffer === memory)) return true;
      }
    }
    return false;
  }

  /** Returns the memory of a fully handled frame to the transport. */
  release(frame: Buffer): void {
    this.transport.release(frame);
  }

  reserve(
    connection: Connection,
    apiKey: number,
    apiVersion: number,
    correlationId: number,
    clientId: string | null,
    sizeBytes: number,
    nowMs: number,
  ): ReplySlot {
    const slot: ReplySlot = {
      ticket: this.nextTicket++,
      apiKey,
      apiVersion,
      correlationId,
      connectionId: connection.requester.connectionId,
      isController: connection.requester.isController,
      principal: connection.requester.principal,
      clientId: clientId ?? '',
      sizeBytes,
      takenAtMs: nowMs,
      inner: null,
      chunks: null,
    };
    if (clientId !== null) connection.requester.clientId = clientId;
    if (!connection.isBootstrapped) {
      trackBootstrap(connection, apiKey);
      this.hasServedClient ||= isClientRequest(clientId);
    }
    connection.slots.push(slot);
    connection.unansweredCount++;
    if (apiKey === ApiKey.Produce) {
      connection.unansweredProduceCount++;
      connection.unansweredProduceBytes += sizeBytes;
    }
    this.slotByTicket.set(slot.ticket, slot);
    return slot;
  }

  /** Blocks the connection's next request until the request of `ticket` has its response. */
  block(connectionId: number, ticket: number): void {
    const connection = this.byId.get(connectionId);
    if (connection !== undefined) connection.blockingTicket = ticket;
  }

  /** Returns the slot of a request in flight, or undefined if it has its response or its connection has closed. */
  findSlot(ticket: number): ReplySlot | undefined {
    return this.slotByTicket.get(ticket);
  }

  /** Returns whether the response to a request may contain file ranges, and they would save CPU time. */
  acceptsRanges(ticket: number): boolean {
    const slot = this.findNextSlot(ticket);
    return slot !== undefined && this.sendfile?.accepts(slot.connectionId) === true;
  }

  /** Returns whether the response to a request may contain file ranges, even if the transport must copy them. */
  acceptsCopiedRanges(ticket: number): boolean {
    return this.findNextSlot(ticket) !== undefined && this.sendfile?.copiesRanges === true;
  }

  /** Ranges cannot wait outside the transport (`LentFiles`), so their response must be next in its connection's order. */
  private findNextSlot(ticket: number): ReplySlot | undefined {
    const slot = this.slotByTicket.get(ticket);
    if (slot === undefined || slot.inner !== null) return undefined;
    return this.byId.get(slot.connectionId)?.slots.peek() === slot ? slot : undefined;
  }

  /**
   * Stores an encoded response in its slot of the connection's response queue. Returns the response's size in bytes, or
   * 0 if the client has closed the connection.
   */
  fill(slot: ReplySlot, chunks: readonly Chunk[]): number {
    assert(slot.chunks === null, 'a ticket received two responses');
    slot.chunks = chunks;
    this.slotByTicket.delete(slot.ticket);
    const connection = this.byId.get(slot.connectionId);
    if (connection === undefined) return 0;
    connection.unansweredCount--;
    if (connection.blockingTicket === slot.ticket) connection.blockingTicket = 0;
    if (connection.isGone) {
      slot.chunks = NO_CHUNKS;
      return 0;
    }
    let sizeBytes = 0;
    for (let i = 0; i < chunks.length; i++) sizeBytes += chunks[i]!.length;
    connection.repliesSizeBytes += sizeBytes;
    this.repliedBytes += sizeBytes;
    this.withUnsent.add(connection);
    if (slot.apiKey === ApiKey.Produce) {
      connection.unansweredProduceCount--;
      connection.unansweredProduceBytes -= slot.sizeBytes;
    }
    if (slot.apiKey === ApiKey.Produce || slot.apiKey === ApiKey.EndTxn) {
      if (this.acknowledged.at(-1) !== connection) this.acknowledged.push(connection);
    }
    this.withReplies.add(connection);
    return sizeBytes;
  }

  /**
   * Sends `chunks`, an incomplete response, and closes the connection. Responses to later requests are discarded,
   * because the client would read them as the rest of the incomplete one.
   */
  fillAndClose(slot: ReplySlot, chunks: readonly Uint8Array[]): void {
    this.fill(slot, chunks);
    const connection = this.byId.get(slot.connectionId);
    if (connection === undefined) return;
    connection.lastSentTicket = Math.min(connection.lastSentTicket, slot.ticket);
    this.close(connection);
  }

  /** Passes all responses that are next in order to the transport, with one send per connection. */
  sendReady(nowMs: number): void {
    this.sendAcknowledgements(nowMs);
    for (const connection of this.withReplies) {
      this.sendRepliesOf(connection, nowMs);
      const { connectionId } = connection.requester;
      if (connection.isClosing && connection.slots.size === 0) this.transport.close(connectionId);
      else this.updatePause(connection);
    }
    this.withReplies.clear();
  }

  /**
   * Sends a connection's ready responses without waiting for the end of the tick. It is used for a parked fetch that
   * has just completed, and for a large response that is still in the CPU cache.
   */
  sendNow(connectionId: number, nowMs: number): void {
    this.sendAcknowledgements(nowMs);
    const connection = this.byId.get(connectionId);
    if (connection !== undefined) this.sendRepliesOf(connection, nowMs);
  }

  /**
   * Precedes every other send, so that a producer has its acknowledgement before a consumer has the records. Apache
   * Kafka nearly always has that order, and tests that install their handler after `await send()` depend on it.
   */
  private sendAcknowledgements(nowMs: number): void {
    for (const connection of takeAll(this.acknowledged)) {
      if (!connection.isGone) this.sendRepliesOf(connection, nowMs);
    }
  }

  private sendRepliesOf(connection: Connection, nowMs: number): void {
    const outgoing: Chunk[] = [];
    const { hidesSecrets = false, hidesRecords } = this.transport;
    let hasSecrets = false;
    for (;;) {
      const slot = connection.slots.peek();
      if (slot === undefined || slot.chunks === null) break;
      connection.slots.shift();
      if (hidesSecrets && isSensitiveResponse(slot, hidesRecords)) hasSecrets = true;
      for (let i = 0; i < slot.chunks.length; i++) {
        const chunk = slot.chunks[i]!;
        connection.repliesSizeBytes -= chunk.length;
        if (slot.ticket > connection.lastSentTicket) continue;
        this.sentBytes += chunk.length;
        outgoing.push(chunk);
      }
    }
    if (connection.repliesSizeBytes === 0) this.withUnsent.delete(connection);
    if (outgoing.length === 0) return;
    connection.lastActiveAtMs = nowMs;
    connection.sentAtMs = nowMs;
    const { connectionId } = connection.requester;
    if (areInMemory(outgoing)) this.transport.send(connectionId, outgoing, hasSecrets);
    else this.sendfile!.send(connectionId, outgoing);
  }

  /**
   * Handles the event that a connection's send buffer has emptied, and resumes reading if possible. Returns whether the
   * connection has queued requests.
   */
  onDrained(connectionId: number): boolean {
    const connection = this.byId.get(connectionId);
    if (connection === undefined) return false;
    this.updatePause(connection);
    return this.withFrames.has(connection);
  }

  /**
   * Closes the connection at the end of the tick in which its last request in flight gets a response, as a server that
   * handles one request at a time would. Queued frames are dropped. If the client has already closed, the connection is
   * removed immediately.
   */
  close(connection: Connection): void {
    connection.isClosing = true;
    this.dropFrames(connection);
    if (connection.isGone) this.remove(connection.requester.connectionId);
    else this.withReplies.add(connection);
  }

  /** Keeps the connection open, but stops reading its requests and sending its responses. */
  silence(connection: Connection): void {
    connection.isSilent = true;
    connection.throttledUntilMs = Infinity;
    this.abandonRequests(connection);
  }

  /** Closes the connection without waiting for pending responses, such as that of a long poll. */
  closeAtOnce(connection: Connection): void {
    this.close(connection);
    this.transport.close(connection.requester.connectionId);
  }

  /** Returns when `closeIdle` is next due. */
  nextDeadlineMs(): number {
    return this.byId.size === 0 ? Infinity : this.nextIdleCheckAtMs;
  }

  /**
   * Closes connections that have been inactive for `idleMsMax` and have no request in flight. A negative limit disables
   * this.
   */
  closeIdle(idleMsMax: number, nowMs: number): void {
    if (nowMs < this.nextIdleCheckAtMs) return;
    this.nextIdleCheckAtMs = nowMs + IDLE_CHECK_INTERVAL_MS;
    if (idleMsMax < 0 || nowMs - this.oldestActiveAtMs < idleMsMax) return;
    this.oldestActiveAtMs = nowMs;
    for (const connection of this.byId.values()) {
      this.oldestActiveAtMs = Math.min(this.oldestActiveAtMs, connection.lastActiveAtMs);
      const isIdle = nowMs - connection.lastActiveAtMs >= idleMsMax;
      if (!isIdle || connection.isGone || connection.isClosing || connection.slots.size > 0) {
        continue;
      }
      this.expiredCount++;
      this.close(connection);
    }
  }

  /**
   * Handles a close by the client. A producer with acks=0 may close right after its last request, so queued frames are
   * handled before the connection is removed. The connection is removed immediately if it has no queued frames, has not
   * been admitted, or has not authenticated.
   */
  onGone(connectionId: number, isByTransport = false): void {
    const connection = this.byId.get(connectionId);
    if (connection === undefined) return;
    connection.isGone = true;
    connection.isClosedByBroker = isByTransport || connection.isClosing || connection.isSilent;
    this.withReplies.delete(connection);
    const isDone =
      connection.frames.size === 0 ||
      connection.throttledUntilMs === Infinity ||
      connection.session?.isAuthenticated === false;
    if (isDone) this.remove(connectionId);
  }

  /** Returns the connections that were removed since the last call, so that their state elsewhere can be released. */
  takeClosed(): readonly Connection[] {
    return takeAll(this.closed);
  }

  /** Removes the connection. Its tickets become unknown, so late responses are dropped. */
  remove(connectionId: number): void {
    const connection = this.byId.get(connectionId);
    if (connection === undefined) return;
    this.closed.push(connection);
    this.byId.delete(connectionId);
    this.pausedForMemory.delete(connection);
    this.dropFrames(connection);
    this.abandonRequests(connection);
  }

  private abandonRequests(connection: Connection): void {
    this.withReplies.delete(connection);
    this.withUnsent.delete(connection);
    for (;;) {
      const slot = connection.slots.shift();
      if (slot === undefined) return;
      if (this.slotByTicket.delete(slot.ticket)) connection.abandonedTickets.push(slot.ticket);
    }
  }

  private dropFrames(connection: Connection): void {
    while (connection.frames.size > 0) this.countQueued(connection.frames.shift()!, -1);
    connection.framesSizeBytes = 0;
    this.withFrames.delete(connection);
    this.resumePausedForMemory();
  }

  private countQueued(frame: Buffer, change: 1 | -1): void {
    this.queuedBytes += change * frame.length;
    if (frame.length <= SMALL_REQUEST_BYTES_MAX || !isProduce(frame)) return;
    this.queuedProduceBytes += change * frameCapacity(frame.length);
    this.transport.memory?.onQueued(this.queuedProduceBytes);
  }

  private resumePausedForMemory(): void {
    if (this.pausedForMemory.size === 0 || this.queuedBytes >= this.limits.bytesMax) return;
    const waiting = [...this.pausedForMemory];
    this.pausedForMemory.clear();
    for (const connection of waiting) this.updatePause(connection);
  }

  private updatePause(connection: Connection): void {
    if (connection.isGone) return;
    // Fast path, taken three times per request: the connection is not paused and has no queued frames.
    if (!connection.isPaused && connection.frames.size === 0) return;
    const { connectionId } = connection.requester;
    const { requestsMax, bytesMax } = this.limits;
    const held = connection.framesSizeBytes + this.transport.unsentBytes(connectionId);
    // Over the memory limit, pause only connections that already have a queued request. An idle connection may still
    // send one, because other clients may be waiting for its effect.
    const isOverMemoryLimit = this.queuedBytes >= bytesMax && connection.frames.size > 0;
    if (isOverMemoryLimit) this.pausedForMemory.add(connection);
    const isUnauthenticated = connection.session?.isAuthenticated === false;
    const heldBytesMax = isUnauthenticated ? UNAUTHENTICATED_HELD_BYTES_MAX : HELD_BYTES_MAX;
    // A connection is paused only if it has queued requests, not merely because a large response is still being sent.
    const hasFrames = connection.frames.size > 0;
    const isFull = hasFrames && (held > heldBytesMax || connection.frames.size > requestsMax);
    if (!connection.isPaused && (isFull || isOverMemoryLimit)) {
      connection.isPaused = true;
      this.transport.pause(connectionId);
    } else if (
      connection.isPaused &&
      !isOverMemoryLimit &&
      (!hasFrames || (held <= heldBytesMax / 2 && connection.frames.size <= requestsMax / 2))
    ) {
      connection.isPaused = false;
      this.transport.resume(connectionId);
    }
  }
}
