/**
 * Runs one client. A client is a generator that yields either requests for a node or a sleep. It receives the
 * responses; some are missing if the connection was lost or the request timed out.
 */
import type { ApiName, PartialRequest, ResponseOf } from '../../messages.ts';
import { SimConnection, type SimNet } from '../../sim-net.ts';
import type { Stage } from '../stage.ts';

type Request = {
  readonly nodeId: number;
  readonly apiName: ApiName;
  readonly apiVersion: number;
  /** The requests are pipelined: sent in order without waiting for responses. */
  readonly bodies: readonly object[];
  readonly timeoutMs?: number;
  /** Receives each response as soon as it arrives. */
  readonly onResponse?: (response: never, index: number) => void;
};

/** `isPause` marks a sleep that a burst ends early. */
export type Wish = Request | { readonly sleepMs: number; readonly isPause: boolean };
export type Script<Result = void> = Generator<Wish, Result, unknown>;

const TIMEOUT_MS = 3000;
const RETRY_MS = 400;
/** A client that pauses acts this much more often in a burst. */
const BURST_FACTOR = 20;
/** After a burst, pauses grow by their own length in this time, up to a limit. */
const SLOWING_MS = 2000;
const SLOWNESS_MAX = 8;

class Link extends SimConnection {
  private readonly onChange: () => void;

  constructor(net: SimNet, connectionId: number, onChange: () => void) {
    super(net, connectionId);
    this.onChange = onChange;
  }

  protected override receive(bytes: Buffer): void {
    super.receive(bytes);
    this.onChange();
  }

  override cut(): void {
    super.cut();
    this.onChange();
  }

  override lose(): void {
    super.lose();
    this.onChange();
  }
}

export class Agent {
  readonly stage: Stage;
  readonly name: string;
  /** The number of operations that have succeeded. */
  successes = 0;
  isDone = false;
  /** The node whose side of a network partition the client is on. With 0, it reaches every node. */
  private readonly homeId: number;
  private readonly links: Map<number, Link> = new Map();
  private script!: Script;
  private wish: Wish | null = null;
  private responses: unknown[] = [];
  private hurriesUntilMs = 0;

  constructor(stage: Stage, name: string, homeId: number) {
    this.stage = stage;
    this.name = name;
    this.homeId = homeId;
  }

  start(script: Script): this {
    this.script = script;
    this.begin({ sleepMs: 0, isPause: false });
    return this;
  }

  /** Ends the client like a crash. The brokers may still handle its last requests. */
  stop(): void {
    this.wish = null;
    this.isDone = true;
    for (const nodeId of this.links.keys()) this.disconnect(nodeId);
  }

  /** Lets the client act without its pauses for a while. */
  hurry(ms: number): void {
    const { wish } = this;
    this.hurriesUntilMs = this.stage.nowMs + ms;
    if (wish !== null && 'sleepMs' in wish && wish.isPause) this.begin(this.pause());
  }

  /** Sends a request. Returns its response, or null if there is none. */
  *ask<A extends ApiName>(
    nodeId: number,
    apiName: A,
    apiVersion: number,
    body: PartialRequest<A>,
    timeoutMs: number = TIMEOUT_MS,
  ): Script<ResponseOf<A> | null> {
    const responses = yield { nodeId, apiName, apiVersion, bodies: [body], timeoutMs };
    return (responses as ResponseOf<A>[])[0] ?? null;
  }

  backoff(): Wish {
    return { sleepMs: 20 + this.stage.prng.below(RETRY_MS * this.slowness), isPause: true };
  }

  /** Traffic determines the cost of a seed, so clients pause between operations, except in the bursts around faults. */
  pause(usualMsMax = 1000, msMax: number = Infinity): Wish {
    const { prng, nowMs, quietUntilMs } = this.stage;
    const sleepMs =
      Math.max(0, quietUntilMs - nowMs) + prng.below(Math.min(msMax, usualMsMax * this.slowness));
    return { sleepMs, isPause: true };
  }

  private get slowness(): number {
    const { nowMs, burstAtMs } = this.stage;
    if (nowMs < this.hurriesUntilMs) return 1 / BURST_FACTOR;
    return Math.min(SLOWNESS_MAX, 1 + (nowMs - burstAtMs) / SLOWING_MS);
  }

  disconnect(nodeId: number): void {
    const link = this.links.get(nodeId);
    this.links.delete(nodeId);
    if (link === undefined || link.isClosed) return;
    link.cut();
    this.stage.machines.node(nodeId).isWoken = true;
  }

  private begin(wish: Wish): void {
    this.wish = wish;
    this.responses = [];
    if ('sleepMs' in wish) this.after(wish.sleepMs, wish, () => this.resume());
    else this.after(this.stage.prng.below(4), wish, () => this.send(wish));
  }

  private after(ms: number, wish: Wish, action: () => void): void {
    const { machines, nowMs } = this.stage;
    machines.events.add(nowMs + ms, () => {
      if (this.wish === wish) action();
    });
  }

  private resume(): void {
    this.wish = null;
    const { value, done } = this.script.next(this.responses);
    if (done === true) this.stop();
    else this.begin(value);
  }

  private send(request: Request): void {
    const { nodeId, apiName, apiVersion, bodies, timeoutMs = TIMEOUT_MS } = request;
    const { machines } = this.stage;
    const node = machines.nodes[nodeId - 1];
    if (timeoutMs < Infinity) this.after(timeoutMs, request, () => this.giveUp(nodeId));
    if (machines.cuts.has(`${this.homeId}:${nodeId}`)) return;
    if (
      node === undefined ||
      !node.isUp ||
      !node.sim.broker.isReady ||
      node.sim.broker.isStopping
    ) {
      this.giveUp(nodeId);
      return;
    }
    let link = this.links.get(nodeId);
    if (link === undefined || link.isClosed) {
      const { net } = node.sim;
      link = net.open('PLAINTEXT', (id) => new Link(net, id, () => this.onChange(nodeId)));
      this.links.set(nodeId, link);
    }
    node.isWoken = true;
    for (const body of bodies) link.sendAny(apiName, apiVersion, body);
  }

  /** Runs within a broker's tick, so the client acts later in the same millisecond. */
  private onChange(nodeId: number): void {
    const { wish } = this;
    const link = this.links.get(nodeId);
    if (wish === null || 'sleepMs' in wish || wish.nodeId !== nodeId || link === undefined) return;
    this.after(0, wish, () => this.take(wish, link));
  }

  private take({ nodeId, apiName, bodies, onResponse }: Request, link: Link): void {
    const { machines, prng } = this.stage;
    for (const [i, { body: response }] of link.replies.entries()) {
      const request = bodies[this.responses.length + i];
      this.stage.onResponse({ nodeId, apiName, request, response });
    }
    for (const { body } of link.replies.splice(0)) {
      const isLost = this.homeId !== 0 && prng.chance(0.005);
      if (isLost || machines.cuts.has(`${nodeId}:${this.homeId}`)) {
        this.giveUp(nodeId);
        return;
      }
      onResponse?.(body as never, this.responses.length);
      this.responses.push(body);
    }
    if (this.responses.length === bodies.length) this.resume();
    else if (link.isClosed) this.giveUp(nodeId);
  }

  private giveUp(nodeId: number): void {
    this.disconnect(nodeId);
    this.resume();
  }
}
