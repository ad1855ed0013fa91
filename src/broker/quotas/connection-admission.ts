/**
 * Decides when a new connection is served, according to `max.connection.creation.rate` and the per-address quota
 * `connection_creation_rate` (KIP-402, KIP-612). As in Apache Kafka's acceptor, a connection over the node's rate
 * waits, and delays later connections of its listener. A connection over its address's rate is closed unserved after a
 * delay.
 *
 * The transport enforces the limits on concurrent connections (`max.connections`, `max.connections.per.ip`).
 */
import { DeadlineHeap, newDeadline } from '../../base/collections/deadline-heap.ts';
import { hostAddress } from '../../base/text/java-address.ts';
import type { ConfigValue } from '../../protocol/config/config-value.ts';
import type { Connection } from '../connections/connection.ts';
import type { Connections } from '../connections/connections.ts';
import { ListenerConfig } from '../core/config/listener-config.ts';
import { joinsLoopbacks } from '../core/config/loopback.ts';
import { ConnectionQuotas } from '../core/quota/connection-quotas.ts';
import type { WindowedRate } from '../core/quota/windowed-rate.ts';
import type { NodeView } from '../node/node-view.ts';

/**
 * The connections of one listener that wait for admission, in arrival order. A connection that closes is removed
 * immediately, so the queue is never longer than the number of open connections.
 */
type AdmissionQueue = {
  readonly quotas: ConnectionQuotas;
  /** Whether the node-wide rate applies to this listener. */
  readonly isRated: boolean;
  /** The listener's own connection creation rate, limited by `listener.name.NAME.max.connection.creation.rate`. */
  readonly rate: WindowedRate;
  readonly connections: Set<Connection>;
  /** When the first connection in the queue is admitted, or -1 if that is not computed yet. */
  firstAtMs: number;
};

const CREATION_RATE = 'max.connection.creation.rate';
const UNLIMITED = 0x7fff_ffff;

function rateMax(value: ConfigValue | undefined): number {
  return typeof value !== 'number' || value === UNLIMITED ? Infinity : value;
}

export class ConnectionAdmission {
  private readonly node: NodeView;
  private readonly connections: Connections;
  private readonly ofClients: ConnectionQuotas;
  private readonly ofControllers: ConnectionQuotas;
  private readonly lines: Map<string, AdmissionQueue>;
  /** The number of connections in all queues, which is usually 0. */
  private waitingCount: number;
  private readonly closing: DeadlineHeap<number>;

  constructor(node: NodeView, connections: Connections) {
    const { config, nowMs } = node;
    const windows = {
      count: config.int('quota.window.num'),
      sizeMs: 1000 * config.int('quota.window.size.seconds'),
    };
    this.node = node;
    this.connections = connections;
    this.ofClients = new ConnectionQuotas(windows, hostAddress, nowMs);
    this.ofControllers = new ConnectionQuotas(windows, hostAddress, nowMs);
    this.lines = new Map();
    this.waitingCount = 0;
    this.closing = new DeadlineHeap();
    this.update();
  }

  /** Reloads the limits after the quotas or this broker's config may have changed. */
  update(): void {
    const { config, image } = this.node;
    for (const quotas of [this.ofClients, this.ofControllers]) {
      quotas.creationRateMax = rateMax(config.int(CREATION_RATE));
      quotas.joinsLoopbacks = joinsLoopbacks(config);
      quotas.update(image.clientQuotas.values());
    }
    for (const { name } of config.listeners) {
      const limit = rateMax(new ListenerConfig(config, name).findOwn(CREATION_RATE));
      if (limit !== Infinity || this.lines.has(name)) this.lineOf(name).rate.limit = limit;
    }
  }

  private lineOf(listenerName: string): AdmissionQueue {
    let line = this.lines.get(listenerName);
    if (line !== undefined) return line;
    const { config, nowMs } = this.node;
    const isController = config.controllerListenerNames.includes(listenerName);
    const quotas = isController ? this.ofControllers : this.ofClients;
    line = {
      quotas,
      isRated: !this.isProtected(listenerName),
      rate: quotas.newListenerRate(nowMs),
      connections: new Set(),
      firstAtMs: -1,
    };
    this.lines.set(listenerName, line);
    return line;
  }

