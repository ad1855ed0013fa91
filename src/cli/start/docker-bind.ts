/**
 * Finds the address of this machine at which containers' connections to the host arrive, without opening it to the network.
 * An engine in a virtual machine forwards them to loopback. With Docker Engine on Linux, `host-gateway` is the address of the
 * default bridge, also for a container in a user-defined network.
 */
import { hostname } from 'node:os';
import { isIP } from '../../base/ip-address.ts';
import { UserError } from '../../base/user-error.ts';
import { isOwnAddress } from '../../platform/net/free-ports.ts';
import { outputOf } from '../../platform/process/child-process.ts';
import { DEFAULT_HOST } from '../../protocol/config/endpoints.ts';

type Engine = {
  /** Empty if the daemon has not responded. */
  readonly Name?: string;
  readonly OperatingSystem?: string;
  readonly SecurityOptions?: readonly string[] | null;
};
type Network = {
  readonly Options?: Readonly<Record<string, string>> | null;
  readonly IPAM?: { readonly Config?: readonly { readonly Gateway?: string }[] };
};
type Link = { readonly addr_info?: readonly { readonly local?: string }[] };

const TIMEOUT_MS = 10_000;
const FORWARDING_SYSTEM = /Docker Desktop|Rancher Desktop|OrbStack/;
const FORWARDING_MACHINE = /^(?:colima|lima-)/;

/**
 * @param advertisedHost The host that containers connect to.
 * @throws {UserError} If containers would reach neither loopback nor the bridge.
 */
export async function findDockerBind(advertisedHost: string): Promise<string> {
  if (process.platform === 'linux' && advertisedHost === 'host.containers.internal')
    throw unreachable(`Podman's ${advertisedHost} is another address of this machine`);
  const bind = await findEngineBind();
  const isOther = isIP(advertisedHost) && ![bind, DEFAULT_HOST].includes(advertisedHost);
  if (isOther && (await isOwnAddress(advertisedHost)))
    throw unreachable(`${advertisedHost} is another address of this machine`, advertisedHost);
  return bind;
}

async function findEngineBind(): Promise<string> {
  // Every engine for macOS runs in a virtual machine.
  if (process.platform === 'darwin') return DEFAULT_HOST;
  const [engine, network] = await Promise.all([
    jsonOf<Engine>('docker', 'info', '--format', '{{json .}}'),
    jsonOf<Network>('docker', 'network', 'inspect', 'bridge', '--format', '{{json .}}'),
  ]);
  if (!engine?.Name) return process.platform === 'win32' ? DEFAULT_HOST : findBridge();
  const { Name: machine, OperatingSystem: system = '', SecurityOptions: security } = engine;
  if (FORWARDING_SYSTEM.test(system)) return DEFAULT_HOST;
  const isHere = machine === hostname();
  if (!isHere && FORWARDING_MACHINE.test(machine)) return DEFAULT_HOST;
  if (security?.includes('name=rootless')) throw unreachable('the daemon is rootless');
  if (!isHere)
    throw unreachable(`the daemon runs on ${machine}, outside this machine or container`);
  const gateways = network?.IPAM?.Config?.map((it) => it.Gateway) ?? [];
  const gateway = gateways.find((it) => it?.includes('.'));
  // A daemon that has just created its bridge may omit the gateway.
  if (gateway === undefined)
    return findBridge(network?.Options?.['com.docker.network.bridge.name']);
  if (await isOwnAddress(gateway)) return gateway;
  throw unreachable(`the daemon's bridge, ${gateway}, is outside this machine or container`);
}

/** Needs no access to the daemon, which may require `sudo`. Node's `networkInterfaces` omits a bridge without containers. */
async function findBridge(name: string = 'docker0'): Promise<string> {
  const links = await jsonOf<readonly Link[]>('ip', '-json', '-4', 'address', 'show', name);
  const address = links?.[0]?.addr_info?.[0]?.local;
  if (address !== undefined) return address;
  throw unreachable("Docker's bridge was not found. Is Docker running?");
}

/** Returns null if the program is missing or fails. */
function jsonOf<Json>(program: string, ...args: readonly string[]): Promise<Json | null> {
  return outputOf(program, args, { timeout: TIMEOUT_MS })
    .then(JSON.parse)
    .catch(() => null);
}

function unreachable(reason: string, address: string = 'ADDRESS'): UserError {
  return new UserError(
    `--docker listens only on loopback and Docker's bridge, which containers cannot reach here: ${reason}\n` +
      `To listen on another interface, add --docker-bind ${address}, or --docker-bind 0.0.0.0 for all. ` +
      'Other machines may then connect too, so also add --user',
  );
}
