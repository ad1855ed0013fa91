/**
 * The server's end of TCP sockets. It knows frames and connections, nothing of what is in them.
 *
 * A connection above `max.connections` waits, unread, until another one closes; one above
 * `max.connections.per.ip` is closed at once. Controllers have places of their own.
 * A listener with a fixed port is opened by `serve`, when the broker can answer, so that nobody is
 * accepted and then left waiting. A listener with port 0 is bound earlier, because its port must
 * be known to be advertised; who finds it early is held until `serve`.
 */
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { hostAddress } from '../base/java-address.ts';
import { LimitedWarnings } from '../base/limited-warnings.ts';
import type { BrokerLogger } from '../base/logger.ts';
import type { TransportEvents } from '../broker/connections/transport.ts';
import { ChunksLeaving } from './chunks-leaving.ts';
import { type ConnectionLimits, ConnectionSlots } from './connection-slots.ts';
import { receiveDirectly } from './direct-receive.ts';
import { FrameBuffers } from './frame-buffers.ts';
import { FrameSplitter, FrameTooLargeError, StrangersMemory } from './frame-splitter.ts';
import { joinSmall } from './join-small.ts';
import { listenQuickly } from './listen-quickly.ts';
import { clearTimeout, nowMs, setTimeout } from './real-time.ts';
import type { Handshaken, Handshakes } from './tls/handshakes.ts';

export type ListenAddress = {
  readonly name: string;
  /** Empty: all interfaces. */
  readonly host: string;
  readonly port: number;
  /** Opened by `serveControllers`; the others by `serve`. */
  readonly isController: boolean;
  /** Null: nobody has to log in. */
  readonly logins: LoginLimits | null;
};

export type LoginLimits = {
  /** Of a frame before the login (`sasl.server.max.receive.size`). */
  readonly frameBytesMax: number;
  /** A connection that breaks it closes after as long as one with a wrong password. */
  readonly failureDelayMs: number;
};

export type TcpServerOptions = {
  readonly listeners: readonly ListenAddress[];
  readonly frameBytesMax: number;
  /** The listener of brokers among themselves, when there is another one for clients. */
  readonly protectedListener: string | null;
  readonly backlog: number;
  /** Neither listeners nor connections keep the process alive. */
  readonly unref: boolean;
  readonly logger: BrokerLogger;
};

/** A listener has not got its address; why is the `cause`. */
export class ListenError extends Error {
  readonly listener: ListenAddress;

  constructor(listener: ListenAddress, cause: Error) {
    super(cause.message, { cause });
    this.listener = listener;
  }
}

/** More connections than this above the limit are not even held. */
const HELD_CONNECTIONS_MAX = 1024;
/** A closing connection whose peer does not read is cut after this. */
const CLOSE_TIMEOUT_MS = 10_000;
const STRANGERS_BYTES_MAX = 16 * 1024 * 1024;

type OpenSocket = {
  /** After a TLS handshake another one: what was accepted is below it. */
  socket: Socket;
  readonly listener: ListenAddress;
  readonly ip: string;
  readonly leaving: ChunksLeaving;
  /** It counts against `max.connections`. */
  isAdmitted: boolean;
  /** Null until it is connected. */
  splitter: FrameSplitter | null;
  certificateSubject: string | null;
};

export class TcpServer {
  private readonly options: TcpServerOptions;
  private readonly refusals: LimitedWarnings;
  private readonly servers: Map<string, Server> = new Map();
  private readonly boundPorts: Map<string, number> = new Map();
  private readonly sockets: Map<number, OpenSocket> = new Map();
  private readonly held: OpenSocket[] = [];
  private readonly clientSlots: ConnectionSlots;
  private readonly controllerSlots: ConnectionSlots;
  /** They have places, and nobody above has heard of them. */
  private readonly handshaking: Set<OpenSocket> = new Set();
  /** Of the listeners with TLS. */
  private readonly handshakesByListener: Map<string, Handshakes> = new Map();
  private readonly frameBuffers: FrameBuffers = new FrameBuffers();
  private readonly strangers: StrangersMemory = new StrangersMemory(STRANGERS_BYTES_MAX);
  /** How many chunks that have not left yet lie in a piece of memory. */
  private readonly leavingByMemory: Map<ArrayBufferLike, number> = new Map();
  private nextConnectionId = 1;
  private servesClients = false;
  private readonly stopped: Set<ListenAddress> = new Set();
  private events: TransportEvents | null = null;
  private wake: () => void = () => {};

