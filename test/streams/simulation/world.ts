/**
 * Runs asynchronous client code deterministically beside a `SimCluster`.
 *
 * The test replaces the code's three sources of nondeterminism with `simulatedModules`: timers and clocks, sockets, and
 * random ids. Every timer and every packet is then an event of one process. The world runs one event at a time and
 * drains the microtask queue before the next, so all code that runs in between belongs to that process. A process
 * crashes when its events are dropped, and freezes when they are held back.
 */
import { EventEmitter } from 'node:events';
import { setImmediate as drainMicrotasks } from 'node:timers/promises';
import { randomUuid } from '../../../src/base/uuid.ts';
import { EventQueue } from '../../simulator/event-queue.ts';
import type { SimCluster } from '../../simulator/sim-cluster.ts';
import { SimConnection, type SimNet } from '../../simulator/sim-net.ts';

const PACKET_DELAY_MS_MAX = 4;

/** The process whose event is running. */
let current: SimProcess;

export class World {
  readonly cluster: SimCluster;
  readonly events: EventQueue = new EventQueue();
  readonly sockets: Set<SimSocket> = new Set();
  /** The probability that a packet between a client and a broker breaks its connection. */
  lossProbability = 0;

  constructor(cluster: SimCluster) {
    this.cluster = cluster;
  }

  get nowMs(): number {
    return this.cluster.clock.nowMs;
  }

  /** Runs until the condition holds, and throws if it does not within `limitMs` of virtual time. */
  async runUntil(what: string, condition: () => boolean, limitMs = 120_000): Promise<void> {
    const endMs = this.nowMs + limitMs;
    while (!condition()) {
      if (this.nowMs > endMs) throw new Error(`timed out waiting for ${what}`);
      await this.step();
    }
  }

  runFor(ms: number): Promise<void> {
    const endMs = this.nowMs + ms;
    return this.runUntil('the time', () => this.nowMs >= endMs, Infinity);
  }

  private async step(): Promise<void> {
    const { cluster, events, nowMs } = this;
    while (events.nextAtMs <= nowMs) {
      events.take().run();
      await drainMicrotasks();
    }
    cluster.step();
    cluster.clock.nowMs = Math.min(this.nowMs, Math.max(nowMs + 1, events.nextAtMs));
    for (const socket of this.sockets) socket.noticeBrokerCrash();
  }
}

export class SimProcess {
  readonly world: World;
  private isAlive = true;
  /** The events that are held back while the process is frozen. */
  private held: (() => void)[] | null = null;
  /** The packets that are held back while the process is cut off from the network. */
  stalled: (() => void)[] | null = null;

  constructor(world: World) {
    this.world = world;
  }

  /** Schedules an event of this process. */
  later(delayMs: number, run: () => void): void {
    this.world.events.add(this.world.nowMs + delayMs, () => this.dispatch(run));
  }

  /** Runs `work` in this process, and the world until it has finished. */
  async complete<Result>(what: string, work: () => Promise<Result>): Promise<Result> {
    let outcome: PromiseSettledResult<Result> | undefined;
    this.later(0, async () => {
      [outcome] = await Promise.allSettled([work()]);
    });
    await this.world.runUntil(what, () => outcome !== undefined);
    if (outcome!.status === 'rejected') throw outcome!.reason;
    return outcome!.value;
  }

  dispatch(run: () => void): void {
    if (!this.isAlive) return;
    if (this.held !== null) {
      this.held.push(run);
      return;
    }
    current = this;
    run();
  }

  /** Ends the process. Packets that it has already sent still arrive. */
  kill(): void {
    this.isAlive = false;
    for (const socket of this.world.sockets) if (socket.process === this) socket.destroy();
  }

  /** Stops the process as SIGSTOP does, and returns the function that continues it. */
  freeze(): () => void {
    const held: (() => void)[] = [];
    this.held = held;
    // The held events run one at a time and before any newer one, so that each socket keeps its order.
    const resume = (): void => {
      const run = held.shift();
      this.held = null;
      if (run === undefined) return;
      this.dispatch(run);
      this.held = held;
      this.world.events.add(this.world.nowMs, resume);
    };
    return () => this.world.events.add(this.world.nowMs, resume);
  }

  /** Holds back all packets from and to the process, and returns the function that delivers them. */
  isolate(): () => void {
    const stalled: (() => void)[] = [];
    this.stalled = stalled;
    return () => {
      this.stalled = null;
      for (const send of stalled) send();
    };
  }
}

