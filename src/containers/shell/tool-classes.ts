/** Maps the main classes of Kafka's tools to their scripts, for `kafka-run-class`. */

const TOOL_BY_CLASS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    AclCommand: 'kafka-acls',
    BrokerApiVersionsCommand: 'kafka-broker-api-versions',
    ClusterTool: 'kafka-cluster',
    ConfigCommand: 'kafka-configs',
    ConsoleConsumer: 'kafka-console-consumer',
    ConsoleProducer: 'kafka-console-producer',
    ConsoleShareConsumer: 'kafka-console-share-consumer',
    ConsumerGroupCommand: 'kafka-consumer-groups',
    ConsumerPerformance: 'kafka-consumer-perf-test',
    DeleteRecordsCommand: 'kafka-delete-records',
    DumpLogSegments: 'kafka-dump-log',
    GetOffsetShell: 'kafka-get-offsets',
    LeaderElectionCommand: 'kafka-leader-election',
    LogDirsCommand: 'kafka-log-dirs',
    MetadataQuorumCommand: 'kafka-metadata-quorum',
    ProducerPerformance: 'kafka-producer-perf-test',
    ReassignPartitionsCommand: 'kafka-reassign-partitions',
    ShareConsumerPerformance: 'kafka-share-consumer-perf-test',
    ShareGroupCommand: 'kafka-share-groups',
    StorageTool: 'kafka-storage',
    StreamsGroupCommand: 'kafka-streams-groups',
    StreamsResetter: 'kafka-streams-application-reset',
    TopicCommand: 'kafka-topics',
    TransactionsCommand: 'kafka-transactions',
  }),
);

/** Kafka 3 and 4 moved most tools from `kafka.admin` and `kafka.tools` to packages below `org.apache.kafka.tools`. */
const CLASS_NAME = /^(?:kafka\.(?:admin|tools)|org\.apache\.kafka\.tools(?:\.[a-z]+)*)\.(\w+)$/;

/** Returns the name of the tool, such as `kafka-topics`, or undefined if Odradek has none for the class. */
export function findToolOfClass(className: string): string | undefined {
  return TOOL_BY_CLASS.get(CLASS_NAME.exec(className)?.[1] ?? '');
}
