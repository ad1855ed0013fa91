/**
 * Several whole brokers in one process. Each has its own disk. They share one clock and a seeded network that delays
 * packets, drops connections and partitions nodes. Nodes can crash and restart. Nothing happens unless the test steps
 * the cluster.
 */
import { Prng } from '../../src/base/prng.ts';
import { RACK_AWARE_SELECTOR } from '../../src/protocol/config/config-value.ts';
import { EventQueue } from './event-queue.ts';
import { SimBroker } from './sim-broker.ts';
import { SimClock } from './sim-clock.ts';
import type { SimDisk } from './sim-disk.ts';
import { SimConnection, type SimNet, type SimPeers } from './sim-net.ts';
import type { SimObjectStore } from './sim-object-store.ts';

const BROKER_PORT = 9092;
export const CONTROLLER_PORT = 9093;
const NODES_PORT = 9094;
const SASL_PORT = 9095;
const LISTENER_BY_PORT: ReadonlyMap<number, string> = new Map([
  [BROKER_PORT, 'PLAINTEXT'],
  [CONTROLLER_PORT, 'CONTROLLER'],
  [NODES_PORT, 'NODES'],
]);
const STEPS_MAX = 200_000;
const STEP_MS_MAX = 10;
/** The wait when a SYN gets no response: `socket.connection.setup.timeout.ms`. */
const SETUP_TIMEOUT_MS = 10_000;

export type SimClusterOptions = {
  readonly seed?: number;
  readonly nodes?: number;
  readonly properties?: Readonly<Record<string, string>>;
  /** One node's own properties, such as its roles. They take precedence. */
  readonly propertiesOf?: (nodeId: number) => Readonly<Record<string, string>>;
  /** Defaults to a MemoryDisk. */
  readonly newDisk?: (nodeId: number) => SimDisk;
  /** The store of a cluster whose properties enable tiered storage. */
  readonly objectStore?: SimObjectStore | undefined;
  /** The maximum packet delay. Each direction of a connection preserves order. */
  readonly delayMsMax?: number;
  /** The probability that a packet breaks its connection. */
  readonly lossProbability?: number;
  /** Puts each node in its own rack and directs consumers to the replica in their rack. */
  readonly selectsNearReplicas?: boolean;
  /** Adds a client listener named `SASL`. */
  readonly hasSaslListener?: boolean;
  readonly hasSendfile?: boolean;
  readonly tickBudgetMicros?: number | undefined;
};

/** One direction of a connection. */
type Lane = {
  readonly from: SimNode;
  readonly to: SimNode;
  lastAtMs: number;
  /** Packets sent during a network partition. TCP retransmits them until the partition heals or the connection ends. */
  stalled: (() => void)[];
};

/** A connection from one node to another. */
type Link = {
  readonly source: SimNode;
  readonly connectionId: number;
  readonly target: SimNode;
  readonly targetLife: number;
  readonly end: PeerEnd;
  readonly there: Lane;
  readonly back: Lane;
};

/** The accepting node's end of a connection. Its output goes back to the connecting node. */
class PeerEnd extends SimConnection {
  private readonly onBytes: (bytes: Buffer) => void;
  private readonly onCut: () => void;

  constructor(
    net: SimNet,
    connectionId: number,
    onBytes: (bytes: Buffer) => void,
    onCut: () => void,
  ) {
    super(net, connectionId);
    this.onBytes = onBytes;
    this.onCut = onCut;
  }

  protected override receive(bytes: Buffer): void {
    this.onBytes(bytes);
  }

  override cut(): void {
    if (this.isClosed) return;
    super.cut();
    this.onCut();
  }
}

/** Returns a node's rack in a cluster with `selectsNearReplicas`. */
export function rackOf(nodeId: number): string {
  return `rack-${nodeId}`;
}

export class SimNode {
  readonly nodeId: number;
  readonly sim: SimBroker;
  /** Incremented at each crash. Packets for an earlier incarnation are not delivered. */
  life = 1;
  isUp = true;
  /** Whether a packet has arrived since the last tick. */
  isWoken = true;

  constructor(nodeId: number, sim: SimBroker) {
    this.nodeId = nodeId;
    this.sim = sim;
  }
}