class BrokerEnd extends SimConnection {
  private readonly socket: SimSocket;

  constructor(net: SimNet, connectionId: number, socket: SimSocket) {
    super(net, connectionId);
    this.socket = socket;
  }

  protected override receive(bytes: Buffer): void {
    this.socket.receive(bytes);
  }
}

/** The part of `net.Socket` that `Connection` uses. Each direction delays packets and keeps their order. */
class SimSocket extends EventEmitter {
  readonly process: SimProcess = current;
  readonly writableLength = 0;
  private readonly world: World = current.world;
  private readonly lastArrivalMs = { toBroker: 0, toClient: 0 };
  private brokerEnd: BrokerEnd | null = null;
  private chunks: Buffer[] = [];

  constructor(host: string) {
    super();
    this.world.sockets.add(this);
    const node = this.world.cluster.node(Number(host.replace('node', '')));
    this.transmit('toBroker', () => {
      if (!this.world.sockets.has(this)) return;
      if (!node.isUp || !node.sim.broker.isReady) return this.destroy();
      const { net } = node.sim;
      this.brokerEnd = net.open('PLAINTEXT', (id) => new BrokerEnd(net, id, this));
      this.notify('connect');
    });
  }

  write(chunk: Buffer, onTaken?: () => void): void {
    this.chunks.push(chunk);
    onTaken?.();
  }

  /** `Connection` writes each request between `cork` and `uncork`. */
  uncork(): void {
    const frame = Buffer.concat(this.chunks.splice(0)).subarray(4);
    if (this.survivesPacket()) this.transmit('toBroker', () => this.brokerEnd!.sendFrame(frame));
  }

  receive(bytes: Buffer): void {
    if (this.survivesPacket()) this.notify('data', bytes);
  }

  destroy(): void {
    if (!this.world.sockets.delete(this)) return;
    this.transmit('toBroker', () => this.brokerEnd?.cut());
    this.notify('close');
  }

  end(): void {
    this.destroy();
  }

  noticeBrokerCrash(): void {
    if (this.brokerEnd?.isClosed) this.destroy();
  }

  cork(): void {}
  setNoDelay(): void {}
  setTimeout(): void {}
  unref(): void {}

  private survivesPacket(): boolean {
    if (this.world.cluster.prng.chance(this.world.lossProbability)) this.destroy();
    return this.world.sockets.has(this);
  }

  private notify(event: string, bytes?: Buffer): void {
    this.transmit('toClient', () => this.process.dispatch(() => this.emit(event, bytes)));
  }

  private transmit(direction: 'toBroker' | 'toClient', arrive: () => void): void {
    const { world, lastArrivalMs, process } = this;
    if (process.stalled !== null) {
      process.stalled.push(() => this.transmit(direction, arrive));
      return;
    }
    const atMs = world.nowMs + world.cluster.prng.below(PACKET_DELAY_MS_MAX + 1);
    lastArrivalMs[direction] = Math.max(lastArrivalMs[direction], atMs);
    world.events.add(lastArrivalMs[direction], arrive);
  }
}

type Timer = { isCancelled: boolean; unref(): void };

function startTimer(run: () => void, delayMs: number, repeats: boolean): Timer {
  const timer = { isCancelled: false, unref: () => {} };
  const fire = (): void => {
    if (timer.isCancelled) return;
    if (repeats) current.later(delayMs, fire);
    run();
  };
  current.later(delayMs, fire);
  return timer;
}

function cancel(timer: Timer): void {
  timer.isCancelled = true;
}

/** The replacements for `platform/real-time.ts`, `node:net` and `platform/new-uuid.ts`. */
export const simulatedModules: Record<'time' | 'net' | 'uuid', object> = {
  time: {
    setTimeout: (run: () => void, ms: number) => startTimer(run, Math.max(1, Math.ceil(ms)), false),
    setInterval: (run: () => void, ms: number) => startTimer(run, ms, true),
    setImmediate: (run: () => void) => startTimer(run, 0, false),
    clearTimeout: cancel,
    clearInterval: cancel,
    nowMs: () => current.world.nowMs,
    wallMs: () => current.world.cluster.clock.wallMs,
  },
  net: { connect: ({ host }: { host: string }) => new SimSocket(host) },
  uuid: { newUuid: () => randomUuid(current.world.cluster.prng) },
};
