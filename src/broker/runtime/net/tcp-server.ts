/**
 * The TCP server: it opens the listeners and decides which accepted sockets are served (`ServerConnection`).
 *
 * A connection above `max.connections` is held without responses until it or another one closes. One above
 * `max.connections.per.ip` is closed immediately. Controller listeners are counted separately.
 *
 * A listener with a fixed port is opened by `serve`, once the broker is ready, so that no client is accepted and then
 * left waiting. A listener with port 0 is bound earlier, because its port must be advertised. Clients that connect to
 * it early are held until `serve`.
 */

import { createServer, type Server, type Socket } from 'node:net';
import type { BrokerLogger } from '../../../base/logger.ts';
import { RateLimitedWarnings } from '../../../base/rate-limited-warnings.ts';
import { hostAddress } from '../../../base/text/java-address.ts';
import { PreAuthMemory } from '../../../platform/net/frame-splitter.ts';
import { listenOn, portOf } from '../../../platform/net/listen.ts';
import { nowMs } from '../../../platform/real-time.ts';
import { DEFAULT_HOST, DOCKER_LISTENER } from '../../../protocol/config/endpoints.ts';
import type { MemoryLimits } from '../../connections/memory-limits.ts';
import type { TransportEvents } from '../../connections/transport.ts';
import { securityProtocolText } from '../../core/why/formatting.ts';
import type { Disk } from '../../log/disk.ts';
import { processDescriptors } from '../descriptor-budget.ts';
import { MemoryBudget } from '../memory/memory-budget.ts';
import type { CompletedHandshake, Handshakes } from '../tls/handshakes.ts';
import { type ConnectionLimits, ConnectionSlots } from './connection-slots.ts';
import { HAS_LINUX_CALLS, loadLinuxCalls } from './linux-calls.ts';
import { type ListenerContext, type PreAuthLimits, ServerConnection } from './server-connection.ts';
import { SocketSendfile } from './socket-sendfile.ts';
import { watchWaitingSocket } from './waiting-socket.ts';

export type ListenAddress = {
  readonly name: string;
  /** The host to bind, or empty for all interfaces. */
  readonly host: string;
  readonly port: number;
  /** Whether this is a controller listener. `serveControllers` opens these, and `serve` opens the others. */
  readonly isController: boolean;
  /** Limits for unauthenticated connections, or null if the listener does not use SASL. */
  readonly logins: PreAuthLimits | null;
};

export type TcpServerOptions = {
  readonly listeners: readonly ListenAddress[];
  readonly frameBytesMax: number;
  /** The inter-broker listener if clients have a separate one, otherwise null. It is exempt from `max.connections`. */
  readonly protectedListener: string | null;
  readonly backlog: number;
  /** Whether a client listener on `127.0.0.1` also listens on `::1`, if it can. */
  readonly addsIpv6Loopback?: boolean;
  readonly memoryLimits: MemoryLimits;
  /** Whether `sendfile` may be used where the system has it. The logs must then be real files. */
  readonly usesSendfile: boolean;
  /** Reads from a file that the log has lent to a response. */
  readonly readSync: Disk['readSync'];
  /** Whether listeners and connections are unref'd, so that they do not keep the process alive. */
  readonly unref: boolean;
  readonly logger: BrokerLogger;
};

/** A listener could not bind its address. `cause` is the system error. */
export class ListenError extends Error {
  readonly listener: ListenAddress;

  constructor(listener: ListenAddress, cause: Error) {
    super(cause.message, { cause });
    this.listener = listener;
  }
}

/** Maximum number of connections that wait for startup or for a `max.connections` slot. Further ones are closed. */
const HELD_CONNECTIONS_MAX = 1024;
const PRE_AUTH_BYTES_MAX = 16 * 1024 * 1024;

type AcceptedSocket = {
  /** The raw TCP socket. With TLS, the served socket wraps it. */
  readonly socket: Socket;
  readonly listener: ListenAddress;
  readonly ip: string;
  /** The address whose `max.connections.per.ip` the connection counts against. */
  readonly countedIp: string;
  /** Whether the connection counts against `max.connections`. */
  isAdmitted: boolean;
  /** Stops watching the socket for a disconnect. Null unless the connection is waiting for a `max.connections` slot. */
  endWatch: (() => void) | null;
};

