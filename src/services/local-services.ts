/**
 * The addresses of the HTTP services that run beside each broker of this process. The admin server starts before them,
 * so the console looks them up when it needs them. A broker is identified by its startup config, so a broker with a
 * console must not share that object with another broker.
 */

import type { KafkaConfig } from '../broker/core/config/kafka-config.ts';

/** The address of an HTTP service in the broker's process. `ca` is set if the service uses HTTPS. */
export type ServiceAddress = { readonly url: string; readonly ca: string | undefined };

const servicesByBroker: WeakMap<KafkaConfig, Map<string, ServiceAddress>> = new WeakMap();

export function announceService(config: KafkaConfig, name: string, address: ServiceAddress): void {
  servicesByBroker.set(config, (servicesByBroker.get(config) ?? new Map()).set(name, address));
}

export function findService(config: KafkaConfig, name: string): ServiceAddress | null {
  return servicesByBroker.get(config)?.get(name) ?? null;
}
