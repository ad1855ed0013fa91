/** The containers that this run has created in the daemon. They and the replaced ones cannot reach each other. */

import { referenceOf } from '../image/image-aliases.ts';
import type { Image } from '../image/images.ts';
import type { Container } from '../stack/container.ts';
import { DEFAULT_NETWORK, type NetworkHost } from '../stack/network.ts';
import type { ContainerSpec } from './container-spec.ts';

type Networks = Map<string, readonly string[]>;
type RealContainer = {
  readonly name: string;
  readonly spec: ContainerSpec;
  readonly networks: Networks;
};

export class RealContainers {
  private readonly byId: Map<string, RealContainer> = new Map();
  private readonly findImage: (name: string) => Image | null;

  constructor(findImage: RealContainers['findImage']) {
    this.findImage = findImage;
  }

  add(id: string, container: RealContainer): void {
    this.byId.set(id, container);
  }

  has(id: string): boolean {
    return this.byId.has(id);
  }

  joinNetwork(id: string, network: string, aliases: readonly string[]): void {
    this.byId.get(id)?.networks.set(network, aliases);
  }

  /** Returns whether `host` names a real container in one of the networks of `from`. */
  isNamed(host: string, from: Pick<NetworkHost, 'networks'>): boolean {
    return [...this.byId.values()].some(({ name, spec, networks }) =>
      [...networks].some(
        ([network, aliases]) =>
          from.networks.has(network) && [name, spec.Hostname, ...aliases].includes(host),
      ),
    );
  }

  /** Returns why a utility belongs with the real containers, or null. */
  findNeed({ program }: Image, { HostConfig }: ContainerSpec): string | null {
    const images = [...this.byId.values()].map(({ spec }) => this.findImage(spec.Image ?? ''));
    if (
      program !== undefined &&
      images.some((it) => it?.kind === 'kafka' || it?.kind === 'redpanda')
    )
      return 'a broker runs there';
    // The Compose modules publish the ports of their services in this way.
    return program === 'socat' && HostConfig?.Links?.length
      ? 'it forwards to a linked container'
      : null;
  }

  /** Returns a line for each real container whose variables or command have the address of a replaced one. */
  describeReferences(replaced: readonly Container[]): string[] {
    return [...this.byId.values()].flatMap(({ spec, networks }) => {
      const text = [spec.Env, spec.Entrypoint, spec.Cmd].flat().join('\n');
      // Without a port, only a variable for a host counts: `kafka` is also a usual name of a user or a database.
      const hosts = [
        ...text.matchAll(
          /(?<![\w.-])([\w.-]+):\d|(?:HOST|HOST_?NAME|SERVERS?|BROKERS?)=([\w.-]+)$/gm,
        ),
      ].map((it) => it[1] ?? it[2]);
      return replaced.flatMap((own) => {
        const shared = [...own.networks].filter(
          ([it]) => it !== DEFAULT_NETWORK && networks.has(it),
        );
        const names = [
          own.address,
          ...shared.flatMap(([, aliases]) => [...aliases, own.name, own.hostName]),
        ];
        const viaHost = [...own.ports.hostPorts.values()].map(
          (port) => `host.docker.internal:${port}`,
        );
        const name =
          names.find((it) => hosts.includes(it)) ?? viaHost.find((it) => text.includes(it));
        if (name === undefined) return [];
        const reason = `Odradek has replaced ${referenceOf(own.image)}`;
        return `${spec.Image} runs in Docker and refers to ${name}, but cannot reach it, because ${reason}`;
      });
    });
  }
}
