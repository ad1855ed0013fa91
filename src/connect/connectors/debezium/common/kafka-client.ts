/** The Kafka clients that a connector opens by itself, for its schema history and its signals. */

import { UserError } from '../../../../base/user-error.ts';
import { Client } from '../../../../client/client.ts';
import { foreignClusterSecurity } from '../../../../client/client-properties.ts';
import { KafkaError } from '../../../../client/kafka-error.ts';
import type { RawConfig } from '../../../data/config.ts';
import { withPrefix } from '../../../data/config.ts';
import { ConnectError, RetriableError } from '../../../data/errors.ts';

/** The names of a client's connection properties behind a prefix, as patterns. */
export function securitySettings(prefix: string): string[] {
  return ['security.protocol', 'ssl.*', 'sasl.*'].map((name) => prefix + name);
}

/** Returns a client with the connection properties behind the prefixes. A later prefix takes precedence. */
export function newClient(
  bootstrapServers: string,
  clientId: string,
  raw: RawConfig,
  ...prefixes: readonly string[]
): Client {
  const entries = prefixes.flatMap((prefix) => Object.entries(withPrefix(raw, prefix)));
  const properties = foreignClusterSecurity(
    entries.filter((it): it is [string, string] => it[1] !== null),
  );
  return new Client({ bootstrapServers, clientId, properties });
}

/** Throws the client's error as Connect's. `subject` says what the connector was doing. */
export function rethrow(subject: string): (cause: unknown) => never {
  return (cause) => {
    if (!(cause instanceof UserError)) throw cause;
    const isRetriable = cause instanceof KafkaError && cause.retriable;
    throw new (isRetriable ? RetriableError : ConnectError)(`${subject}: ${cause.message}`, {
      cause,
    });
  };
}
