/** The names and addresses by which the containers of a stack reach each other. They mean nothing outside of it. */

import { randomInt } from 'node:crypto';
import { EventEmitter } from 'node:events';
import type { Routes } from '../../platform/net/confine-network.ts';
import type { HostAndPort } from '../../protocol/config/endpoints.ts';
import type { Image } from '../image/images.ts';
import { parseServers, parseZookeeperConnect } from '../image/server-list.ts';
import type { Endpoint, Properties, ScramUser } from '../shell/machine.ts';

export const DEFAULT_NETWORK = 'bridge';
const OWN_NAMES: readonly string[] = ['', 'localhost', '127.0.0.1', '::1', '0.0.0.0', '::'];
/** The names of the machine that runs the containers. Only the stack's own published ports are open there. */
const GATEWAY_NAMES: readonly string[] = [
  'host.docker.internal',
  'host.containers.internal',
  'host.testcontainers.internal',
  'kubernetes.docker.internal',
  '172.17.0.1',
];

export type NetworkHost = {
  readonly id: string;
  readonly name: string;
  readonly image: Image;
  readonly hostName: string;
  readonly address: string;
  readonly isRunning: boolean;
  readonly variables: Properties;
  readonly command: readonly string[];
  /** The lists of ZooKeeper servers or controllers that the node's scripts and properties files name. */
  readonly peerLists: readonly string[];
  /** The aliases in each network. Names do not resolve in `DEFAULT_NETWORK`. */
  readonly networks: ReadonlyMap<string, readonly string[]>;
  /** The name or the address of the container behind each alias that only this one knows. */
  readonly links: Properties;
  /** The container or the gateway whose ports this container also has on `localhost` (`network_mode`). */
  readonly sharedNetwork?: string | undefined;
  /** The SCRAM users that were stored here, and that no broker has created yet. */
  readonly newUsers: ScramUser[];
  readonly ports: {
    readonly hostPorts: ReadonlyMap<number, number>;
    readonly endpoints: ReadonlyMap<number, Endpoint>;
  };
};

type OverriddenListener = {
  readonly host: NetworkHost;
  /** The port in the container. */
  readonly inner: number;
  readonly advertised: HostAndPort;
  /** The port on the host's 127.0.0.1. */
  readonly port: number;
};

export class StackNetwork {
  readonly hosts: Set<NetworkHost> = new Set();
  /** Emits `change` when a name or an open port has come or gone. */
  readonly events: EventEmitter = new EventEmitter().setMaxListeners(0);

  /** Returns an unused address. It is random, because a container may bind it beside those of other processes. */
  newAddress(): string {
    const address = `127.${randomInt(64, 128)}.${randomInt(256)}.${randomInt(2, 255)}`;
    return [...this.hosts].some((it) => it.address === address) ? this.newAddress() : address;
  }

  /** Returns the container that `from` reaches at an address, and the port there. Null for a closed port of the gateway. */
  locate(
    from: NetworkHost,
    name: string,
    port: number,
  ): { host: NetworkHost; port: number } | null | undefined {
    const overridden = this.overriddenListeners().find(
      ({ advertised }) => advertised.host === name && advertised.port === port,
    );
    if (overridden !== undefined) return { host: overridden.host, port: overridden.inner };
    const host = this.find(from, name);
    const shared = from.sharedNetwork;
    if (host === from && shared !== undefined && name !== shared && !from.ports.endpoints.has(port))
      return this.locate(from, shared, port) ?? { host, port };
    if (host !== undefined) return { host, port };
    if (!GATEWAY_NAMES.includes(name.toLowerCase())) return undefined;
    const published = this.runningLast().flatMap((it) =>
      [...it.ports.hostPorts].flatMap(([inner, outer]) =>
        outer === port ? [{ host: it, port: inner }] : [],
      ),
    );
    return published.at(-1) ?? null;
  }

  find(from: NetworkHost, name: string): NetworkHost | undefined {
    return this.namesFor(from).get(name.toLowerCase());
  }

  resolve(from: NetworkHost, name: string, port: number): Endpoint | 'closed' | 'unknown' {
    const found = this.locate(from, name, port);
    if (found === undefined) return 'unknown';
    return found?.host.ports.endpoints.get(found.port) ?? 'closed';
  }