  /**
   * Queues a new connection for admission if a connection rate limit applies. The next tick admits, delays or rejects
   * it.
   */
  onConnected(connection: Connection): void {
    const { isController, listenerName } = connection.requester;
    const quotas = isController ? this.ofControllers : this.ofClients;
    const hasOwnRate = (this.lines.get(listenerName)?.rate.limit ?? Infinity) !== Infinity;
    if (!quotas.isEnabled && !hasOwnRate) return;
    connection.throttledUntilMs = Infinity;
    const line = this.lineOf(listenerName);
    line.connections.add(connection);
    this.waitingCount++;
  }

  /**
   * Removes a closed connection from its listener's admission queue. If it was first in the queue, the next connection
   * is admitted at the time that was computed for it.
   */
  forget(connection: Connection): void {
    const line = this.lines.get(connection.requester.listenerName);
    if (line?.connections.delete(connection) === true) this.waitingCount--;
  }

  /**
   * Closes the least recently used connections, to remove `excessCount` connections over `max.connections`
   * (ConnectionQuotas.maxConnectionsExceeded).
   */
  closeExcess(excessCount: number): void {
    const open: Connection[] = [];
    let count = excessCount;
    for (const connection of this.connections.values()) {
      const { isController, listenerName } = connection.requester;
      if (isController) continue;
      if (connection.isClosing || connection.isGone) count--;
      else if (!this.isProtected(listenerName)) open.push(connection);
    }
    if (count <= 0) return;
    open.sort((one, other) => one.lastActiveAtMs - other.lastActiveAtMs);
    for (const connection of open.slice(0, count)) {
      this.connections.closeAtOnce(connection);
    }
  }

  advance(nowMs: number): void {
    if (this.waitingCount > 0) {
      for (const line of this.lines.values()) this.advanceLine(line, nowMs);
    }
    for (;;) {
      const connectionId = this.closing.takeDue(nowMs)?.event;
      if (connectionId === undefined) return;
      const connection = this.connections.find(connectionId);
      if (connection !== undefined) this.connections.close(connection);
    }
  }

  nextDeadlineMs(): number {
    let deadlineMs = this.closing.nextDeadlineMs();
    if (this.waitingCount === 0) return deadlineMs;
    for (const { connections, firstAtMs } of this.lines.values()) {
      if (connections.size > 0) deadlineMs = Math.min(deadlineMs, firstAtMs);
    }
    return deadlineMs;
  }

  private advanceLine(line: AdmissionQueue, nowMs: number): void {
    const { connections, quotas } = line;
    for (const connection of connections) {
      if (line.firstAtMs < 0) {
        const nodeWaitMs = line.isRated ? quotas.recordAccepted(nowMs) : 0;
        line.firstAtMs = nowMs + Math.max(nodeWaitMs, quotas.recordIn(line.rate, nowMs));
      }
      if (line.firstAtMs > nowMs) return;
      line.firstAtMs = -1;
      connections.delete(connection);
      this.waitingCount--;
      this.serve(connection, line, nowMs);
    }
  }

  private serve(
    connection: Connection,
    { quotas, rate, isRated }: AdmissionQueue,
    nowMs: number,
  ): void {
    const { connectionId, remoteAddress } = connection.requester;
    const refusedMs = quotas.recordAddress(remoteAddress, nowMs);
    if (refusedMs === 0) {
      connection.throttledUntilMs = 0;
      return;
    }
    quotas.undoConnection(rate, isRated, nowMs);
    this.closing.schedule(newDeadline(connectionId), nowMs + refusedMs);
  }

  /**
   * Returns whether a listener is a dedicated inter-broker listener. Such a listener is exempt from broker-wide
   * connection limits, so that clients cannot block replication.
   */
  private isProtected(listenerName: string): boolean {
    const { brokerListeners, interBrokerListenerName } = this.node.config;
    return brokerListeners.length > 1 && listenerName === interBrokerListenerName;
  }
}
