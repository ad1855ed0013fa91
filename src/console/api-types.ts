/**
 * The JSON types of the console's API, shared by the page and the server. They depend on neither Node's nor the
 * browser's types.
 */
import type { SchemaType } from '../schema/core/parsed-schema.ts';

/**
 * The routes below `/console/api/`. Topic and group names go in the query, because a browser would normalize `..` in a
 * path.
 */
export const CONSOLE_ROUTES = [
  'GET health',
  'GET overview',
  'GET findings',
  'GET topics',
  'POST topics',
  'GET topic',
  'PATCH topic',
  'DELETE topic',
  'DELETE topic/records',
  'GET records',
  'POST records',
  'POST records/search',
  'POST records/export',
  'POST records/resend',
  'GET broker',
  'PATCH broker',
  'GET groups',
  'GET group',
  'GET group/in-flight',
  'GET group/lags',
  'DELETE group',
  'POST group/offsets',
  'DELETE group/offsets',
  'GET flow',
  'GET schemas',
  'GET schema',
  'GET schema/comparison',
  'GET schema/messages',
  'GET schema/sample',
  'POST schema/check',
  'POST schema',
  'PATCH schema',
  'DELETE schema',
  'GET connectors',
  'GET connector',
  'POST connector',
  'PUT connector',
  'DELETE connector',
  'GET connector/config',
  'GET connector/plugins',
  'POST connector/validation',
  'POST connector/action',
  'GET sheet',
  'POST sheet',
  'DELETE sheet',
] as const;
export const DOWNLOAD_PATH = '/console/download';

export type ConsoleRoute = (typeof CONSOLE_ROUTES)[number];

export type RecordTotal = {
  /** The offsets of all partitions, without transaction markers. Null if a partition is unavailable. */
  readonly records: number | null;
  /** Set if the markers could not be counted, so that `records` may include them. */
  readonly isUpperBound?: true;
};

export type TopicSummary = RecordTotal & {
  readonly name: string;
  readonly isInternal: boolean;
  /** Set if `cleanup.policy` includes `compact`, and the user may describe the topic's configs. */
  readonly isCompacted?: true;
  readonly partitions: number;
  readonly replicas: number;
  /** The sum of all end offsets. It only grows, unless the topic is recreated. Null if a partition is unavailable. */
  readonly written: number | null;
  /** The total size of the leader replicas. Null if a partition is unavailable, or the user may not read sizes. */
  readonly sizeBytes: number | null;
  /** The number of partitions without a leader, and of those with a replica outside the ISR. */
  readonly offlineCount: number;
  readonly underReplicatedCount: number;
};

export type TopicList = {
  readonly topics: readonly TopicSummary[];
  /** The number of topics that match the search. `topics` holds the requested page of them. */
  readonly count: number;
  /** The number of internal topics that match the search, but were not requested. */
  readonly hiddenCount: number;
};

export type TopicPartitionView = {
  readonly partition: number;
  /** The leader's node id, or -1 if there is no leader. */
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly firstOffset: number | null;
  readonly nextOffset: number | null;
};

export type ConfigView = {
  readonly name: string;
  /** The value. Null if it is sensitive or not set. */
  readonly value: string | null;
  /** A display label for where the config's value comes from, such as the topic or the broker's default. */
  readonly source: string;
  /** Whether the config is a dynamic override of this topic or broker, which can be removed. */
  readonly isOwn: boolean;
  /** Set if the config cannot be changed while the broker runs. */
  readonly isReadOnly?: boolean;
  readonly isSensitive?: boolean;
  /** Set if the value is the dynamic default of all brokers. */
  readonly isClusterWide?: boolean;
  /** What applies if the override is removed. It may come from a config of another name. */
  readonly fallback?: Pick<ConfigView, 'name' | 'value' | 'source'>;
};

/** New config values by name. A null value resets the config to its default. */
export type ConfigChanges = Readonly<Record<string, string | null>>;

export type BrokerView = {
  readonly brokerId: number;
  /** The ids of all live brokers. */
  readonly brokerIds: readonly number[];
  readonly configs: readonly ConfigView[];
};

