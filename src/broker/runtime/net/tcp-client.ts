/**
 * The connections that this node opens to other nodes. It handles frames but not their content. Its connection ids are
 * negative, so the id tells whether a frame is a response or a request.
 */
import { connect, type Socket } from 'node:net';
import { backoffMs } from '../../../base/backoff.ts';
import type { BrokerLogger } from '../../../base/logger.ts';
import { FrameBuffers } from '../../../platform/net/frame-buffers.ts';
import { FrameSplitter, FrameTooLargeError } from '../../../platform/net/frame-splitter.ts';
import { sharedLookup } from '../../../platform/net/shared-lookup.ts';
import { clearTimeout, setTimeout } from '../../../platform/real-time.ts';
import type { PeerRole } from '../../../protocol/config/endpoints.ts';
import type { TransportEvents } from '../../connections/transport.ts';
import type { PeerTls } from '../tls/peer-tls.ts';
import { receiveDirectly } from './direct-receive.ts';

export type TcpClientOptions = {
  readonly frameBytesMax: number;
  /** `socket.connection.setup.timeout.ms` */
  readonly setupTimeoutMs: number;
  /** `socket.connection.setup.timeout.max.ms` */
  readonly setupTimeoutMaxMs: number;
  /** Whether connections are unref'd, so that they do not keep the process alive. */
  readonly unref: boolean;
  readonly logger: BrokerLogger;
};

export class TcpClient {
  private readonly options: TcpClientOptions;
  private readonly sockets: Map<number, Socket> = new Map();
  /** Consecutive connection timeouts per address. Each one doubles the next timeout (KIP-601). */
  private readonly failuresByAddress: Map<string, number> = new Map();
  /** TLS settings for the peer roles whose listeners use TLS. */
  private readonly tlsByRole: Map<PeerRole, PeerTls> = new Map();
  private readonly frameBuffers: FrameBuffers = new FrameBuffers();
  private lastConnectionId = 0;
  private events: TransportEvents | null = null;
  private wake: () => void = () => {};

  constructor(options: TcpClientOptions) {
    this.options = options;
  }

  /**
   * Sets the receiver of connection events and the callback that schedules a tick. Call it before the first `connect`.
   */
  start(events: TransportEvents, wake: () => void): void {
    this.events = events;
    this.wake = wake;
  }

  /** Enables TLS for connections to peers of this role. Call it before the first `connect`. */
  useTls(role: PeerRole, tls: PeerTls): void {
    this.tlsByRole.set(role, tls);
  }

  connect(host: string, port: number, role: PeerRole): number {
    this.lastConnectionId--;
    const connectionId = this.lastConnectionId;
    const secure = this.tlsByRole.get(role)?.connect(host, port);
    const socket = secure?.socket ?? connect({ host, port, noDelay: true, lookup: sharedLookup });
    this.sockets.set(connectionId, socket);
    const address = `${host}:${port}`;
    const failures = this.failuresByAddress.get(address) ?? 0;
    const timer = setTimeout(() => {
      this.failuresByAddress.set(address, failures + 1);
      socket.destroy();
    }, this.setupTimeoutMs(failures));
    if (this.options.unref) {
      socket.unref();
      timer.unref();
    }
    socket.once(secure === undefined ? 'connect' : 'secureConnect', () => {
      clearTimeout(timer);
      this.failuresByAddress.delete(address);
    });
    // Ignore socket errors: a `close` event follows each one, and the peer's own log says why it is unreachable.
    socket.on('error', () => {});
    this.receive(connectionId, socket, role, address);
    socket.once('close', () => {
      clearTimeout(timer);
      this.sockets.delete(connectionId);
      this.events?.onClosed(connectionId, secure?.findProblem());
      this.wake();
    });
    return connectionId;
  }

  private receive(connectionId: number, socket: Socket, role: PeerRole, address: string): void {
    const onFrame = (frame: Buffer): void => {
      this.events?.onFrame(connectionId, frame);
      this.wake();
    };
    // Only the Fetch responses of brokers are large, and only those are released.
    const buffers = role === 'broker' ? this.frameBuffers : null;
    const splitter = new FrameSplitter(this.options.frameBytesMax, onFrame, buffers);
    const received = (bytes: Buffer | number): void => {
      try {
        if (typeof bytes === 'number') splitter.received(bytes);
        else splitter.push(bytes);
      } catch (error) {
        if (!(error instanceof FrameTooLargeError)) throw error;
        this.options.logger.warn(`closing the connection to ${address}: ${error.message}`);
        socket.destroy();
      }
    };
    const isPlain = !this.tlsByRole.has(role);
    if (isPlain && receiveDirectly(socket, { target: () => splitter.target(), received })) return;
    socket.on('data', received);
  }

  /** Returns a received frame's buffer to the pool, if it came from there. */
  release(frame: Buffer): void {
    this.frameBuffers.release(frame);
  }

  private setupTimeoutMs(failures: number): number {
    const { setupTimeoutMs, setupTimeoutMaxMs } = this.options;
    const maxMs = Math.max(setupTimeoutMs, setupTimeoutMaxMs);
    return backoffMs({ initialMs: setupTimeoutMs, maxMs }, failures + 1);
  }

  send(connectionId: number, chunks: readonly Uint8Array[]): void {
    const socket = this.sockets.get(connectionId);
    if (socket === undefined || socket.destroyed) return;
    socket.cork();
    for (const chunk of chunks) socket.write(chunk);
    socket.uncork();
  }

  close(connectionId: number): void {
    this.sockets.get(connectionId)?.destroy();
  }

  pause(connectionId: number): void {
    this.sockets.get(connectionId)?.pause();
  }

  resume(connectionId: number): void {
    this.sockets.get(connectionId)?.resume();
  }

  unsentBytes(connectionId: number): number {
    return this.sockets.get(connectionId)?.writableLength ?? 0;
  }

  closeAll(): void {
    for (const socket of this.sockets.values()) socket.destroy();
  }
}
