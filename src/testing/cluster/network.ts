/**
 * The network between the nodes of a test cluster, which a test can partition. Clients always reach every node.
 *
 * A node can connect only to nodes of its own cluster. A cluster that starts from a snapshot has the original cluster's
 * addresses in its metadata until its own brokers have registered. Without the restriction, its followers would fetch
 * from the original brokers, which have the same ids and epochs.
 */
import type { Transport } from '../../broker/connections/transport.ts';
import type { PeerRole } from '../../protocol/config/endpoints.ts';

export class TestNetwork {
  private readonly portsByNode: Map<number, readonly number[]> = new Map();
  /** The transport of each node's current process. */
  private readonly endByNode: Map<number, NetworkEnd> = new Map();
  /**
   * The side of the network partition that each listed node is on, by node id. Null if the network is not partitioned.
   */
  private sideByNode: ReadonlyMap<number, number> | null = null;

  /** Registers the ports of a node before it starts, so that a node that starts faster is allowed to connect to it. */
  expect(nodeId: number, ports: readonly number[]): void {
    this.portsByNode.set(nodeId, ports);
  }

  /** Adds a started node to the network. Returns a wrapper of its transport that enforces network partitions. */
  join(nodeId: number, transport: Transport): Transport {
    const end = new NetworkEnd(transport, (port) => this.reaches(nodeId, port));
    this.endByNode.set(nodeId, end);
    return end;
  }

  /** Partitions the network. Nodes that are not listed form one more side. Returns the nodes on the largest side. */
  partition(sides: readonly (readonly number[])[]): readonly number[] {
    const sideByNode = new Map<number, number>();
    for (const [side, nodeIds] of sides.entries()) {
      if (!Array.isArray(nodeIds)) {
        throw new TypeError(
          `each side must be an array of broker ids, as in partition([1], [2, 3]), not ${nodeIds}`,
        );
      }
      for (const nodeId of nodeIds) {
        if (!this.endByNode.has(nodeId)) throw new RangeError(`there is no broker ${nodeId}`);
        if (sideByNode.has(nodeId))
          throw new RangeError(`broker ${nodeId} is listed more than once`);
        sideByNode.set(nodeId, side);
      }
    }
    this.sideByNode = sideByNode;
    for (const end of this.endByNode.values()) end.closeUnreachable();
    return this.largestSide()!;
  }

  /** Returns the nodes on the largest side, or null if the network is not partitioned. */
  largestSide(): readonly number[] | null {
    const { sideByNode } = this;
    if (sideByNode === null) return null;
    const nodeIds = [...this.endByNode.keys()];
    const sideOf = (nodeId: number): readonly number[] => {
      return nodeIds.filter((it) => sideByNode.get(it) === sideByNode.get(nodeId));
    };
    return nodeIds.map(sideOf).reduce((most, side) => (side.length > most.length ? side : most));
  }

  heal(): void {
    this.sideByNode = null;
  }

  /** Releases all transports after the cluster has stopped permanently. */
  releaseMemory(): void {
    this.endByNode.clear();
  }

  private reaches(nodeId: number, port: number): boolean {
    const { sideByNode } = this;
    for (const [other, ports] of this.portsByNode) {
      if (ports.includes(port)) return sideByNode?.get(nodeId) === sideByNode?.get(other);
    }
    return false;
  }
}

/** One node's transport. It closes connections to nodes that are unreachable. */
class NetworkEnd implements Transport {
  readonly memory: Transport['memory'];
  private readonly transport: Transport;
  private readonly reaches: (port: number) => boolean;
  private readonly portById: Map<number, number> = new Map();

  constructor(transport: Transport, reaches: (port: number) => boolean) {
    this.transport = transport;
    this.memory = transport.memory;
    this.reaches = reaches;
  }

  connect(host: string, port: number, role: PeerRole): number {
    const connectionId = this.transport.connect(host, port, role);
    if (this.reaches(port)) this.portById.set(connectionId, port);
    // The port is unreachable: close the connection at once, as if it had been refused.
    else this.transport.close(connectionId);
    return connectionId;
  }

  closeUnreachable(): void {
    for (const [connectionId, port] of this.portById) {
      if (this.reaches(port)) continue;
      this.portById.delete(connectionId);
      this.transport.close(connectionId);
    }
  }

  close(connectionId: number): void {
    this.portById.delete(connectionId);
    this.transport.close(connectionId);
  }

  send(connectionId: number, chunks: readonly Uint8Array[]): void {
    this.transport.send(connectionId, chunks);
  }

  pause(connectionId: number): void {
    this.transport.pause(connectionId);
  }

  resume(connectionId: number): void {
    this.transport.resume(connectionId);
  }

  onLoggedIn(connectionId: number): void {
    this.transport.onLoggedIn(connectionId);
  }

  unsentBytes(connectionId: number): number {
    return this.transport.unsentBytes(connectionId);
  }

  holds(memory: ArrayBufferLike): boolean {
    return this.transport.holds(memory);
  }

  release(frame: Buffer): void {
    this.transport.release(frame);
  }
}