  constructor(options: TcpServerOptions) {
    this.options = options;
    this.refusals = new LimitedWarnings(options.logger);
    this.clientSlots = new ConnectionSlots(options.protectedListener);
    this.controllerSlots = new ConnectionSlots(null);
  }

  /** For whoever comes or waits from now on; `excessCount` tells how many have to go. */
  changeLimits(limits: ConnectionLimits): void {
    this.clientSlots.limits = limits;
    this.controllerSlots.limits = limits;
    this.admitHeld();
  }

  /** So many connections of clients are open above their limit. */
  get excessCount(): number {
    return this.clientSlots.excess;
  }

  private slotsOf({ isController }: ListenAddress): ConnectionSlots {
    return isController ? this.controllerSlots : this.clientSlots;
  }

  /** Before the listener is opened. */
  useTls(listenerName: string, handshakes: Handshakes): void {
    this.handshakesByListener.set(listenerName, handshakes);
  }

  /** Opens the listeners whose port the system chooses. */
  async bindEphemeral(): Promise<void> {
    for (const listener of this.options.listeners) {
      if (listener.port === 0) await this.listen(listener);
    }
  }

  /** A controller answers its peers from the start: without it there may be no quorum at all. */
  async serveControllers(events: TransportEvents, wake: () => void): Promise<void> {
    this.events = events;
    this.wake = wake;
    await this.listenFixed(true);
    this.admitHeld();
  }

  /** From here on the connections of clients are accepted and their frames delivered. */
  async serve(): Promise<void> {
    await this.listenFixed(false);
    this.servesClients = true;
    this.admitHeld();
  }

  private async listenFixed(isController: boolean): Promise<void> {
    for (const listener of this.options.listeners) {
      if (listener.port === 0 || listener.isController !== isController) continue;
      await this.listen(listener);
    }
  }

  /** The port a listener is bound to; what was configured when it is not bound yet. */
  boundPort(listenerName: string): number {
    const port = this.boundPorts.get(listenerName);
    if (port !== undefined) return port;
    return this.options.listeners.find(({ name }) => name === listenerName)?.port ?? 0;
  }

  /** On one kind of listener: a controller goes on until it has handed over. */
  stopAccepting(isController: boolean): void {
    for (const listener of this.options.listeners) {
      if (listener.isController !== isController) continue;
      this.stopped.add(listener);
      this.servers.get(listener.name)?.close();
    }
    for (const { socket } of this.held.splice(0)) socket.destroy();
    for (const { socket, listener } of this.handshaking) {
      if (listener.isController === isController) socket.destroy();
    }
  }

  /** Ends the connections of one kind of listener once what was sent has left. */
  async closeAll(isController: boolean): Promise<void> {
    const ended: Promise<void>[] = [];
    for (const [connectionId, { socket, listener }] of [...this.sockets]) {
      if (listener.isController !== isController) continue;
      ended.push(new Promise((resolve) => socket.once('close', () => resolve())));
      this.close(connectionId);
    }
    await Promise.all(ended);
  }

  /** Ends every connection at once, whatever is still to be sent. */
  async destroyAll(): Promise<void> {
    const ended = [...this.sockets.values()].map(({ socket }) => {
      return new Promise<void>((resolve) => {
        socket.once('close', () => resolve());
        socket.destroy();
      });
    });
    await Promise.all(ended);
  }

