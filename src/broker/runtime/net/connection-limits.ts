/** Reads the connection limits from a broker's config, and resolves the host names in them to addresses. */
import { isIP } from '../../../base/ip-address.ts';
import type { BrokerLogger } from '../../../base/logger.ts';
import { hostAddress } from '../../../base/text/java-address.ts';
import type { KafkaConfig } from '../../core/config/kafka-config.ts';
import { ListenerConfig } from '../../core/config/listener-config.ts';
import { joinsLoopbacks } from '../../core/config/loopback.ts';
import type { ConnectionLimits } from './connection-slots.ts';

const CONNECTIONS_MAX = 'max.connections';
const PER_IP_OVERRIDES = 'max.connections.per.ip.overrides';

/** Reads the limits. Host names are resolved once, now. An override for an unknown host is ignored with a warning. */
export async function readConnectionLimits(
  config: KafkaConfig,
  logger: BrokerLogger,
): Promise<ConnectionLimits> {
  const connectionsMaxByListener = new Map<string, number>();
  for (const { name } of config.listeners) {
    const own = new ListenerConfig(config, name).findOwn(CONNECTIONS_MAX);
    if (typeof own === 'number') connectionsMaxByListener.set(name, own);
  }
  return {
    connectionsMax: config.int(CONNECTIONS_MAX),
    connectionsMaxByListener,
    joinsLoopbacks: joinsLoopbacks(config),
    perIpMax: config.int('max.connections.per.ip'),
    perIpMaxOverrides: await readOverrides(config.string(PER_IP_OVERRIDES), logger),
  };
}

async function readOverrides(text: string, logger: BrokerLogger): Promise<Map<string, number>> {
  const maxByAddress = new Map<string, number>();
  for (const part of text.split(',').filter((it) => it !== '')) {
    const colon = part.lastIndexOf(':');
    const max = Number(part.slice(colon + 1));
    for (const address of await addressesOf(part.slice(0, colon).trim(), logger)) {
      maxByAddress.set(hostAddress(address), max);
    }
  }
  return maxByAddress;
}

async function addressesOf(host: string, logger: BrokerLogger): Promise<readonly string[]> {
  if (isIP(host)) return [host];
  try {
    // `node:dns` is loaded lazily, because most startups do not need it.
    const { lookup } = await import('node:dns/promises');
    return (await lookup(host, { all: true })).map(({ address }) => address);
  } catch (error) {
    const { code = 'unknown' } = error as NodeJS.ErrnoException;
    logger.warn(`${PER_IP_OVERRIDES}: cannot resolve ${host}, so its override is ignored`, {
      code,
    });
    return [];
  }
}
