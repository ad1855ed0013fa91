/** Forwards socket events to the broker instance that the process currently runs. */
import type { Broker } from '../../broker.ts';
import type { ConnectionInfo, TransportEvents } from '../../connections/transport.ts';

export class SocketEventRelay implements TransportEvents {
  broker: Broker;

  constructor(broker: Broker) {
    this.broker = broker;
  }

  onConnected(connection: ConnectionInfo): void {
    this.broker.onConnected(connection);
  }

  onFrame(connectionId: number, frame: Buffer): void {
    this.broker.onFrame(connectionId, frame);
  }

  onClosed(connectionId: number, problem?: string | null): void {
    this.broker.onClosed(connectionId, problem);
  }

  onTurnedAway(host: string, listenerName: string, reason: string): void {
    this.broker.onTurnedAway(host, listenerName, reason);
  }

  onDrained(connectionId: number): boolean {
    return this.broker.onDrained(connectionId);
  }
}