  send(connectionId: number, chunks: readonly Uint8Array[]): void {
    const open = this.sockets.get(connectionId);
    if (open === undefined || open.socket.destroyed) return;
    const { socket } = open;
    const small = joinSmall(chunks);
    if (small !== null) {
      socket.write(small);
      return;
    }
    const last = chunks.length - 1;
    const onLeft = open.leaving.add(chunks);
    if (last > 0) socket.cork();
    for (let i = 0; i < last; i++) socket.write(chunks[i]!);
    socket.write(chunks[last]!, onLeft);
    if (last > 0) socket.uncork();
  }

  holds(memory: ArrayBufferLike): boolean {
    return this.leavingByMemory.has(memory);
  }

  close(connectionId: number): void {
    const socket = this.sockets.get(connectionId)?.socket;
    if (socket === undefined || socket.destroyed) return;
    socket.destroySoon();
    if (socket.writableLength === 0) return;
    const timer = setTimeout(() => socket.destroy(), CLOSE_TIMEOUT_MS);
    if (this.options.unref) timer.unref();
    socket.once('close', () => clearTimeout(timer));
  }

  pause(connectionId: number): void {
    this.sockets.get(connectionId)?.socket.pause();
  }

  resume(connectionId: number): void {
    this.sockets.get(connectionId)?.socket.resume();
  }

  onLoggedIn(connectionId: number): void {
    this.sockets.get(connectionId)?.splitter?.limitFrames(this.options.frameBytesMax, null);
  }

  unsentBytes(connectionId: number): number {
    return this.sockets.get(connectionId)?.socket.writableLength ?? 0;
  }

  /** What is kept to receive into. */
  get receivePoolBytes(): number {
    return this.frameBuffers.allocatedBytes;
  }

  release(frame: Buffer): void {
    this.frameBuffers.release(frame);
  }

  private async listen(listener: ListenAddress): Promise<void> {
    if (this.stopped.has(listener)) return;
    const server = createServer({ noDelay: true, pauseOnConnect: true }, (socket) =>
      this.accept(socket, listener),
    );
    if (this.options.unref) server.unref();
    this.servers.set(listener.name, server);
    await new Promise<void>((resolve, reject) => {
      const refuse = (error: Error): void => reject(new ListenError(listener, error));
      server.once('error', refuse);
      const { host, port } = listener;
      listenQuickly(server, { host, port, backlog: this.options.backlog }, () => {
        server.off('error', refuse);
        this.boundPorts.set(listener.name, (server.address() as AddressInfo).port);
        server.on('error', (error) =>
          this.options.logger.error('accepting connections failed', {
            listener: listener.name,
            error,
          }),
        );
        resolve();
      });
    });
    // A close before the address was found closes nothing.
    if (this.stopped.has(listener)) server.close();
  }

  private accept(socket: Socket, listener: ListenAddress): void {
    socket.on('error', ignoreError);
    if (this.options.unref) socket.unref();
    const ip = hostAddress(socket.remoteAddress ?? '');
    const slots = this.slotsOf(listener);
    if (!slots.takeIp(ip)) {
      const why = 'max.connections.per.ip is reached';
      const limit = slots.ipMax(ip);
      this.refusals.warn(nowMs(), `closing connection: ${why}`, { ip, limit });
      this.events?.onTurnedAway(ip, listener.name, why);
      socket.destroy();
      return;
    }
    const open: OpenSocket = {
      socket,
      listener,
      ip,
      leaving: new ChunksLeaving(this.leavingByMemory),
      isAdmitted: false,
      splitter: null,
      certificateSubject: null,
    };
    // It comes only once, and `once` would keep three more objects for each connection.
    socket.on('close', () => this.releasePlaces(open));
    if (this.canAdmit(open)) {
      this.admit(open);
    } else if (this.held.length < HELD_CONNECTIONS_MAX) {
      this.held.push(open);
    } else {
      socket.destroy();
    }
  }

  private releasePlaces(open: OpenSocket): void {
    const slots = this.slotsOf(open.listener);
    slots.releaseIp(open.ip);
    if (!open.isAdmitted) return;
    slots.release(open.listener.name);
    this.handshaking.delete(open);
    this.admitHeld();
  }

