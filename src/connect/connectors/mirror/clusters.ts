/** The connections to the source and the target cluster. */
import type { ClientOptions } from '../../../client/client.ts';
import { checkServers, foreignClusterSecurity } from '../../../client/client-properties.ts';
import type { TopicSpec } from '../../../client/topic-setup.ts';
import type { Problem } from '../../data/config.ts';
import type { MirrorConfig } from './mirror-config.ts';

export type Side = 'source' | 'target';
type Role = 'consumer' | 'producer' | 'admin';

/** Returns a client's properties: `SIDE.cluster.*`, overridden by `ROLE.*`, overridden by `SIDE.ROLE.*`. */
export function clientPropertiesOf(
  { originals }: MirrorConfig,
  side: Side,
  role: Role,
): Map<string, string> {
  const properties = new Map<string, string>();
  for (const prefix of [`${side}.cluster.`, `${role}.`, `${side}.${role}.`]) {
    for (const [name, value] of Object.entries(originals)) {
      if (value !== null && name.startsWith(prefix))
        properties.set(name.slice(prefix.length), value.trim());
    }
  }
  return properties;
}

export function clientOptionsOf(config: MirrorConfig, side: Side, role: Role): ClientOptions {
  const all = clientPropertiesOf(config, side, role);
  return {
    bootstrapServers: all.get('bootstrap.servers') ?? '',
    clientId:
      all.get('client.id') ??
      `${config['source.cluster.alias']}->${config['target.cluster.alias']}|${role}`,
    properties: foreignClusterSecurity(all),
  };
}

export function checkClusters(config: MirrorConfig, sides: readonly Side[]): Problem[] {
  const problems = sides.flatMap((side): Problem[] => {
    const key = `${side}.cluster.bootstrap.servers`;
    const { bootstrapServers } = clientOptionsOf(config, side, 'admin');
    const message =
      bootstrapServers === ''
        ? `Missing required configuration "${key}"`
        : checkServers(bootstrapServers);
    return message === undefined ? [] : [{ key, message }];
  });
  const consumer = clientPropertiesOf(config, 'source', 'consumer');
  for (const [name, values] of Object.entries(CONSUMER_CHOICES)) {
    if (values.includes(consumer.get(name)?.toLowerCase() ?? values[0]!)) continue;
    problems.push({
      key: `source.consumer.${name}`,
      message: `${name} must be one of ${values.join(', ')}`,
    });
  }
  return problems;
}

const CONSUMER_CHOICES: Readonly<Record<string, readonly string[]>> = {
  'isolation.level': ['read_uncommitted', 'read_committed'],
  'auto.offset.reset': ['earliest', 'latest', 'none'],
};

/** Returns one of MirrorMaker's internal topics, which are compacted and have one partition. */
export function internalTopic(name: string, replicationFactor: number | null): TopicSpec {
  const configs = new Map([['cleanup.policy', 'compact']]);
  return { name, partitions: 1, replicationFactor: replicationFactor ?? undefined, configs };
}
