/** Lets the owner of a process receive the client events of all brokers in it. Without a subscriber, they produce none. */
import { randomUUID } from 'node:crypto';
import { type Channel, channel } from 'node:diagnostics_channel';
import { hrtime } from 'node:process';
import type { RegistryEventListener } from '../../protocol/libraries/registry-events.ts';
import type { KafkaConfig } from '../core/config/kafka-config.ts';
import type { ClientEvent, ClientEventListener } from '../core/hints/client-events.ts';

export type PublishedEvent = {
  /** The same for all nodes of a cluster. The cluster id does not serve, because containers often have a fixed one. */
  readonly cluster: string;
  /** The time on the machine's monotonic clock, which orders the events of several processes. */
  readonly atMicros: number;
  readonly clientEvent: ClientEvent;
};

/** The `cluster` of the events of all schema registries. */
export const REGISTRIES = 'registries';

const events: Channel = channel('odradek.client.event');

/** Applies to the brokers that start afterwards. */
export function subscribeToClientEvents(listener: (published: PublishedEvent) => void): void {
  events.subscribe((published) => listener(published as PublishedEvent));
}

export function hasClientEventSubscriber(): boolean {
  return events.hasSubscribers;
}

/** Returns the listener for a new broker, which also calls `own`. Returns undefined if the events have no receiver. */
export function clientEventListener(
  { isStandalone, staticProperties }: KafkaConfig,
  own: ClientEventListener | undefined,
): ClientEventListener | undefined {
  if (!events.hasSubscribers) return own;
  const quorum =
    staticProperties.get('controller.quorum.voters') ||
    staticProperties.get('controller.quorum.bootstrap.servers');
  return publishing((isStandalone ? undefined : quorum) ?? randomUUID(), own);
}

/** The same for a new schema registry, whose events belong to no cluster. */
export function registryEventListener(
  own?: RegistryEventListener,
): RegistryEventListener | undefined {
  return events.hasSubscribers ? publishing(REGISTRIES, own) : own;
}

function publishing<Event extends ClientEvent>(
  cluster: string,
  own: ((event: Event) => void) | undefined,
): (event: Event) => void {
  return (clientEvent) => {
    own?.(clientEvent);
    events.publish({ cluster, atMicros: Number(hrtime.bigint() / 1000n), clientEvent });
  };
}