export type BrokerChange = {
  readonly configs: ConfigChanges;
  /** Whether the change applies to the dynamic default of all brokers. */
  readonly isClusterWide: boolean;
};

export type TopicView = RecordTotal & {
  /** Some brokers of the cluster, for the commands that the page shows. */
  readonly bootstrapServers: string;
  readonly name: string;
  readonly topicId: string;
  readonly isInternal: boolean;
  readonly partitions: readonly TopicPartitionView[];
  /** Null if the user may not describe the topic's configs. */
  readonly configs: readonly ConfigView[] | null;
};

export type NewTopic = {
  readonly name: string;
  /** The number of partitions, or null for the broker's default. */
  readonly partitions: number | null;
  /** The replication factor. Default: the broker's. */
  readonly replicas?: number | null;
  readonly configs: Readonly<Record<string, string>>;
};

export type CreatedTopic = Pick<TopicSummary, 'isInternal'>;

/** A request to change a topic's partition count or configs. */
export type TopicChange = {
  readonly partitions?: number;
  readonly configs?: ConfigChanges;
};

/** Bytes prepared for display: as text if they are text, otherwise in hexadecimal. */
export type DisplayBytes = {
  readonly text: string;
  readonly isHex: boolean;
  readonly sizeBytes: number;
  /** Whether `text` is truncated. */
  readonly isCut: boolean;
  /** The data decoded with its schema or a chosen decoder. Absent if there is neither. */
  readonly decoded?: DecodedBytes;
};

export type DecodedBytes = {
  /** The data as JSON, or as the text of a chosen decoder. Null if it could not be decoded. */
  readonly text: string | null;
  readonly isCut: boolean;
  /** Identifies the schema, or explains why decoding failed. */
  readonly note: string;
  /** The schema's subject, or null if it is unknown. */
  readonly subject: string | null;
  /** The name of the Protobuf message type. */
  readonly message?: string;
  /** The bytes as a long, if nothing in the topic rules that reading out. */
  readonly long?: string;
};

export type HeaderView = {
  readonly key: string;
  readonly value: DisplayBytes | null;
  /** The value in decimal, if this is a dead-letter header with a binary number. */
  readonly number?: string | undefined;
};

export type RecordView = {
  readonly partition: number;
  readonly offset: number;
  readonly timestampMs: number;
  readonly key: DisplayBytes | null;
  readonly value: DisplayBytes | null;
  readonly headers: readonly HeaderView[];
  /** Where a dead letter failed first, according to its headers. Absent if that topic is internal or invalid. */
  readonly origin?: { readonly topic: string; readonly partition: number | null } | undefined;
  /** The producer id, or null if the producer was not idempotent. */
  readonly producerId: number | null;
  readonly isTransactional: boolean;
  /** Set if `read_committed` consumers do not receive the record, or not yet. */
  readonly transaction?: 'aborted' | 'undecided' | undefined;
  /** The compression of the record's batch, such as `none` or `lz4`. */
  readonly compression: string;
};

/** A position in a topic, as `partition:offset` pairs: `0:120,1:55`. */
export type Cursor = string;

export type RecordPage = {
  /** The records, newest first. */
  readonly records: readonly RecordView[];
  /** The cursor for the page of older records, or null if there are none. */
  readonly older: Cursor | null;
  /** The cursor for the page of newer records. It is always set, because such records may be produced later. */
  readonly newer: Cursor;
  /** The number of records examined. In a search, it exceeds the number returned. */
  readonly scanned: number;
  /** The selected partitions that were skipped because they have no leader. Absent if there are none. */
  readonly offline?: readonly number[];
};

export const DECODER_NAMES = {
  string: 'String (UTF-8)',
  latin1: 'String (Latin-1)',
  hex: 'Hex',
  base64: 'Base64',
  int16: 'Short (16 bits)',
  int32: 'Integer (32 bits)',
  int64: 'Long (64 bits)',
  float: 'Float',
  double: 'Double',
  uuid: 'UUID (16 bytes)',
} as const;