  private canAdmit({ listener }: OpenSocket): boolean {
    if (this.events === null || !this.slotsOf(listener).hasFree(listener.name)) return false;
    return this.servesClients || listener.isController;
  }

  private admitHeld(): void {
    for (const open of this.held.splice(0)) {
      if (open.socket.destroyed) continue;
      if (this.canAdmit(open)) this.admit(open);
      else this.held.push(open);
    }
  }

  private admit(open: OpenSocket): void {
    const { listener } = open;
    const slots = this.slotsOf(listener);
    slots.take(listener.name);
    open.isAdmitted = true;
    if (slots.excess > 0) this.wake();
    const handshakes = this.handshakesByListener.get(listener.name);
    if (handshakes === undefined) this.connect(open);
    else this.shakeHands(open, handshakes);
  }

  private shakeHands(open: OpenSocket, handshakes: Handshakes): void {
    const { socket, listener, ip } = open;
    const client = `${socket.remoteAddress}:${socket.remotePort}`;
    this.handshaking.add(open);
    const onDone = ({ socket: secure, subject }: Handshaken): void => {
      this.handshaking.delete(open);
      secure.on('error', ignoreError);
      this.connect(Object.assign(open, { socket: secure, certificateSubject: subject }));
    };
    handshakes.begin(socket, onDone, (reason) => {
      const fields = { client, listener: listener.name };
      this.refusals.warn(nowMs(), `closing connection: ${reason}`, fields);
      this.events?.onTurnedAway(ip, listener.name, reason);
    });
  }

  private connect(open: OpenSocket): void {
    const { socket, listener, leaving, certificateSubject } = open;
    const events = this.events!;
    const connectionId = this.nextConnectionId++;
    this.sockets.set(connectionId, open);
    events.onConnected({
      connectionId,
      listenerName: listener.name,
      localAddress: socket.localAddress ?? '',
      localPort: socket.localPort ?? 0,
      remoteAddress: (socket.remoteAddress ?? '').replace(/^::ffff:/, ''),
      remotePort: socket.remotePort ?? 0,
      certificateSubject,
    });
    const splitter = new FrameSplitter(
      this.options.frameBytesMax,
      (frame) => events.onFrame(connectionId, frame),
      this.frameBuffers,
    );
    open.splitter = splitter;
    if (listener.logins !== null)
      splitter.limitFrames(listener.logins.frameBytesMax, this.strangers);
    const isDirect = receiveDirectly(socket, {
      target: () => splitter.target(),
      received: (sizeBytes) => this.receive(open, sizeBytes),
    });
    if (!isDirect) socket.on('data', (chunk: Buffer) => this.receive(open, chunk));
    socket.on('drain', () => {
      if (events.onDrained(connectionId)) this.wake();
    });
    socket.on('close', () => {
      this.sockets.delete(connectionId);
      leaving.clear();
      splitter.close();
      events.onClosed(connectionId);
      this.wake();
    });
    socket.resume();
  }

  /** A number: so many bytes have come to where the splitter wanted them. */
  private receive({ socket, listener, ip, splitter }: OpenSocket, bytes: Buffer | number): void {
    try {
      if (typeof bytes === 'number') splitter!.received(bytes);
      else splitter!.push(bytes);
    } catch (error) {
      if (!(error instanceof FrameTooLargeError)) throw error;
      this.refusals.warn(nowMs(), `closing connection: ${error.message}`, {
        client: `${socket.remoteAddress}:${socket.remotePort}`,
        listener: listener.name,
      });
      this.events!.onTurnedAway(ip, listener.name, error.message);
      destroyLater(socket, listener.logins?.failureDelayMs ?? 0);
    }
    this.wake();
  }
}

/** `close` follows. */
function ignoreError(): void {}

/** Nothing more is read from it. */
function destroyLater(socket: Socket, delayMs: number): void {
  if (delayMs === 0) {
    socket.destroy();
    return;
  }
  socket.pause();
  const timer = setTimeout(() => socket.destroy(), delayMs);
  socket.once('close', () => clearTimeout(timer));
}
