/** `odradek mirror TOPIC... --from`: checks the options and the topics, and prints the outcome of each copy. */

import { countText } from '../../base/text/plural.ts';
import { UserError } from '../../base/user-error.ts';
import { ZERO_UUID } from '../../base/uuid.ts';
import { Admin } from '../../client/admin/admin.ts';
import type { Client } from '../../client/client.ts';
import { checkTopic } from '../../mirror/check-topic.ts';
import { copyTopic, type TopicCopy } from '../../mirror/copy-topic.ts';
import type { MirrorJob } from '../../mirror/mirror-job.ts';
import {
  hasSchemasTopic,
  listCatalog,
  readCatalog,
  SchemaCatalog,
} from '../../mirror/schema-catalog.ts';
import { SchemaCopier } from '../../mirror/schema-copier.ts';
import { SchemaIdGuard } from '../../mirror/schema-id-guard.ts';
import { verifyTopic } from '../../mirror/verify-topic.ts';
import type { MetadataResponseTopic } from '../../protocol/generated/metadata.ts';
import { EARLIEST_TIMESTAMP } from '../../protocol/list-offsets-timestamps.ts';
import { RegistryClient } from '../../schema/registry-client.ts';
import { type ConnectionOptions, clusterOptionsOf } from '../client-options.ts';
import { addNameSuggestion } from '../name-suggestions.ts';
import { httpUrl } from '../option-values.ts';
import { FEEDBACK, printLine, printNote } from '../output.ts';
import {
  findKnownRegistry,
  findRegistry,
  namesRegistry,
  type RegistryOptions,
} from '../schemas/registry-client.ts';
import { parseDuration, parseSince } from '../times.ts';
import { parseTopics, selectTopics } from '../topic-selection.ts';
import { useClient } from '../use-client.ts';

export type CopyOptions = ConnectionOptions &
  RegistryOptions & {
    readonly from: string;
    readonly fromConfig?: string;
    readonly fromRegistry?: string;
    readonly since?: string;
    readonly wait?: string;
    readonly repartition?: boolean;
    readonly keepSchemaIds?: boolean;
    readonly allowExpiry?: boolean;
    readonly verify?: boolean;
    readonly clusters?: readonly string[];
  };

type Registries = { readonly source: RegistryClient; readonly target: RegistryClient };

/** The default `transaction.timeout.ms`, and the interval in which a coordinator aborts such transactions. */
const TRANSACTION_WAIT_MS = 70_000;

export async function copyTopics(words: readonly string[], options: CopyOptions): Promise<void> {
  if (options.clusters !== undefined)
    throw new UserError('--clusters applies to a properties file, not to --from');
  const sinceMs =
    options.since === undefined ? EARLIEST_TIMESTAMP : parseSince(options.since, Date.now());
  const waitMs = options.wait === undefined ? TRANSACTION_WAIT_MS : parseDuration(options.wait);
  const registries = await findRegistries(options);
  const isShared = registries !== null && registries.source.url === registries.target.url;
  const schemas =
    registries === null || isShared
      ? null
      : new SchemaCopier(registries.source, registries.target, options.verify);
  const from = {
    bootstrapServer: options.from,
    commandConfig: options.fromConfig,
    isForeign: true,
  };
  return useClient(from, (source) =>
    useClient(options, async (target) => {
      const topics = await findTopics(source, words);
      const job = {
        source,
        target,
        schemas,
        idGuard:
          isShared || options.keepSchemaIds
            ? null
            : await newIdGuard(source, target, registries, options),
        allowsExpiry: options.allowExpiry === true,
        targetOptions: clusterOptionsOf(options),
        sinceMs,
        waitMs,
        repartitions: options.repartition === true,
        feedback: FEEDBACK,
      };
      for (const topic of topics)
        await checkTopic(job, topic, await checkTarget(target, topic, options));
      await (options.verify === true ? verifyAll(job, topics) : copyAll(job, topics));
    }),
  );
}

async function copyAll(job: MirrorJob, topics: readonly MetadataResponseTopic[]): Promise<void> {
  const gaps: string[] = [];
  for (const topic of topics) {
    const copy = await copyTopic(job, topic);
    printCopy(topic.name!, copy);
    if (copy.heldBack !== null) gaps.push(copy.heldBack);
  }
  const { schemas } = job;
  if (schemas !== null) printLine(`copied ${countText(await schemas.finish(), 'schema')}`);
  for (const warning of schemas?.warnings ?? []) printNote(`warning: ${warning}`);
  if (gaps.length === 0) return;
  throw new UserError(
    `the copy is incomplete: ${gaps.join(', and ')}. Delete such a topic, and copy it again later or with a longer --wait`,
  );
}

