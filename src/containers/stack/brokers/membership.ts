/** Decides from a container's settings whether its node is alone, or which cluster it belongs to. */
import type { HostAndPort } from '../../../protocol/config/endpoints.ts';
import { RejectedSettingError } from '../../errors.ts';
import { entriesOf } from '../../image/container-listeners.ts';
import { parseServers, parseZookeeperConnect } from '../../image/server-list.ts';
import type { NetworkHost } from '../network.ts';
import { mayGetNeighbors, refuseOutside, type ServerContext, untilOpen } from '../server.ts';
import type { BrokerPlan } from './broker-plan.ts';

export type Membership = {
  /** The ids of a static quorum. With ZooKeeper, Redpanda's seeds or a dynamic quorum, the settings name none. */
  readonly voterIds: readonly number[];
  /** The containers through which the node finds its cluster. More of them may be created later. */
  peers(): NetworkHost[];
  /** The path in ZooKeeper. */
  readonly chroot: string;
};

/** Matches a variable or a flag with which a node names its peers. */
const PEER_SETTING =
  /(?:\bKAFKA_(?:CFG_)?(?:ZOOKEEPER_CONNECT|CONTROLLER_QUORUM_\w+)|\bREDPANDA_SEEDS|--seeds|\s-s)[=\s]+(.+?)(?=\s-|$)/gm;

/** Returns the port of the ZooKeeper that the image would run beside the broker. */
export function embeddedZookeeperPort(
  { zookeeper = '' }: BrokerPlan,
  { network, container }: ServerContext,
): number | undefined {
  return parseZookeeperConnect(zookeeper).servers.find(
    ({ host }) => network.find(container, host) === container,
  )?.port;
}

/** Returns null for a node that no other can join. That is one node instead of two, and needs no election. */
export async function findMembership(
  plan: BrokerPlan,
  context: ServerContext,
): Promise<Membership | null> {
  if (plan.zookeeper !== undefined) return byZookeeper(plan, plan.zookeeper, context);
  const { container, network, settings } = context;
  const { given } = plan;
  const voters = given.get('controller.quorum.voters');
  const servers = parseServers(voters ?? given.get('controller.quorum.bootstrap.servers'));
  const isCombined = entriesOf(given.get('process.roles')).length !== 1;
  if (isCombined && servers.length <= 1 && !expectsOthers(plan, [container], context)) return null;
  const locate = ({ host, port }: HostAndPort): NetworkHost | undefined =>
    network.locate(container, host, port)?.host;
  for (const { host } of servers) refuseOutside(context, host);
  if (
    settings.isComplete &&
    servers.length > 0 &&
    2 * servers.filter(locate).length <= servers.length
  )
    throw new RejectedSettingError(
      `its controller ${servers.find((it) => !locate(it))!.host} is not in its network`,
    );
  if (voters === undefined && !plan.isRedpanda && plan.controllerPorts.length > 0)
    context.warn(
      'one controller of Odradek stands for the dynamic quorum, so stopping a controller has no effect',
    );
  return {
    voterIds: plan.isRedpanda ? [] : entriesOf(voters).map((it) => Number.parseInt(it, 10)),
    peers: () => [
      ...(plan.controllerPorts.length > 0 || isCombined ? [container] : []),
      ...servers.flatMap((it) => locate(it) ?? []),
    ],
    chroot: '',
  };
}

async function byZookeeper(
  plan: BrokerPlan,
  zookeeper: string,
  context: ServerContext,
): Promise<Membership | null> {
  const { container, network, settings } = context;
  const { servers, chroot } = parseZookeeperConnect(zookeeper);
  const isEmbedded = embeddedZookeeperPort(plan, context) !== undefined;
  if (!isEmbedded) await untilOpen(context, 'zookeeper', servers);
  const ensemble = network.ensembleOf(container, zookeeper);
  const mayGrow = !isEmbedded && !settings.isComplete;
  return mayGrow || expectsOthers(plan, ensemble, context)
    ? { voterIds: [], peers: () => ensemble, chroot }
    : null;
}

/** Returns whether another container names one of `peers`, or the node's settings need a broker that may yet be created. */
function expectsOthers(
  { given }: BrokerPlan,
  peers: readonly NetworkHost[],
  context: ServerContext,
): boolean {
  const { container, network } = context;
  if (mayGetNeighbors(context) && Number(given.get('offsets.topic.replication.factor')) > 1)
    return true;
  return [...network.hosts].some((other) => {
    const text = [...[...other.variables].map((it) => it.join('=')), other.command.join(' ')].join(
      '\n',
    );
    const lists = [...text.matchAll(PEER_SETTING)].map(([, list]) => list!.replace(/["']/g, ''));
    const servers = [...lists, ...other.peerLists].flatMap(
      (it) => parseZookeeperConnect(it).servers,
    );
    return (
      other !== container &&
      servers.some(({ host, port }) =>
        peers.some((it) => it === network.locate(other, host, port)?.host),
      )
    );
  });
}
