/**
 * Creates the topics of `odradek start --topic`. The test packages use this instead of the HTTP API, whose first call
 * loads a web framework and a worker thread, and takes longer than the broker's startup.
 */
import { UserError } from '../../base/user-error.ts';
import type { BrokerProcess } from '../../broker/runtime/broker-process.ts';
import { Client } from '../../client/client.ts';
import type { ClusterSecurity } from '../../start/node-security.ts';
import { CLIENT_ID } from '../../testing/client-id.ts';
import { createTopicsInProcess } from '../../testing/topics/create-in-process.ts';
import { createTopics, type TopicOptions } from '../../testing/topics/topics.ts';
import { SEED_TIMEOUT_MS, WaitError, withinTimeout } from '../../testing/wait.ts';
import type { RunningService, ServiceStarter } from './service-group.ts';

export type InitialTopics = Readonly<Record<string, TopicOptions>>;

/** Returns a startup step that creates the missing topics of a single broker, and waits for their leaders. */
export function topicsOfBroker(topics: InitialTopics, broker: BrokerProcess): ServiceStarter {
  return async () => {
    if (!broker.config.isBroker) throw new UserError('--topic requires the role broker');
    return announcing(topics, createTopicsInProcess(broker, topics));
  };
}

/** Returns the same step for a local cluster, whose brokers may run in other processes. */
export function topicsOfCluster(
  topics: InitialTopics,
  security: ClusterSecurity | undefined,
): ServiceStarter {
  return async ({ broker }) => {
    const bootstrapServers = broker.clusterServers!;
    const client = new Client({
      bootstrapServers,
      properties: security?.nodeClient,
      clientId: CLIENT_ID,
    });
    const creating = withinTimeout('the topics of --topic', SEED_TIMEOUT_MS, (deadline) =>
      createTopics(client, topics, deadline, true),
    );
    return announcing(topics, creating).finally(() => client.close());
  };
}

async function announcing(
  topics: InitialTopics,
  creating: Promise<unknown>,
): Promise<RunningService> {
  await creating.catch((error: unknown) => {
    throw error instanceof WaitError ? new UserError(error.message) : error;
  });
  return { line: `odradek: topics ${Object.keys(topics).join(', ')}`, close: async () => {} };
}