export class TcpServer {
  readonly sendfile: SocketSendfile;
  readonly budget: MemoryBudget;
  private readonly options: TcpServerOptions;
  private listeners: readonly ListenAddress[];
  /** The listeners that are bound, or being bound. */
  private readonly bound: WeakSet<ListenAddress> = new WeakSet();
  private acceptsClients = true;
  private readonly warnings: RateLimitedWarnings;
  private readonly servers: Map<string, readonly Server[]> = new Map();
  private readonly boundPorts: Map<string, number> = new Map();
  private readonly served: Map<number, ServerConnection> = new Map();
  private readonly commonsByListener: Map<ListenAddress, ListenerContext> = new Map();
  private readonly held: Set<AcceptedSocket> = new Set();
  private readonly clientSlots: ConnectionSlots;
  private readonly controllerSlots: ConnectionSlots;
  /**
   * Connections that count against `max.connections` but are still in their TLS handshake. The broker is told about a
   * connection only after its handshake.
   */
  private readonly handshaking: Set<AcceptedSocket> = new Set();
  /** The handshake handler of each TLS listener. */
  private readonly handshakesByListener: Map<string, Handshakes> = new Map();
  private readonly preAuthMemory: PreAuthMemory = new PreAuthMemory(PRE_AUTH_BYTES_MAX);
  private nextConnectionId = 1;
  private servesClients = false;
  private readonly stopped: WeakSet<ListenAddress> = new WeakSet();
  private events: TransportEvents | null = null;
  private wake: () => void = () => {};

  constructor(options: TcpServerOptions) {
    this.options = options;
    const load = options.usesSendfile && HAS_LINUX_CALLS ? loadLinuxCalls : null;
    this.sendfile = new SocketSendfile(this.served, options.logger, load, options.readSync);
    this.budget = new MemoryBudget(options.memoryLimits, () => this.wake());
    this.listeners = options.listeners;
    this.warnings = new RateLimitedWarnings(options.logger);
    this.clientSlots = new ConnectionSlots(options.protectedListener);
    this.controllerSlots = new ConnectionSlots(null);
  }

  /**
   * Applies new connection limits, and starts serving the waiting connections that now fit. `excessCount` then tells
   * how many open connections must be closed.
   */
  changeLimits(limits: ConnectionLimits): void {
    this.clientSlots.limits = limits;
    this.controllerSlots.limits = limits;
    this.admitHeld();
  }

  /** Number of open client connections above `max.connections`. */
  get excessCount(): number {
    return this.clientSlots.excess;
  }

  private slotsOf({ isController }: ListenAddress): ConnectionSlots {
    return isController ? this.controllerSlots : this.clientSlots;
  }

  /** Sets how a listener's new connections start TLS. Call it first before the listener is opened. */
  useTls(listenerName: string, handshakes: Handshakes): void {
    this.handshakesByListener.set(listenerName, handshakes);
  }

  /** Opens another client listener. Rejects with a `ListenError`, after which the caller must `remove` it. */
  async add(listener: ListenAddress): Promise<void> {
    if (!this.acceptsClients) return;
    this.listeners = [...this.listeners, listener];
    await this.listen(listener);
  }

  /** Closes a client listener and its connections. */
  remove(listenerName: string): void {
    const listener = this.listeners.find(({ name }) => name === listenerName);
    if (listener === undefined) return;
    this.listeners = this.listeners.filter((it) => it !== listener);
    this.stopped.add(listener);
    for (const server of this.servers.get(listenerName) ?? []) server.close();
    for (const accepted of [...this.held, ...this.handshaking]) {
      if (accepted.listener === listener) accepted.socket.destroy();
    }
    const commons = this.commonsByListener.get(listener);
    for (const served of this.served.values()) if (served.commons === commons) served.close();
    this.commonsByListener.delete(listener);
    for (const byName of [this.servers, this.boundPorts, this.handshakesByListener])
      byName.delete(listenerName);
  }

  /** Changes the listener that is exempt from `max.connections`. */
  protect(listenerName: string | null): void {
    this.clientSlots.protectedListener = listenerName;
  }

  /** Opens the listeners whose port the system chooses. */
  async bindEphemeral(): Promise<void> {
    for (const listener of this.listeners) {
      if (listener.port === 0) await this.listen(listener);
    }
  }

  /**
   * Opens the controller listeners. They serve from the beginning of startup, because the quorum may need this node.
   */
  async serveControllers(events: TransportEvents, wake: () => void): Promise<void> {
    this.events = events;
    this.wake = wake;
    await this.listenFixed(true);
    this.admitHeld();
  }

  /** Opens the client listeners and starts delivering their frames. */
  async serve(): Promise<void> {
    await this.listenFixed(false);
    this.servesClients = true;
    this.admitHeld();
  }

  private async listenFixed(isController: boolean): Promise<void> {
    for (const listener of this.listeners) {
      if (listener.port === 0 || listener.isController !== isController) continue;
      await this.listen(listener);
    }
  }

  /** Returns the port that a listener is bound to, or its configured port if it is not bound yet. */
  boundPort(listenerName: string): number {
    const port = this.boundPorts.get(listenerName);
    if (port !== undefined) return port;
    return this.listeners.find(({ name }) => name === listenerName)?.port ?? 0;
  }