export type DecoderName = keyof typeof DECODER_NAMES;

/** The prefix of a decoder that applies a subject's latest schema to data without a schema id: `subject:orders-value`. */
export const SUBJECT_DECODER = 'subject:';

/** Selects records: the query of `GET records`, and the body of `POST records/search` and `POST records/export`. */
export type RecordRequest = {
  readonly topic: string;
  readonly partition?: number | string;
  /**
   * `older`, the default, reads backwards from the cursor or the end. `newer` reads forwards from the cursor, an offset,
   * a time or the beginning.
   */
  readonly direction?: 'older' | 'newer';
  readonly cursor?: Cursor;
  readonly offset?: number | string;
  readonly time?: number;
  /** Text to find in the key, the value or a header. */
  readonly search?: string;
  /** A filter expression, such as `value.total > 100`. */
  readonly filter?: string;
  readonly limit?: number;
  /** A `DecoderName`, or `SUBJECT_DECODER` and a subject. Default: automatic detection. */
  readonly keyDecoder?: string;
  readonly valueDecoder?: string;
};

/** One line of the response to `POST records/search`. If the search fails, the last line is `{ "error": message }`. */
export type ScanProgress = Omit<RecordPage, 'records'> & {
  /** The matches since the previous line, in the direction of the search. */
  readonly records: readonly RecordView[];
  /** The number of offsets from the start of the search to the end of the topic in its direction. */
  readonly total: number;
  /** How many of those offsets have been searched. Unlike `scanned`, it includes the gaps of a compacted topic. */
  readonly passed: number;
  /** `full` if the search has reached its limit of matches, and `exhausted` if no records are left. */
  readonly state: 'running' | 'full' | 'exhausted';
};

export type ExportFormat = 'csv' | 'json' | 'exact';

/** A request that is repeated with the same `attemptId` gets the response to the first one, and has no further effect. */
export type Attempt = { readonly attemptId?: string };

/** The body of `POST records/resend`. */
export type Resend = RecordRequest & {
  /** The number of records that the user has confirmed. If the selection has another number, none is sent. */
  readonly count?: number;
  /** The exclusive end offsets. Default: those of the partitions. */
  readonly until?: Cursor | undefined;
  /** The target topic, or null for the original topic of each dead letter. Without it, the records are only counted. */
  readonly to?: string | null;
};

export type ResendResult = {
  readonly count: number;
  /** The aborted records in the selected offsets, which are never sent. */
  readonly abortedCount: number;
  /** The topics that the dead-letter headers name. It is empty unless every record names one. */
  readonly originalTopics: readonly string[];
  /** Names the first record without such a header, if other records have one. */
  readonly withoutOrigin?: string;
  /** The value of `until` that selects the same records again. */
  readonly until: Cursor;
};

/** The URL of an export. It can be downloaded once, within a minute. */
export type Download = { readonly url: string };

export type NewRecord = {
  readonly topic: string;
  /** The partition. If null, it is chosen by the key, or arbitrarily without one. */
  readonly partition: number | null;
  readonly key: string | null;
  /** The value, or null for a tombstone. */
  readonly value: string | null;
  readonly headers: readonly {
    readonly key: string;
    readonly value: string | null;
    readonly isHex?: boolean;
  }[];
  /** If set, `key` is JSON and is serialized with this subject's latest schema. Otherwise it is written as text. */
  readonly keySubject?: string;
  readonly valueSubject?: string;
  /** The name of the Protobuf message type. Default: the first in the schema. */
  readonly keyMessage?: string | undefined;
  readonly valueMessage?: string | undefined;
};

export type WrittenRecord = { readonly partition: number; readonly offset: number };

/** A group's progress in one topic, summed over the partitions that the group reads. */
export type TopicProgress = {
  readonly topic: string;
  readonly partitions: number;
  /** The sum of the committed offsets. */
  readonly done: number;
  /** The total lag. Null if the topic was deleted, a partition is unavailable, or nothing is committed. */
  readonly lag: number | null;
  /** Set if the group's members are assigned the topic, but have committed no offset in it. */
  readonly isUncommitted?: boolean;
};

