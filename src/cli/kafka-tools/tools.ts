/** Lists the drop-in replacements for Kafka's tools. Each tool's code is imported lazily. */
import { UserError } from '../../base/user-error.ts';
import { findToolOfClass } from '../../containers/shell/tool-classes.ts';
import type { KafkaTool } from './kafka-tool.ts';

const TOOLS: { readonly [name: string]: () => Promise<KafkaTool> } = {
  'kafka-acls': async () => (await import('./acls.ts')).aclsTool,
  'kafka-broker-api-versions': async () =>
    (await import('./broker-api-versions.ts')).brokerApiVersionsTool,
  'kafka-cluster': async () => (await import('./cluster.ts')).clusterTool,
  'kafka-configs': async () => (await import('./configs/configs.ts')).configsTool,
  'kafka-console-consumer': async () =>
    (await import('./records/console-consumer.ts')).consoleConsumerTool,
  'kafka-console-producer': async () =>
    (await import('./records/console-producer.ts')).consoleProducerTool,
  'kafka-console-share-consumer': async () =>
    (await import('./records/console-share-consumer.ts')).consoleShareConsumerTool,
  'kafka-consumer-groups': async () =>
    (await import('./groups/consumer-groups.ts')).consumerGroupsTool,
  'kafka-consumer-perf-test': async () =>
    (await import('./records/consumer-perf.ts')).consumerPerfTool,
  'kafka-delete-records': async () =>
    (await import('./records/delete-records.ts')).deleteRecordsTool,
  'kafka-dump-log': async () => (await import('./segments/dump-log.ts')).dumpLogTool,
  'kafka-get-offsets': async () => (await import('./records/get-offsets.ts')).getOffsetsTool,
  'kafka-leader-election': async () =>
    (await import('./replication/leader-election.ts')).leaderElectionTool,
  'kafka-log-dirs': async () => (await import('./log-dirs.ts')).logDirsTool,
  'kafka-metadata-quorum': async () => (await import('./metadata-quorum.ts')).metadataQuorumTool,
  'kafka-producer-perf-test': async () =>
    (await import('./records/producer-perf.ts')).producerPerfTool,
  'kafka-reassign-partitions': async () =>
    (await import('./replication/reassign-partitions.ts')).reassignPartitionsTool,
  'kafka-share-consumer-perf-test': async () =>
    (await import('./records/share-consumer-perf.ts')).shareConsumerPerfTool,
  'kafka-share-groups': async () => (await import('./groups/share-groups.ts')).shareGroupsTool,
  'kafka-storage': async () => (await import('./storage.ts')).storageTool,
  'kafka-streams-application-reset': async () =>
    (await import('./groups/application-reset.ts')).applicationResetTool,
  'kafka-streams-groups': async () =>
    (await import('./groups/streams-groups.ts')).streamsGroupsTool,
  'kafka-topics': async () => (await import('./topics.ts')).topicsTool,
  'kafka-transactions': async () => (await import('./transactions.ts')).transactionsTool,
};

export const KAFKA_TOOL_NAMES: readonly string[] = Object.keys(TOOLS);

const PRODUCE_WITH_SCHEMA =
  'produce --schema TOPIC, after odradek schemas register TOPIC-value FILE';
const CONSUME_WITH_SCHEMA = 'consume --schema TOPIC';

/** Kafka's and Confluent's tools without a drop-in replacement, each with the `odradek` command to use instead. */
const OWN_COMMANDS: { readonly [tool: string]: string } = {
  'kafka-client-metrics': 'configs',
  'kafka-delegation-tokens': 'tokens',
  'kafka-features': 'features',
  'kafka-groups': 'groups',
  'kafka-avro-console-producer': PRODUCE_WITH_SCHEMA,
  'kafka-avro-console-consumer': CONSUME_WITH_SCHEMA,
  'kafka-json-schema-console-producer': PRODUCE_WITH_SCHEMA,
  'kafka-json-schema-console-consumer': CONSUME_WITH_SCHEMA,
  'kafka-protobuf-console-producer': PRODUCE_WITH_SCHEMA,
  'kafka-protobuf-console-consumer': CONSUME_WITH_SCHEMA,
};

/** The subcommands of kafka-storage that exist as `odradek` commands with the same names and options. */
const OWN_SUBCOMMANDS = ['format', 'random-uuid'];

/**
 * Runs the replacement for a Kafka tool and returns the exit code. `script` is the tool's name, with or without `.sh`
 * or `.bat`. `runOwn` runs a native `odradek` command.
 */
export async function runKafkaTool(
  script: string,
  words: readonly string[],
  runOwn: (words: readonly string[]) => Promise<unknown>,
): Promise<number> {
  const name = script.replace(/\.(sh|bat)$/, '');
  if (name === 'kafka-run-class')
    return runKafkaTool(toolOfClass(words[0]), words.slice(1), runOwn);
  if (name === 'kafka-storage' && OWN_SUBCOMMANDS.includes(words[0] ?? '')) {
    await runOwn(words);
    return 0;
  }
  const [tool, { runTool }, { replaceRemovedOptions }] = await Promise.all([
    loadKafkaTool(name),
    import('./kafka-tool.ts'),
    import('./removed-options.ts'),
  ]);
  return runTool(tool, replaceRemovedOptions(script, tool.options, words));
}

function toolOfClass(className: string | undefined): string {
  if (className === undefined || /^(?:--help|-h)$/.test(className))
    throw new UserError('usage: kafka-run-class CLASS [OPTIONS], with the class of a Kafka tool');
  const tool = findToolOfClass(className);
  if (tool !== undefined) return tool;
  throw new UserError(
    `kafka-run-class ${className} is not supported: begin with the class of one of ${KAFKA_TOOL_NAMES.join(', ')}`,
  );
}

export async function loadKafkaTool(name: string): Promise<KafkaTool> {
  const load = TOOLS[name];
  if (load !== undefined) return load();
  const own = OWN_COMMANDS[name];
  const known =
    own === undefined
      ? `the available tools are ${KAFKA_TOOL_NAMES.join(', ')}`
      : `use odradek ${own}`;
  throw new UserError(`${name} is not supported: ${known}`);
}