  /**
   * Closes either the controller or the client listeners. Controller listeners stay open until leadership is handed
   * over.
   */
  stopAccepting(isController: boolean): void {
    if (!isController) this.acceptsClients = false;
    for (const listener of this.listeners) {
      if (listener.isController !== isController) continue;
      this.stopped.add(listener);
      for (const server of this.servers.get(listener.name) ?? []) server.close();
    }
    for (const { socket } of this.held) socket.destroy();
    this.held.clear();
    for (const { socket, listener } of this.handshaking) {
      if (listener.isController === isController) socket.destroy();
    }
  }

  /** Closes the connections of either the controller or the client listeners, after pending data has been sent. */
  async closeAll(isController: boolean): Promise<void> {
    const ended: Promise<void>[] = [];
    for (const served of [...this.served.values()]) {
      if (served.isController !== isController) continue;
      ended.push(new Promise((resolve) => served.socket.once('close', () => resolve())));
      served.close();
    }
    await Promise.all(ended);
  }

  /** Destroys all connections immediately, discarding unsent data. */
  async destroyAll(): Promise<void> {
    const ended = [...this.served.values()].map(({ socket }) => {
      return new Promise<void>((resolve) => {
        socket.once('close', () => resolve());
        socket.destroy();
      });
    });
    await Promise.all(ended);
  }

  send(connectionId: number, chunks: readonly Uint8Array[]): void {
    this.served.get(connectionId)?.send(chunks);
  }

  holds(memory: ArrayBufferLike): boolean {
    return this.budget.holds(memory);
  }

  close(connectionId: number): void {
    this.served.get(connectionId)?.close();
  }

  pause(connectionId: number): void {
    this.served.get(connectionId)?.setPaused(true);
  }

  resume(connectionId: number): void {
    this.served.get(connectionId)?.setPaused(false);
  }

  onLoggedIn(connectionId: number): void {
    this.served.get(connectionId)?.onLoggedIn();
  }

  unsentBytes(connectionId: number): number {
    return this.served.get(connectionId)?.unsentBytes ?? 0;
  }

  /** Total size of the idle receive buffers. */
  get receivePoolBytes(): number {
    return this.budget.frameBuffers.allocatedBytes;
  }

  release(frame: Buffer): void {
    this.budget.frameBuffers.release(frame);
  }

  private async listen(listener: ListenAddress): Promise<void> {
    if (this.stopped.has(listener) || this.bound.has(listener)) return;
    this.bound.add(listener);
    const { name, host, port } = listener;
    const { backlog, unref, logger } = this.options;
    const addsIpv6Loopback = this.options.addsIpv6Loopback === true && !listener.isController;
    const otherHosts = name === DOCKER_LISTENER ? [DEFAULT_HOST] : [];
    const servers = await listenOn({ host, port, backlog, addsIpv6Loopback, otherHosts }, () =>
      createServer({ noDelay: true, pauseOnConnect: true }, (socket) =>
        this.accept(socket, listener),
      ),
    ).catch((error: Error) => {
      throw new ListenError(listener, error);
    });
    if (this.stopped.has(listener)) {
      // Shutdown began, or the listener was removed, while its address was being resolved.
      for (const server of servers) server.close();
      return;
    }
    this.servers.set(name, servers);
    this.boundPorts.set(name, portOf(servers[0]));
    for (const server of servers) {
      server.on('error', (error) =>
        logger.error('accepting connections failed', { listener: name, error }),
      );
      if (unref) server.unref();
    }
  }

  private accept(socket: Socket, listener: ListenAddress): void {
    socket.on('error', ignoreError);
    if (this.stopped.has(listener)) {
      socket.destroy();
      return;
    }
    if (this.options.unref) socket.unref();
    const ip = hostAddress(socket.remoteAddress ?? '');
    const slots = this.slotsOf(listener);
    const countedIp = slots.ipOf(ip);
    if (!slots.takeIp(countedIp)) {
      const limit = slots.ipMax(countedIp);
      this.noteTurnedAway(ip, listener, 'max.connections.per.ip is reached', { ip, limit });
      socket.destroy();
      return;
    }
    const accepted: AcceptedSocket = {
      socket,
      listener,
      ip,
      countedIp,
      isAdmitted: false,
      endWatch: null,
    };
    processDescriptors().usedCount++;
    // Use `on`, not `once`: `close` fires only once anyway, and `once` would retain three more objects per connection.
    socket.on('close', this.releasePlaces.bind(this, accepted));
    if (this.canAdmit(accepted)) {
      this.admit(accepted);
    } else if (this.held.size < HELD_CONNECTIONS_MAX) {
      this.hold(accepted);
    } else {
      socket.destroy();
    }
  }

