/** Tells whether a schema registry or a Connect worker serves the cluster that a command addresses. */

import { sendJsonRequest } from '../http/service-client.ts';
import { readUserPem } from '../platform/files/user-file.ts';
import { COMMAND_CLIENT_ID } from '../protocol/client-kind.ts';
import type { ConnectionOptions } from './client-options.ts';
import { useClient } from './use-client.ts';
import { parseUser } from './user-argument.ts';

/** `absent` means that nothing listens at the URL. */
type Verdict = 'same' | 'other' | 'unknown' | 'absent';

type Identity = {
  readonly kafka_cluster_id?: string;
  readonly scope?: { readonly clusters?: { readonly 'kafka-cluster'?: string } };
};

/** The routes at which Confluent's registry, Apache Kafka's worker and Odradek's services name their cluster. */
const PATHS = { schemaRegistryUrl: '/v1/metadata/id', connectUrl: '/' } as const;

export async function compareClusters(
  name: keyof typeof PATHS,
  url: string,
  options: ConnectionOptions,
  caFile: string | undefined,
  timeoutMs: number,
): Promise<Verdict> {
  const login = options.user === undefined ? undefined : parseUser(options.user, process.env);
  const ca = caFile === undefined ? undefined : readUserPem(caFile);
  let served: string | undefined;
  try {
    const service = { url, login, ca, timeoutMs, userAgent: COMMAND_CLIENT_ID };
    const { body } = await sendJsonRequest(service, 'GET', PATHS[name]);
    const identity: Identity = JSON.parse(body.toString());
    served = identity.kafka_cluster_id ?? identity.scope?.clusters?.['kafka-cluster'];
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ECONNREFUSED' ? 'absent' : 'unknown';
  }
  if (!served) return 'unknown';
  const { clusterId } = await useClient(options, (client) => client.fetchMetadata([]));
  return served === clusterId ? 'same' : 'other';
}
