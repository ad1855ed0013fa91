/**
 * The calls that fail on Apache Kafka when their request creates a topic, because the library does not retry them. Each was
 * run on Apache Kafka 4.4.0. A call is listed only if the client's requests tell it from the calls that succeed.
 */
import type { ClientLibrary } from './known-clients.ts';

/** What a client has done around the request that has created a topic. */
export type TopicUse =
  /** It has joined a group for the topic afterwards. */
  | 'join'
  /** It has asked as a group's leader, to compute the assignment. */
  | 'assign'
  | 'produce'
  /** It has created the offsets topic, and has then asked for all offsets of the group, as only an admin client does. */
  | 'listOffsets'
  /** The same for the offsets of some topics, which a consumer outside the group also asks for. */
  | 'readOffsets';

export type UnretriedCall = {
  readonly library: ClientLibrary;
  readonly use: TopicUse;
  /** The Metadata version of the call, if a call that succeeds looks the same otherwise. */
  readonly metadataVersion?: number;
  readonly name: string;
  /** Completes "this call". Default: it fails, unless the application retries it. */
  readonly outcome?: string;
};

const CALLS: readonly UnretriedCall[] = [
  // Java 2.1 to 2.3 have the same handshake, and send a newer version.
  { library: 'kafkajs', use: 'join', metadataVersion: 6, name: "KafkaJS's subscribe()" },
  // `DialLeader` retries, and sends an older version.
  { library: 'kafka-go', use: 'produce', metadataVersion: 8, name: "kafka-go's WriteMessages" },
  {
    library: 'kafka-go',
    use: 'assign',
    name: "kafka-go's Reader with a GroupID",
    outcome: 'gets no partitions on Apache Kafka',
  },
  { library: 'aiokafka', use: 'listOffsets', name: "aiokafka's list_consumer_group_offsets()" },
  { library: 'python', use: 'listOffsets', name: "kafka-python's list_group_offsets()" },
  { library: 'kafka-go', use: 'listOffsets', name: "kafka-go's Client.OffsetFetch" },
  { library: 'kafka-go', use: 'readOffsets', name: "kafka-go's Client.OffsetFetch" },
];

export function findUnretriedCall(
  library: ClientLibrary | null,
  use: TopicUse,
  metadataVersion?: number,
): UnretriedCall | undefined {
  return CALLS.find(
    (it) =>
      it.library === library &&
      it.use === use &&
      (it.metadataVersion ?? metadataVersion) === metadataVersion,
  );
}