  /** Logs a rejected connection with `fields`, and reports it to the broker. */
  private noteTurnedAway(
    ip: string,
    listener: ListenAddress,
    reason: string,
    fields: Record<string, string | number>,
    isOtherProtocol: boolean = false,
  ): void {
    this.warnings.warn(nowMs(), `closing connection: ${reason}`, fields);
    const sasl = listener.logins === null ? '' : 'SASL_';
    const transport = this.handshakesByListener.has(listener.name) ? 'SSL' : 'PLAINTEXT';
    const advice = isOtherProtocol ? securityProtocolText(`${sasl}${transport}`) : '';
    this.events?.onTurnedAway(ip, listener.name, `${reason}${advice}`);
  }

  private releasePlaces(accepted: AcceptedSocket): void {
    const slots = this.slotsOf(accepted.listener);
    slots.releaseIp(accepted.countedIp);
    processDescriptors().usedCount--;
    this.held.delete(accepted);
    if (!accepted.isAdmitted) return;
    slots.release(accepted.listener.name);
    this.handshaking.delete(accepted);
    this.admitHeld();
  }

  private canAdmit({ listener }: AcceptedSocket): boolean {
    if (this.events === null || !this.slotsOf(listener).hasFree(listener.name)) return false;
    return this.servesClients || listener.isController;
  }

  private admitHeld(): void {
    for (const accepted of this.held) {
      if (accepted.socket.destroyed) continue;
      if (this.canAdmit(accepted)) this.admit(accepted);
      else this.hold(accepted);
    }
  }

  /**
   * Queues a connection that cannot be served yet. One that waits for a `max.connections` slot is read, to detect a
   * disconnect. One that only waits for startup stays unread, so that `receiveDirectly` can still be used for it.
   */
  private hold(accepted: AcceptedSocket): void {
    const { listener, socket } = accepted;
    this.held.add(accepted);
    if (this.slotsOf(listener).hasFree(listener.name)) return;
    accepted.endWatch ??= watchWaitingSocket(socket);
  }

  private admit(accepted: AcceptedSocket): void {
    const { listener } = accepted;
    const slots = this.slotsOf(listener);
    slots.take(listener.name);
    accepted.isAdmitted = true;
    this.held.delete(accepted);
    accepted.endWatch?.();
    accepted.endWatch = null;
    if (slots.excess > 0) this.wake();
    const handshakes = this.handshakesByListener.get(listener.name);
    if (handshakes === undefined) this.connect(accepted.socket, listener, null);
    else this.shakeHands(accepted, handshakes);
  }

  private shakeHands(accepted: AcceptedSocket, handshakes: Handshakes): void {
    const { socket, listener, ip } = accepted;
    const client = `${socket.remoteAddress}:${socket.remotePort}`;
    this.handshaking.add(accepted);
    const onDone = ({ socket: secure, subject }: CompletedHandshake): void => {
      this.handshaking.delete(accepted);
      secure.on('error', ignoreError);
      this.connect(secure, listener, subject);
    };
    handshakes.begin(socket, onDone, (reason, isOtherProtocol) => {
      const fields = { client, listener: listener.name };
      this.noteTurnedAway(ip, listener, reason, fields, isOtherProtocol);
    });
  }

  private connect(
    socket: Socket,
    listener: ListenAddress,
    certificateSubject: string | null,
  ): void {
    const connectionId = this.nextConnectionId++;
    const commons = this.commonsByListener.get(listener) ?? this.makeCommons(listener);
    this.served.set(connectionId, new ServerConnection(connectionId, socket, commons));
    commons.events.onConnected({
      connectionId,
      listenerName: listener.name,
      localAddress: socket.localAddress ?? '',
      localPort: socket.localPort ?? 0,
      remoteAddress: (socket.remoteAddress ?? '').replace(/^::ffff:/, ''),
      remotePort: socket.remotePort ?? 0,
      certificateSubject,
    });
  }

  /** Creates a listener's shared socket state. Called lazily, because `events` must be set first. */
  private makeCommons(listener: ListenAddress): ListenerContext {
    const commons: ListenerContext = {
      isController: listener.isController,
      logins: listener.logins,
      frameBytesMax: this.options.frameBytesMax,
      budget: this.budget,
      preAuthMemory: this.preAuthMemory,
      ranges: this.sendfile,
      unref: this.options.unref,
      events: this.events!,
      wake: this.wake,
      onRefused: ({ remoteAddress = '', remotePort }, reason, isOtherProtocol) => {
        const fields = { client: `${remoteAddress}:${remotePort}`, listener: listener.name };
        this.noteTurnedAway(hostAddress(remoteAddress), listener, reason, fields, isOtherProtocol);
      },
      forget: (connectionId) => this.served.delete(connectionId),
    };
    this.commonsByListener.set(listener, commons);
    return commons;
  }
}

/** Ignores a socket error, because a `close` event always follows. */
function ignoreError(): void {}