  routesOf(from: NetworkHost): Routes {
    const routes: Routes = Object.create(null);
    const published = Object.assign({}, ...[...this.hosts].map(publishedRoutes));
    for (const name of GATEWAY_NAMES) routes[name] = published;
    for (const [name, { ports }] of this.namesFor(from))
      routes[name] = Object.fromEntries(
        [...ports.endpoints].map(([inner, { port }]) => [inner, port]),
      );
    if (from.sharedNetwork !== undefined)
      for (const name of OWN_NAMES)
        routes[name] = { ...routes[from.sharedNetwork], ...routes[name] };
    for (const { advertised, port } of this.overriddenListeners()) {
      const name = advertised.host.toLowerCase();
      routes[name] = { ...routes[name], [advertised.port]: port };
    }
    return routes;
  }

  /** A tool also reaches the brokers at the addresses that they advertise to the host, and at their inner listeners. */
  toolRoutesOf(from: NetworkHost): Routes {
    const routes = this.routesOf(from);
    for (const name of OWN_NAMES) routes[name] = { ...publishedRoutes(from), ...routes[name] };
    for (const { ports } of [from, ...this.namesFor(from).values()]) {
      for (const { advertised, port, kafka } of ports.endpoints.values()) {
        for (const inner of parseServers(kafka?.adminClient.get('bootstrap.servers')))
          routes[inner.host]![inner.port] ??= inner.port;
        const name = advertised?.host.toLowerCase();
        if (name !== undefined) routes[name] = { [advertised!.port]: port, ...routes[name] };
      }
    }
    return routes;
  }

  /** Returns the containers that `zookeeper.connect` names, and the other members of their ensemble. */
  ensembleOf(from: NetworkHost, zookeeper: string): NetworkHost[] {
    return parseZookeeperConnect(zookeeper).servers.flatMap((server) => {
      const host = this.locate(from, server.host, server.port)?.host;
      if (host === undefined) return [];
      const list =
        host.variables.get('ZOOKEEPER_SERVERS') ?? host.variables.get('ZOO_SERVERS') ?? '';
      return [host, ...list.split(/[^\w.-]+/).flatMap((name) => this.find(host, name) ?? [])];
    });
  }

  listenersBehind(from: NetworkHost, zookeeper: string): Endpoint[] {
    const ensemble = this.ensembleOf(from, zookeeper);
    const isSame = (host: NetworkHost, its: string = ''): boolean =>
      parseZookeeperConnect(its).chroot === parseZookeeperConnect(zookeeper).chroot &&
      this.ensembleOf(host, its).some((it) => ensemble.includes(it));
    return [...this.hosts].flatMap((host) =>
      [...host.ports.endpoints.values()].filter(({ kafka }) => isSame(host, kafka?.zookeeper)),
    );
  }

  /** An override names an address for the host. The services that used the listener before must still reach it. */
  private overriddenListeners(): OverriddenListener[] {
    return [...this.hosts].flatMap((host) =>
      [...host.ports.endpoints].flatMap(([inner, { isOverridden, advertised, port }]) =>
        isOverridden && advertised ? { host, inner, advertised, port } : [],
      ),
    );
  }

  private namesFor(from: NetworkHost): Map<string, NetworkHost> {
    const hosts = new Map<string, NetworkHost>();
    const add = (host: NetworkHost, ...names: readonly string[]): void => {
      for (const name of names) hosts.set(name.toLowerCase(), host);
    };
    for (const host of this.runningLast()) {
      for (const [network, aliases] of host.networks) {
        if (!from.networks.has(network)) continue;
        add(host, host.address);
        if (network !== DEFAULT_NETWORK)
          add(host, ...aliases, host.name, host.hostName, host.id.slice(0, 12));
      }
      for (const [alias, name] of from.links)
        if (name === host.name || name === host.address) add(host, alias, name, host.hostName);
    }
    add(from, ...OWN_NAMES, from.address, from.name, from.hostName);
    return hosts;
  }

  /** A stopped container may have passed its alias or its published port on to a successor. */
  private runningLast(): NetworkHost[] {
    return [...this.hosts].sort((a, b) => Number(a.isRunning) - Number(b.isRunning));
  }
}

function publishedRoutes({ ports }: NetworkHost): Routes[string] {
  const open = [...ports.hostPorts].filter(([inner]) => ports.endpoints.has(inner));
  return Object.fromEntries(
    open.map(([inner, outer]) => [outer, ports.endpoints.get(inner)!.port]),
  );
}
