/** The environment variables through which the command of `odradek run` finds the broker and its services. */

import type { Announcement } from '../../start/addresses.ts';
import { bootstrapServersOf } from '../../start/addresses.ts';

/** A variable of `--env`: its name, and a text with placeholders. */
export type Variable = readonly [name: string, template: string];

/** The names that frameworks read, and those that projects most often choose themselves. */
const BOOTSTRAP_VARIABLES: readonly string[] = [
  'KAFKA_BOOTSTRAP_SERVERS',
  'KAFKA_BROKERS',
  'BOOTSTRAP_SERVERS',
  'SPRING_KAFKA_BOOTSTRAP_SERVERS',
  'SPRING_CLOUD_STREAM_KAFKA_BINDER_BROKERS',
  'ODRADEK_BOOTSTRAP_SERVERS',
];

/** Names that projects also use for other things, such as a broker's id, so an inherited value stays. */
const DEFAULT_VARIABLES: readonly string[] = ['KAFKA_BROKER', 'KAFKA_BOOTSTRAP'];

/** Returns the variables to add. A service that is not running sets none, so an inherited value stays. */
export function brokerVariables(
  announcement: Announcement,
  more: readonly Variable[],
  inherited: NodeJS.ProcessEnv,
): Record<string, string> {
  const { schemaRegistryUrl, restUrl, connectUrl, caFile, adminUrl, memberAdminUrls } =
    announcement;
  const servers = bootstrapServersOf(announcement.brokers);
  const [, host = '', port = ''] = /^\[?(.*?)\]?:(\d+)(?:,|$)/.exec(servers) ?? [];
  const placeholders: Record<string, string> = { servers, host, port };
  const ofServices = Object.entries({
    SCHEMA_REGISTRY_URL: schemaRegistryUrl,
    SPRING_KAFKA_PROPERTIES_SCHEMA_REGISTRY_URL: schemaRegistryUrl,
    KAFKA_REST_URL: restUrl,
    KAFKA_CONNECT_URL: connectUrl,
    ODRADEK_ADMIN: adminUrl ?? memberAdminUrls?.[0],
    ODRADEK_CA_FILE: caFile,
  });
  return Object.fromEntries([
    ...BOOTSTRAP_VARIABLES.map((name) => [name, servers]),
    ...DEFAULT_VARIABLES.map((name) => [name, inherited[name] ?? servers]),
    ...ofServices.filter(([, value]) => value !== undefined),
    ...more.map(([name, template]) => [
      name,
      template.replace(/\{(servers|host|port)\}/g, (_, key: string) => placeholders[key]!),
    ]),
  ]);
}

/** Returns the note for a command that never used the broker. Its tests may have passed against another one. */
export function unusedBrokerNote({ brokers }: Announcement, isStack: boolean): string {
  const isOnDefaultPort = brokers.some(({ bootstrapServers }) =>
    bootstrapServers.endsWith(':9092'),
  );
  return (
    `odradek: no Kafka client connected to this broker (${bootstrapServersOf(brokers)}). ` +
    'If the command reads the address from a variable other than KAFKA_BOOTSTRAP_SERVERS, add --env NAME.' +
    (isStack || isOnDefaultPort ? '' : ' If it expects localhost:9092, add --port 9092.')
  );
}
