/** Implements the Transport port over TCP, for both incoming and outgoing connections. */

import type { PeerRole } from '../../../protocol/config/endpoints.ts';
import type { Transport, TransportMemory } from '../../connections/transport.ts';
import type { Sendfile } from '../../log/sendfile.ts';
import type { TcpClient } from './tcp-client.ts';
import type { TcpServer } from './tcp-server.ts';

export class TcpTransport implements Transport {
  readonly sendfile: Sendfile;
  readonly memory: TransportMemory;
  private readonly server: TcpServer;
  private readonly client: TcpClient;

  constructor(server: TcpServer, client: TcpClient) {
    this.sendfile = server.sendfile;
    this.memory = server.budget;
    this.server = server;
    this.client = client;
  }

  connect(host: string, port: number, role: PeerRole): number {
    return this.client.connect(host, port, role);
  }

  send(connectionId: number, chunks: readonly Uint8Array[]): void {
    this.endOf(connectionId).send(connectionId, chunks);
  }

  close(connectionId: number): void {
    this.endOf(connectionId).close(connectionId);
  }

  pause(connectionId: number): void {
    this.endOf(connectionId).pause(connectionId);
  }

  resume(connectionId: number): void {
    this.endOf(connectionId).resume(connectionId);
  }

  onLoggedIn(connectionId: number): void {
    this.server.onLoggedIn(connectionId);
  }

  unsentBytes(connectionId: number): number {
    return this.endOf(connectionId).unsentBytes(connectionId);
  }

  /** Returns whether an unsent response still references this memory. Requests to other nodes never reference it. */
  holds(memory: ArrayBufferLike): boolean {
    return this.server.holds(memory);
  }

  /** Returns a received frame's buffer to the pool that it came from. */
  release(frame: Buffer): void {
    this.server.release(frame);
    this.client.release(frame);
  }

  private endOf(connectionId: number): TcpServer | TcpClient {
    return connectionId > 0 ? this.server : this.client;
  }
}
