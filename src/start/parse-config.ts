/** Parses a broker's config and caches the last result, because consecutive tests usually start the same broker. */
import { hasSameEntries } from '../base/collections/equality.ts';
import { KafkaConfig } from '../broker/core/config/kafka-config.ts';

let latest: {
  readonly properties: ReadonlyMap<string, string>;
  readonly config: KafkaConfig;
} | null = null;

/** `hostName` is advertised for listeners that have no host. */
export function parseConfig(
  properties: ReadonlyMap<string, string>,
  hostName: string = 'localhost',
): KafkaConfig {
  if (latest?.config.hostName === hostName && hasSameEntries(latest.properties, properties))
    return latest.config;
  const config = new KafkaConfig(properties, hostName);
  // The console finds a broker's services by the identity of its config (`local-services.ts`), so it cannot share one.
  if (!config.boolean('odradek.console')) latest = { properties, config };
  return config;
}