export type GroupSummary = {
  readonly groupId: string;
  /** The group type: `classic`, `consumer`, `share` or `streams`. */
  readonly protocol: string;
  readonly state: string;
  readonly topics: readonly TopicProgress[];
};

export type GroupList = {
  readonly groups: readonly GroupSummary[];
  /** The number of groups that match the search. `groups` holds the requested page of them. */
  readonly count: number;
};

export type GroupProgress = {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number | null;
  readonly endOffset: number | null;
  readonly lag: number | null;
  readonly memberId: string | null;
};

export type GroupView = {
  readonly groupId: string;
  readonly protocol: string;
  readonly state: string;
  /** Empty if the cluster does not report one. */
  readonly assignor: string;
  readonly members: readonly {
    readonly memberId: string;
    /** The `group.instance.id` of a static member. */
    readonly instanceId: string | null;
    readonly clientId: string;
    readonly host: string;
    /** The task ids of a streams group's member. */
    readonly tasks?: { readonly active: readonly string[]; readonly standby: readonly string[] };
  }[];
  readonly progress: readonly GroupProgress[];
  /** The processor graph of a streams group, if its coordinator stores one. */
  readonly topology: string | null;
};

export type OffsetReset = {
  readonly topic: string;
  /** The target of the offset reset: either end of the log, an offset, or the first record at or after a time. */
  readonly to: 'earliest' | 'latest' | number | { readonly timeMs: number };
  /** The new offsets of a dry run. If set, they replace `to`, which may select other offsets by now. */
  readonly offsets?: Cursor | undefined;
  /** Whether the offsets are committed. If false, the reset is a dry run. */
  readonly isExecuted: boolean;
};

export type ResetView = {
  readonly partition: number;
  readonly currentOffset: number | null;
  readonly newOffset: number;
};

/** The topics that one client id on one host produces to and consumes from. */
export type FlowClient = {
  readonly clientId: string;
  readonly host: string;
  /** The library name and version that the client reports, such as `apache-kafka-java 4.3.1`. */
  readonly software: string;
  readonly connections: number;
  /** What the client has produced per topic since the console began watching. The counts only grow. */
  readonly writes: readonly {
    readonly topic: string;
    readonly records: number;
    readonly bytes: number;
    readonly codecs: readonly string[];
  }[];
  readonly reads: readonly string[];
};

export type FlowView = {
  readonly clients: readonly FlowClient[];
  readonly groups: readonly GroupSummary[];
  /** The records per second that all brokers receive for the topics in use. Empty until there are two samples. */
  readonly topicRates: readonly { readonly name: string; readonly rate: number }[];
};

/** A generic table for the cluster page. */
export type ClusterTable = {
  readonly columns: readonly { readonly name: string; readonly kind: ColumnKind }[];
  /** The total number of rows. `rows` holds the requested page of them. */
  readonly count: number;
  readonly rows: readonly (readonly (string | number | null)[])[];
  /** For each row, the request body that removes it. Absent if rows cannot be removed. */
  readonly targets?: readonly object[];
};

export type ColumnKind = 'text' | 'number' | 'bytes' | 'duration';

/** Identifies the SCRAM credential of a user. */
export type UserTarget = { readonly user: string; readonly mechanism: string };

export type NewUser = UserTarget & { readonly password: string };

/** An ACL, with the enum names of `src/protocol/acl.ts`. */
export type Acl = {
  /** The principal that the ACL applies to, such as `User:alice`. */
  readonly principal: string;
  readonly host: string;
  readonly permission: string;
  readonly operation: string;
  readonly resourceType: string;
  readonly resourceName: string;
  readonly patternType: string;
};

/** Identifies a quota. A null name means the default for all users, client ids or IP addresses. */
export type QuotaTarget = {
  readonly user?: string | null;
  readonly clientId?: string | null;
  readonly ip?: string | null;
  /** The name of the quota, such as `producer_byte_rate`. */
  readonly quota: string;
};

export type NewQuota = QuotaTarget & { readonly value: number };