export class SimCluster {
  readonly clock: SimClock = new SimClock();
  readonly nodes: SimNode[] = [];
  readonly prng: Prng;
  /** The blocked directions, as `from:to` pairs of node ids. */
  readonly cuts: Set<string> = new Set();
  /** The packets in flight, and whatever else a test schedules. */
  readonly events: EventQueue = new EventQueue();
  private readonly delayMsMax: number;
  private readonly lossProbability: number;
  private readonly selectsNearReplicas: boolean;
  private readonly hasSaslListener: boolean;
  private readonly hasSendfile: boolean;
  private readonly tickBudgetMicros: number | undefined;
  private readonly objectStore: SimObjectStore | undefined;
  private readonly links: Set<Link> = new Set();
  private readonly properties: Readonly<Record<string, string>>;

  constructor(options: SimClusterOptions = {}) {
    const { seed = 1, nodes = 3, properties = {}, newDisk } = options;
    this.delayMsMax = options.delayMsMax ?? 3;
    this.lossProbability = options.lossProbability ?? 0;
    this.selectsNearReplicas = options.selectsNearReplicas === true;
    this.hasSaslListener = options.hasSaslListener === true;
    this.hasSendfile = options.hasSendfile === true;
    this.tickBudgetMicros = options.tickBudgetMicros;
    this.objectStore = options.objectStore;
    this.prng = new Prng(seed);
    const ids = Array.from({ length: nodes }, (_, i) => i + 1);
    const voters = ids.map((id) => `${id}@${hostOf(id)}:${CONTROLLER_PORT}`).join(',');
    this.properties = {
      'controller.quorum.voters': voters,
      'odradek.cluster.id': 'MkU3OEVBNTcwNTJENDM2Qg',
      'default.replication.factor': String(Math.min(3, nodes)),
      'offsets.topic.replication.factor': String(Math.min(3, nodes)),
      'transaction.state.log.replication.factor': String(Math.min(3, nodes)),
      ...properties,
    };
    for (const nodeId of ids) {
      const own = options.propertiesOf?.(nodeId) ?? {};
      this.nodes.push(this.newNode(nodeId, seed, own, newDisk?.(nodeId)));
    }
  }

  node(nodeId: number): SimNode {
    return this.nodes[nodeId - 1]!;
  }

  /** Returns the active controller, or undefined if there is none. */
  findController(): SimNode | undefined {
    return this.nodes.find(({ isUp, sim }) => isUp && sim.broker.controller.isActive);
  }

  get areAllReady(): boolean {
    return this.nodes.every(({ isUp, sim }) => !isUp || sim.broker.isReady);
  }

  /** Ticks every running node once, then advances time to the next deadline or packet. */
  step(): void {
    const { clock } = this;
    this.deliverDue();
    let nextMs = clock.nowMs + STEP_MS_MAX;
    for (const node of this.nodes) {
      if (!node.isUp) continue;
      const deadlineMs = node.sim.tick();
      nextMs = Math.min(nextMs, Math.max(Math.ceil(deadlineMs), clock.nowMs + 1));
    }
    clock.nowMs = Math.min(nextMs, Math.max(this.events.nextAtMs, clock.nowMs + 1));
  }

  runUntil(condition: () => boolean, what: string): void {
    for (let count = 0; count < STEPS_MAX; count++) {
      if (condition()) return;
      this.step();
    }
    throw new Error(`${what} does not come`);
  }

  runFor(ms: number): void {
    const endMs = this.clock.nowMs + ms;
    this.runUntil(() => this.clock.nowMs >= endMs, 'the time');
  }

  start(): this {
    this.runUntil(() => this.areAllReady, 'a cluster that is ready');
    return this;
  }

  /** Simulates a process crash or a power loss. The other nodes see its connections close. */
  kill(nodeId: number, kind: 'process' | 'power' = 'process'): void {
    const node = this.node(nodeId);
    node.isUp = false;
    node.life++;
    node.sim.crash(kind);
    for (const link of this.links) {
      if (link.source !== node && link.target !== node) continue;
      this.links.delete(link);
      if (link.target === node) this.noteClosed(link);
      else this.later(link.there, () => link.end.cut());
    }
  }