async function verifyAll(job: MirrorJob, topics: readonly MetadataResponseTopic[]): Promise<void> {
  for (const topic of topics)
    printLine(`verified ${countText(await verifyTopic(job, topic), 'record')} of ${topic.name}`);
}

/** Returns the source's topics that `words` select. Throws if a name or a regular expression selects none. */
async function findTopics(
  source: Client,
  words: readonly string[],
): Promise<MetadataResponseTopic[]> {
  const names = new Set<string>();
  for (const word of words) {
    const selected = await selectTopics(source, parseTopics([word]));
    if (selected.length === 0)
      throw new UserError(`no topic of the source cluster matches ${word}`);
    for (const name of selected) names.add(name);
  }
  return new Admin(source).topics.allWithLeaders([...names]).catch(async (error: unknown) => {
    await addNameSuggestion(source, error);
    throw error;
  });
}

async function findRegistries(options: CopyOptions): Promise<Registries | null> {
  if (options.fromRegistry === undefined) return null;
  const loginHint = 'put NAME:PASSWORD@ into --from-registry';
  const source = new RegistryClient({ url: httpUrl(options.fromRegistry), loginHint });
  return { source, target: await findRegistry(options) };
}

/** Returns null if the target has no registry. A default port is no evidence of one. */
async function newIdGuard(
  source: Client,
  target: Client,
  given: Registries | null,
  options: CopyOptions,
): Promise<SchemaIdGuard | null> {
  const registry = given?.target ?? (await findKnownRegistry(options));
  if (registry === null && !(await hasSchemasTopic(target))) return null;
  const read = async (client: Client): Promise<SchemaCatalog> =>
    (await readCatalog(client)) ?? new SchemaCatalog([]);
  // The broker's own registry may require a login, while `--command-config` gives one only to the broker.
  const readInstead = async (error: unknown): Promise<SchemaCatalog> => {
    if (given !== null || !(error instanceof UserError)) throw error;
    const catalog = namesRegistry(options) ? null : await readCatalog(target);
    if (catalog !== null) return catalog;
    throw new UserError(`${error.message}. To copy schema ids unchecked, add --keep-schema-ids`);
  };
  const loaders = {
    source: () => (given === null ? read(source) : listCatalog(given.source)),
    target: () => (registry === null ? read(target) : listCatalog(registry).catch(readInstead)),
  };
  return new SchemaIdGuard(loaders, given !== null);
}

/**
 * Returns whether the command will write to a topic that exists. Throws if that is the original itself, or has records
 * that a second copy would repeat.
 */
async function checkTarget(
  target: Client,
  original: MetadataResponseTopic,
  options: CopyOptions,
): Promise<boolean> {
  const verifies = options.verify === true;
  const name = original.name!;
  const existing = (await target.fetchMetadata([name])).topics[0]!;
  if (existing.partitions.length === 0) {
    if (verifies) throw new UserError(`your cluster has no topic ${name} to verify`);
    return false;
  }
  if (existing.topicId !== ZERO_UUID && existing.topicId === original.topicId) {
    throw new UserError(
      `topic ${name} has the same id in both clusters, so --from seems to be the target too: name the target with -b` +
        ', or use odradek resend within one cluster',
    );
  }
  if (verifies) return false;
  const partitions = existing.partitions.map(({ partitionIndex }) => partitionIndex);
  const { start, end } = await new Admin(target).offsets.bounds(existing, partitions);
  if (partitions.every((partition) => start.get(partition) === end.get(partition))) return true;
  // Without these options, the command would delete the topic of the default broker, which may be the source.
  const cluster = clusterOptionsOf(options);
  throw new UserError(
    `your topic ${name} already has records: to replace them, first run odradek topics delete ${name}${cluster}`,
  );
}

function printCopy(name: string, { count, misplacedCount, hasMorePartitions }: TopicCopy): void {
  printLine(`copied ${countText(count, 'record')} of ${name}`);
  if (misplacedCount === 0) return;
  const cause = hasMorePartitions
    ? 'your topic has more partitions'
    : 'the schema ids in their keys were rewritten';
  printNote(
    `warning: in ${name}, ${countText(misplacedCount, 'record')} will not share a partition with new records of the ` +
      `same key, because ${cause}. To move them, delete the topic and copy it with --repartition`,
  );
}
