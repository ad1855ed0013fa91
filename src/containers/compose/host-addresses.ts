/** Finds the addresses at which a client on the host reaches the containers of a stack. */
import { isLoopback } from '../../services/client-listener.ts';
import type { Endpoint } from '../shell/machine.ts';
import { advertisingOption } from '../stack/brokers/advertised-override.ts';
import type { Container } from '../stack/container.ts';
import type { StackSettings } from '../stack/server.ts';

export type HostEndpoint = Endpoint & {
  /** `HOST:PORT` for a Kafka listener, and otherwise a URL. */
  readonly address: string;
  readonly publishedPort: number;
  /** False for a listener that advertises an address which only containers can use. */
  readonly isReachable: boolean;
};

const PROTOCOLS: readonly (string | undefined)[] = [
  'PLAINTEXT',
  'SASL_PLAINTEXT',
  'SSL',
  'SASL_SSL',
];

/** Returns the published servers of one kind. The listener that is easiest to use comes first. */
export function hostEndpoints(
  { ports, variables }: Container,
  kind: Endpoint['kind'],
): HostEndpoint[] {
  const isHttps = [...variables].some(
    ([key, it]) => key.endsWith('_LISTENERS') && it.startsWith('https:'),
  );
  const all = [...ports.hostPorts].flatMap(([inner, outer]) => {
    const endpoint = ports.endpoints.get(inner);
    if (endpoint?.kind !== kind) return [];
    const scheme = kind === 'kafka' ? '' : (endpoint.isHttps ?? isHttps) ? 'https://' : 'http://';
    const { host, port } = endpoint.advertised ?? { host: 'localhost', port: outer };
    return {
      ...endpoint,
      address: `${scheme}localhost:${outer}`,
      publishedPort: outer,
      isReachable: isLoopback(host) && port === outer,
    };
  });
  const reachable = all.filter((it) => it.isReachable);
  return (reachable.length > 0 ? reachable : all).sort(
    (a, b) => PROTOCOLS.indexOf(a.securityProtocol) - PROTOCOLS.indexOf(b.securityProtocol),
  );
}

/** Returns the warning about a broker whose published listener advertises another address, with the remedy. */
export function unreachableWarning(
  container: Container,
  { name, advertised, address, publishedPort }: HostEndpoint,
  { hasOneBroker }: StackSettings,
): string {
  const { host, port } = advertised!;
  const problem = `the broker advertises ${host}:${port}, so clients on the host work only if that address leads to ${address}`;
  const missing = findMissingPort(container);
  if (missing !== null)
    return `${problem}. To publish its listener for the host, add ${missing} to its ports`;
  if (hasOneBroker)
    return `${problem}. To advertise that instead, add ${advertisingOption([{ name: name!, port: publishedPort }])}`;
  return (
    `${problem}. One --override cannot fit several brokers, ` +
    `so give this one a listener that advertises ${address} in the Compose file`
  );
}

/** Returns the entry of `ports` that a listener for the host lacks, such as `9093:9093`. */
function findMissingPort({ ports }: Container): string | null {
  for (const [inner, { advertised }] of ports.endpoints)
    if (
      advertised !== undefined &&
      isLoopback(advertised.host) &&
      !ports.hostPorts.has(inner) &&
      ![...ports.hostPorts.values()].includes(advertised.port)
    )
      return `${advertised.port}:${inner}`;
  return null;
}