  /** Shuts a node down gracefully: it performs a controlled shutdown, drains in-flight requests and closes its logs. */
  stopCleanly(nodeId: number, act: () => void = () => {}): void {
    const { broker } = this.node(nodeId).sim;
    const waitFor = (condition: () => boolean, what: string): void =>
      this.runUntil(() => {
        act();
        return condition();
      }, what);
    broker.beginControlledShutdown();
    waitFor(() => broker.isControlledShutdownDone, 'leave to stop');
    broker.beginStop();
    this.step();
    waitFor(() => broker.isDrained, 'the end of what is in flight');
    broker.beginClose();
    waitFor(() => broker.hasShutDown, 'another leader of the quorum');
    broker.close();
    this.kill(nodeId);
  }

  restart(nodeId: number, changed: Readonly<Record<string, string>> = {}): void {
    const node = this.node(nodeId);
    if (node.isUp) this.kill(nodeId);
    node.isUp = true;
    node.sim.revive(changed);
  }

  /** Partitions the given nodes from the rest, in both directions. */
  partition(some: readonly number[]): void {
    for (const { nodeId } of this.nodes) {
      if (some.includes(nodeId)) continue;
      for (const other of some) {
        this.cuts.add(`${nodeId}:${other}`);
        this.cuts.add(`${other}:${nodeId}`);
      }
    }
  }

  /** Creates a one-way partition: the node can receive but not send, or the reverse. */
  partitionOneWay(nodeId: number, isDeaf: boolean): void {
    for (const other of this.nodes) {
      if (other.nodeId === nodeId) continue;
      this.cuts.add(isDeaf ? `${other.nodeId}:${nodeId}` : `${nodeId}:${other.nodeId}`);
    }
  }

  /** Heals all partitions. Stalled packets are delivered in order, unless their connection has timed out. */
  heal(): void {
    this.cuts.clear();
    for (const link of this.links) {
      const { there, back } = link;
      if (there.stalled.length + back.stalled.length === 0) continue;
      if (this.prng.chance(0.5)) {
        this.breakLink(link);
        continue;
      }
      for (const lane of [there, back]) {
        for (const action of lane.stalled.splice(0)) this.later(lane, action);
      }
    }
  }

  private newNode(
    nodeId: number,
    seed: number,
    own: Readonly<Record<string, string>>,
    disk: SimDisk | undefined,
  ): SimNode {
    const host = hostOf(nodeId);
    // Brokers use the second endpoint for inter-broker traffic if the properties say so (`secure-nodes.ts`).
    const endPoints = [
      { name: 'PLAINTEXT', host, port: BROKER_PORT, securityProtocol: 0 },
      { name: 'NODES', host, port: NODES_PORT, securityProtocol: 0 },
    ];
    const listeners = endPoints.map(({ name, port }) => `${name}://${host}:${port}`).join(',');
    const controllerEndPoints = [
      { name: 'CONTROLLER', host, port: CONTROLLER_PORT, securityProtocol: 0 },
    ];
    const { clock } = this;
    const [saslListener, saslProtocol] = this.hasSaslListener
      ? [`,SASL://${host}:${SASL_PORT}`, ',SASL:SASL_PLAINTEXT']
      : ['', ''];
    const sim = new SimBroker({
      seed: seed * 100 + nodeId,
      properties: {
        'node.id': String(nodeId),
        ...(this.selectsNearReplicas
          ? { 'broker.rack': rackOf(nodeId), 'replica.selector.class': RACK_AWARE_SELECTOR }
          : {}),
        listeners: `${listeners},CONTROLLER://${host}:${CONTROLLER_PORT}${saslListener}`,
        'advertised.listeners': listeners,
        'listener.security.protocol.map': `PLAINTEXT:PLAINTEXT,NODES:PLAINTEXT,CONTROLLER:PLAINTEXT${saslProtocol}`,
        ...this.properties,
        ...own,
      },
      objectStore: this.objectStore,
      hasSendfile: this.hasSendfile,
      tickBudgetMicros: this.tickBudgetMicros,
      member: { clock, endPoints, controllerEndPoints },
      ...(disk === undefined ? {} : { disk }),
    });
    const node = new SimNode(nodeId, sim);
    sim.net.peers = this.peersOf(node);
    return node;
  }

