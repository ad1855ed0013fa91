/**
 * Creates the topics of `--topic` and `--topics`. The test packages use this instead of the HTTP API, whose first call
 * loads a web framework and a worker thread, and takes longer than the broker's startup.
 */
import { UserError } from '../../base/user-error.ts';
import type { BrokerProcess } from '../../broker/runtime/broker-process.ts';
import { Admin } from '../../client/admin/admin.ts';
import { Client } from '../../client/client.ts';
import type { ClusterSecurity } from '../../start/node-security.ts';
import { CLIENT_ID } from '../../testing/client-id.ts';
import { createTopicsInProcess } from '../../testing/topics/create-in-process.ts';
import { createTopics, type TopicOptions } from '../../testing/topics/topics.ts';
import { SEED_TIMEOUT_MS, WaitError, withinTimeout } from '../../testing/wait.ts';
import type { ServiceStarter } from './service-group.ts';
import type { SecuredStart } from './start-security.ts';
import type { TopicsFile } from './topics-file.ts';

export type InitialTopics = Readonly<Record<string, TopicOptions>>;

type TopicSettings = Partial<
  Pick<SecuredStart, 'certificate' | 'connection' | 'clusterSecurity'>
> & {
  readonly topics?: InitialTopics | undefined;
  readonly topicsFile?: TopicsFile | undefined;
};

/** Adds the creation of the topics before `services`, which may need them, and the seeding of a file's topics after. */
export async function withTopics(
  services: readonly ServiceStarter[],
  options: TopicSettings,
  process: BrokerProcess | null,
): Promise<ServiceStarter[]> {
  const { topicsFile: file, clusterSecurity } = options;
  const topics = { ...options.topics, ...file?.topics };
  const names = Object.keys(topics);
  if (names.length === 0) return [...services];
  const created = new Set<string>();
  const create: ServiceStarter = async ({ broker }) => {
    if (process?.config.isBroker === false) {
      throw new UserError(
        `${file === undefined ? '--topic' : '--topics'} requires the role broker`,
      );
    }
    const creating =
      process === null
        ? createInCluster(topics, broker.clusterServers!, clusterSecurity, created)
        : createTopicsInProcess(process, topics, created);
    await creating.catch((error: unknown) => {
      throw error instanceof WaitError ? new UserError(error.message) : error;
    });
    return { line: `odradek: topics ${names.join(', ')}`, close: async () => {} };
  };
  if (file === undefined) return [create, ...services];
  const { seedTopics } = await import('./seed-topics.ts');
  return [create, ...services, seedTopics(file, created, options)];
}

/** Creates topics as a client, because the brokers of a local cluster may run in other processes. */
async function createInCluster(
  topics: InitialTopics,
  bootstrapServers: string,
  security: ClusterSecurity | undefined,
  created: Set<string>,
): Promise<void> {
  const client = new Client({
    bootstrapServers,
    properties: security?.nodeClient,
    clientId: CLIENT_ID,
  });
  try {
    const existing = new Set(await new Admin(client).topics.names());
    await withinTimeout('the topics of --topic', SEED_TIMEOUT_MS, (deadline) =>
      createTopics(client, topics, deadline, true),
    );
    for (const name of Object.keys(topics)) if (!existing.has(name)) created.add(name);
  } finally {
    await client.close();
  }
}