export const SCHEMA_TYPE_NAMES: { readonly [type in SchemaType]: string } = {
  AVRO: 'Avro',
  JSON: 'JSON Schema',
  PROTOBUF: 'Protobuf',
};

export type SubjectSummary = {
  readonly subject: string;
  /** The schema type of the latest version. */
  readonly type: SchemaType;
  readonly id: number;
  readonly version: number;
  readonly versions: number;
  /** The compatibility level, such as `BACKWARD` or `FULL_TRANSITIVE`. */
  readonly compatibility: string;
};

export type SubjectList = {
  readonly subjects: readonly SubjectSummary[];
  /** The number of subjects that match the search. `subjects` may hold only the first ones. */
  readonly count: number;
};

export type SchemaReference = {
  readonly name: string;
  readonly subject: string;
  readonly version: number;
};

export type SchemaVersionView = {
  readonly version: number;
  readonly id: number;
  readonly type: SchemaType;
  readonly schema: string;
  readonly references: readonly SchemaReference[];
  /** When the version was registered, or null if that is unknown. */
  readonly timestampMs: number | null;
};

export type SubjectView = {
  readonly subject: string;
  readonly compatibility: string;
  /** The most recent versions, newest first. */
  readonly versions: readonly SchemaVersionView[];
};

/**
 * The result of comparing two schema versions: the incompatibilities when the newer schema reads old data, and when the
 * older schema reads new data. An empty list means compatible.
 */
export type SchemaComparison = {
  readonly newReadsOld: readonly string[];
  readonly oldReadsNew: readonly string[];
  /** The same differences as the page shows them, with the names of the fields. */
  readonly reasons: {
    readonly newReadsOld: readonly string[];
    readonly oldReadsNew: readonly string[];
  };
};

export type NewSchema = {
  readonly type: SchemaType;
  readonly schema: string;
  readonly references: readonly SchemaReference[];
};

/** The reasons why a schema cannot be registered as the next version. Empty if it can. */
export type SchemaCheck = {
  /** The messages of Confluent's API. */
  readonly problems: readonly string[];
  /** The same differences as the page shows them, with the names of the fields. */
  readonly reasons: readonly string[];
};

export type RegisteredVersion = {
  readonly id: number;
  /** The version that already had this schema, so that nothing was registered. */
  readonly existingVersion?: number;
};

/** The message types of a subject's latest schema. Empty unless it is a Protobuf schema. */
export type MessageList = { readonly messages: readonly string[] };

/** A value that matches a subject's latest schema, as JSON. */
export type SchemaSample = { readonly json: string };

/** The state of a connector or a task, such as `RUNNING` or `FAILED`. */
export type RunState = {
  readonly state: string;
  readonly worker: string;
  /** The error with its stack trace, or null if there has been no failure. */
  readonly trace: string | null;
  /** The exceptions of the trace without their frames, the root cause first. */
  readonly causes: readonly string[];
};

export type ConnectorSummary = RunState & {
  readonly name: string;
  /** `source`, `sink` or `unknown`. */
  readonly type: string;
  readonly className: string;
  readonly tasks: readonly (RunState & { readonly id: number })[];
};

export type ConnectorList = { readonly connectors: readonly ConnectorSummary[] };

/** The position of a connector in one source partition or Kafka partition, as the names and values of its fields. */
export type ConnectorOffset = {
  readonly partition: readonly (readonly [name: string, value: string])[];
  readonly offset: readonly (readonly [name: string, value: string])[];
};

export type ConnectorView = ConnectorSummary & {
  /** Changes whenever the config does. */
  readonly configDigest: string;
  readonly offsets: readonly ConnectorOffset[];
  /** Why the offsets could not be read, or null if they were read. */
  readonly offsetsError: string | null;
};

export type ConnectorAction = {
  readonly action: 'pause' | 'resume' | 'restart';
  /** The task to restart. Default: the connector and all its tasks. */
  readonly task?: number;
};

export type NewLogin = { readonly user: string; readonly password: string };

/** The session id that the page sends instead of the password after logging in. */
export type Session = { readonly session: string };
