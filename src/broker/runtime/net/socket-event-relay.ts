/**
 * Forwards socket events to the broker instance that the process currently runs. If the broker throws, its next tick
 * fails with that error. An uncaught exception would also end every other broker in the process.
 */
import type { Broker } from '../../broker.ts';
import type { ConnectionInfo, TransportEvents } from '../../connections/transport.ts';

/** Returns a promise that never rejects if the broker cannot handle the request until then, and otherwise null. */
export type PrepareRequest = (frame: Buffer) => Promise<void> | null;

export class SocketEventRelay implements TransportEvents {
  broker: Broker;
  private readonly prepare: PrepareRequest;
  private readonly wake: () => void;
  /** For each connection whose request is being prepared: that request and the later events, in their order. */
  private readonly held: Map<number, (() => void)[]> = new Map();
  private failure: { readonly error: unknown } | null = null;

  constructor(broker: Broker, prepare: PrepareRequest, wake: () => void) {
    this.broker = broker;
    this.prepare = prepare;
    this.wake = wake;
  }

  /** Throws the first error that the broker has thrown for an event. */
  throwFailure(): void {
    if (this.failure !== null) throw this.failure.error;
  }

  onConnected(connection: ConnectionInfo): void {
    this.deliver(() => this.broker.onConnected(connection));
  }

  onFrame(connectionId: number, frame: Buffer): void {
    const held = this.held.get(connectionId) ?? this.holdIfUnprepared(connectionId, frame);
    if (held === null) this.deliver(() => this.broker.onFrame(connectionId, frame));
    else held.push(() => this.broker.onFrame(connectionId, frame));
  }

  onClosed(connectionId: number, problem?: string | null): void {
    const held = this.held.get(connectionId);
    if (held === undefined) this.deliver(() => this.broker.onClosed(connectionId, problem));
    else held.push(() => this.broker.onClosed(connectionId, problem));
  }

  onTurnedAway(host: string, listenerName: string, reason: string): void {
    this.deliver(() => this.broker.onTurnedAway(host, listenerName, reason));
  }

  onDrained(connectionId: number): boolean {
    return this.deliver(() => this.broker.onDrained(connectionId)) ?? false;
  }

  isAwaitingRequest(connectionId: number, isProduce: boolean): boolean {
    return !this.held.has(connectionId) && this.broker.isAwaitingRequest(connectionId, isProduce);
  }

  private deliver<Result>(event: () => Result): Result | null {
    if (this.failure !== null) return null;
    try {
      return event();
    } catch (error) {
      this.failure = { error };
      this.wake();
      return null;
    }
  }

  private holdIfUnprepared(connectionId: number, frame: Buffer): (() => void)[] | null {
    // The frames of an outbound connection are responses.
    const prepared = connectionId < 0 ? null : this.prepare(frame);
    if (prepared === null) return null;
    const events: (() => void)[] = [];
    this.held.set(connectionId, events);
    void prepared.then(() => {
      this.held.delete(connectionId);
      for (const event of events) this.deliver(event);
      this.wake();
    });
    return events;
  }
}