  private peersOf(source: SimNode): SimPeers {
    const links = new Map<number, Link>();
    return {
      open: (connectionId, host, port) => {
        const link = this.open(source, connectionId, host, port);
        if (link === null) return;
        links.set(connectionId, link);
        this.links.add(link);
      },
      send: (connectionId, bytes) => {
        const link = links.get(connectionId);
        if (link !== undefined) this.transfer(link, link.there, () => sendFrames(link.end, bytes));
      },
      close: (connectionId) => {
        const link = links.get(connectionId);
        links.delete(connectionId);
        if (link === undefined || !this.links.delete(link)) return;
        if (link.target.life === link.targetLife) this.later(link.there, () => link.end.cut());
      },
    };
  }

  private open(source: SimNode, connectionId: number, host: string, port: number): Link | null {
    const target = this.nodes.find(({ nodeId }) => hostOf(nodeId) === host)!;
    const there = { from: source, to: target, lastAtMs: 0, stalled: [] };
    const back = { from: target, to: source, lastAtMs: 0, stalled: [] };
    const isCut = this.isCut(there) || this.isCut(back);
    const { broker } = target.sim;
    const isServed = port === CONTROLLER_PORT || (broker.isReady && !broker.isStopping);
    if (isCut || !target.isUp || !isServed) {
      const delayMs = isCut ? SETUP_TIMEOUT_MS : 0;
      this.later(back, () => source.sim.broker.onClosed(connectionId), delayMs);
      return null;
    }
    let link: Link;
    const end = target.sim.net.open(
      LISTENER_BY_PORT.get(port)!,
      (id) =>
        new PeerEnd(
          target.sim.net,
          id,
          (bytes) => this.transfer(link, back, () => this.reply(link, bytes)),
          () => {
            this.links.delete(link);
            this.noteClosed(link);
          },
        ),
    );
    link = { source, connectionId, target, targetLife: target.life, end, there, back };
    return link;
  }

  private noteClosed({ source, connectionId, back }: Link): void {
    this.later(back, () => source.sim.broker.onClosed(connectionId));
  }

  private reply({ source, connectionId }: Link, bytes: Buffer): void {
    for (const frame of framesOf(bytes)) source.sim.broker.onFrame(connectionId, frame);
  }

  private transfer(link: Link, lane: Lane, action: () => void): void {
    if (this.isCut(lane) || lane.stalled.length > 0) lane.stalled.push(action);
    else if (this.prng.chance(this.lossProbability)) this.breakLink(link);
    else this.later(lane, action);
  }

  /** Breaks a connection. Each end notices at its own time, and packets in flight may or may not arrive. */
  private breakLink(link: Link): void {
    if (!this.links.delete(link)) return;
    this.later(link.there, () => link.end.cut());
    this.noteClosed(link);
  }

  private isCut({ from, to }: Lane): boolean {
    return this.cuts.has(`${from.nodeId}:${to.nodeId}`);
  }

  private later(lane: Lane, action: () => void, delayMs = 0): void {
    const { to } = lane;
    const { life } = to;
    const drawnMs = delayMs + this.prng.below(this.delayMsMax + 1);
    lane.lastAtMs = Math.max(lane.lastAtMs, this.clock.nowMs + drawnMs);
    this.events.add(lane.lastAtMs, () => {
      if (!to.isUp || to.life !== life) return;
      to.isWoken = true;
      action();
    });
  }

  deliverDue(): void {
    while (this.events.nextAtMs <= this.clock.nowMs) this.events.take().run();
  }
}

export function hostOf(nodeId: number): string {
  return `node${nodeId}`;
}

function sendFrames(end: PeerEnd, bytes: Buffer): void {
  if (end.isClosed) return;
  for (const frame of framesOf(bytes)) end.sendFrame(frame);
}

export function* framesOf(bytes: Buffer): Generator<Buffer> {
  let at = 0;
  while (at < bytes.length) {
    const endBytes = at + 4 + bytes.readInt32BE(at);
    yield bytes.subarray(at + 4, endBytes);
    at = endBytes;
  }
}
