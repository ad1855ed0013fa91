/**
 * The last step of `--topics`, after the topics have been created and the registry has started. It registers schemas,
 * produces the seed records, and warns about existing topics that differ from the file. It never alters those: more
 * partitions would move keys, and a shorter retention would delete records.
 */

import { messageOf } from '../../base/error-message.ts';
import type { BrokerLogger } from '../../base/logger.ts';
import { UserError } from '../../base/user-error.ts';
import { Admin } from '../../client/admin/admin.ts';
import { Client } from '../../client/client.ts';
import { checkResponse } from '../../client/kafka-error.ts';
import { wallMs } from '../../platform/real-time.ts';
import { ConfigResourceType } from '../../protocol/config/resource-type.ts';
import { chooseClientListener } from '../../services/client-listener.ts';
import { ownConnection } from '../../services/embedded-service.ts';
import type { Launch } from '../../start/launch.ts';
import { overridesFrom } from '../../start/node-properties.ts';
import { CLIENT_ID } from '../client-id.ts';
import { retainSeed } from '../topics/seed-retention.ts';
import { prepareRecords, type SeedContext, TopicState } from '../topics/topic-helpers.ts';
import type { TestTopic } from '../topics/topic-types.ts';
import { produceInto } from '../topics/topics.ts';
import { SEED_TIMEOUT_MS, withinTimeout } from '../wait.ts';
import type { TopicsFile } from './topics-file.ts';

type Seeding = SeedContext & {
  readonly warn: BrokerLogger['warn'];
  /** Whether other nodes may be applying the same file at this moment. */
  readonly isShared: boolean;
};

/** `created` has the topics that this startup has created. */
export async function seedTopics(
  launch: Launch,
  { path, topics }: TopicsFile,
  created: ReadonlySet<string>,
): Promise<void> {
  const {
    nodes: broker,
    security: { login, certificate },
  } = launch;
  const { schemaRegistryUrl: url } = launch.services.urls;
  const warn = (text: string): void => launch.warn(`${path}: ${text}`);
  const due = Object.entries(topics).filter(([name, it]) => hasSeed(it) || !created.has(name));
  if (due.length === 0) return;
  const own = ownConnection(broker, chooseClientListener(broker.config, undefined), login);
  if (own === null) {
    if (!due.some(([, topic]) => hasSeed(topic))) return;
    throw new UserError(`${path}: records and schemas need --user or a plaintext listener`);
  }
  const client = new Client({ ...(await own.clientOptions()), clientId: CLIENT_ID });
  const registry =
    url === undefined ? null : { url, ca: certificate?.ca, login: login ?? undefined };
  try {
    const isOnlyOwner = broker.clusterServers !== undefined;
    const isShared = !isOnlyOwner && (await client.fetchMetadata([])).brokers.length > 1;
    const seeding = {
      client,
      registry,
      state: new TopicState(),
      wallMs,
      warn,
      isShared,
    };
    for (const [name, topic] of due) await applyTopic(seeding, name, topic, created.has(name));
  } catch (error) {
    throw new UserError(`${path}: ${messageOf(error)}`);
  } finally {
    await client.close();
  }
}

function hasSeed({ records = [], keySchema, valueSchema }: TestTopic): boolean {
  return records.length > 0 || keySchema !== undefined || valueSchema !== undefined;
}

async function applyTopic(
  seeding: Seeding,
  name: string,
  topic: TestTopic,
  isCreated: boolean,
): Promise<void> {
  if (!isCreated) {
    // A broker that is down must not keep this one from starting.
    const [metadata] = (await seeding.client.fetchMetadata([name], false)).topics;
    if (metadata!.partitions.some(({ leaderId }) => leaderId < 0)) {
      seeding.warn(`the existing topic ${name} has a partition without a leader: it is skipped`);
      return;
    }
    const differences = await findDifferences(seeding.client, name, topic).catch(
      (error: unknown) => [`cannot be compared with the file: ${messageOf(error)}`],
    );
    for (const text of differences) seeding.warn(`the existing topic ${name} ${text}`);
  }
  if (!hasSeed(topic)) return;
  await seedTopic(seeding, name, topic, isCreated).catch((error: unknown) => {
    if (isCreated || !seeding.isShared) throw error;
    seeding.warn(
      `the records of the existing topic ${name} cannot be counted: ${messageOf(error)}`,
    );
  });
}

async function findDifferences(client: Client, name: string, topic: TestTopic): Promise<string[]> {
  const found: string[] = [];
  const { partitions } = await client.getTopic(name, false);
  const count = partitions.length;
  if (count !== (topic.partitions ?? count)) {
    found.push(`keeps its ${count} partition(s), not ${topic.partitions}`);
  }
  const replicas = partitions[0]!.replicaNodes.length;
  const { replicationFactor = -1 } = topic;
  if (replicationFactor > 0 && replicationFactor !== replicas) {
    found.push(`keeps its ${replicas} replica(s), not ${replicationFactor}`);
  }
  const wanted = overridesFrom(topic.config ?? {});
  if (wanted.size === 0) return found;
  const resource = { type: ConfigResourceType.TOPIC, name };
  const { errorCode, errorMessage, configs } = await new Admin(client).configs.describeOne(
    resource,
  );
  checkResponse(`describing topic ${name}`, errorCode, errorMessage);
  for (const [key, value] of wanted) {
    const actual = configs.find((it) => it.name === key)?.value ?? '';
    if (!isSameValue(actual, value)) found.push(`keeps ${key}=${actual}, not ${value}`);
  }
  return found;
}

/** The broker describes a value in its normal form: `0.50` as `0.5`, and a list without spaces. */
function isSameValue(described: string, given: string): boolean {
  const normal = given.replace(/\s/g, '').toLowerCase();
  const isFraction = /[.e]/.test(described) && Number(described) === Number(normal);
  return isFraction || described.toLowerCase() === normal;
}

/** Produces the seed records unless the topic has ever had a record, so that a restart does not repeat them. */
async function seedTopic(
  seeding: Seeding,
  name: string,
  topic: TestTopic,
  isCreated: boolean,
): Promise<void> {
  const { client, state, warn, isShared } = seeding;
  const metadata = await client.getTopic(name, false);
  const indexes = metadata.partitions.map(({ partitionIndex }) => partitionIndex);
  const ends = isCreated
    ? []
    : (await new Admin(client).offsets.endsOfTopic(name, indexes)).values();
  const written = [...ends].reduce((sum, end) => sum + end, 0);
  const count = topic.records?.length ?? 0;
  if (written > 0 || (isShared && !isCreated)) {
    if (written >= count) return;
    const reason = isShared
      ? 'only the node that creates a topic seeds it'
      : 'delete it to seed it again';
    warn(`the existing topic ${name} has received ${written} of ${count} records: ${reason}`);
    return;
  }
  await withinTimeout(`the records of topic ${name}`, SEED_TIMEOUT_MS, async (deadline) => {
    const records = await prepareRecords(seeding, name, topic);
    const writing = { turns: state.turns, wallMs: seeding.wallMs(), deadline };
    const warning = await retainSeed(client, { name, records, isCreated }, writing.wallMs);
    if (warning !== null) warn(warning);
    await produceInto(client, metadata, records, writing, {});
  });
}
