/**
 * One schema registry. It replays `_schemas` into its state, serves reads from that state, and writes if it is the
 * leader. Commands run one at a time, each on the state that the previous ones have left.
 */
import type { BrokerLogger } from '../base/logger.ts';
import { UserError } from '../base/user-error.ts';
import { Client, type ClientOptions } from '../client/client.ts';
import type { FetchedRecord } from '../client/consumer/fetched-batch.ts';
import { RefusedRecordsError } from '../client/producer/producer-types.ts';
import { type LogEntry, TopicLog } from '../client/topic-log.ts';
import { readTopicConfig } from '../client/topic-setup.ts';
import { REGISTRY_CLIENT_ID, REGISTRY_ELECTION_CLIENT_ID } from '../protocol/client-kind.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import type { RegistryConfig } from '../schema/core/registry/entities.ts';
import {
  notPermitted,
  RegistryError,
  schemaTooLarge,
} from '../schema/core/registry/registry-error.ts';
import {
  type RegistryRecord,
  readRecord,
  recordKey,
  recordValue,
  SCHEMAS_TOPIC_NAME,
} from '../schema/core/registry/registry-record.ts';
import {
  newRegistryState,
  type RegistryState,
  type RegistryView,
  replay,
} from '../schema/core/registry/registry-state.ts';
import {
  type CommandResult,
  type CommandResults,
  decide,
  type RegistryCommand,
} from './core/decide.ts';
import { ParsedSchemaCache } from './core/parsed-schemas.ts';
import { LeaderElection, type RegistryAddress, urlOf } from './leader-election.ts';

/**
 * The registry's settings, which correspond to those of Confluent Schema Registry. They are plain, serializable data.
 */
export type StoreSettings = {
  /** `kafkastore.topic`: the topic that stores the schemas. Default: `_schemas`. */
  readonly topic?: string | undefined;
  /** `kafkastore.topic.replication.factor`: used when the registry creates the schemas topic. Default: 3. */
  readonly replicationFactor?: number | undefined;
  /** `schema.registry.group.id`: the group in which the registries elect their leader. Default: `schema-registry`. */
  readonly groupId?: string | undefined;
  /** `schema.compatibility.level` and `schema.validate.*`: the values of fields that no stored config sets. */
  readonly defaultConfig?: RegistryConfig | undefined;
  /** `mode.mutability`: whether the API may change modes, such as READONLY or IMPORT. Default: true. */
  readonly isModeMutable?: boolean | undefined;
};

export type RegistryNodeOptions = StoreSettings & {
  readonly client: ClientOptions;
  /** Where the other registries reach this one. */
  readonly address: RegistryAddress;
  readonly logger: BrokerLogger;
};

const DEFAULT_GROUP_ID = 'schema-registry';
const FIND_LEADER_TIMEOUT_MS = 20_000;
/** A controller replaces a killed partition leader after `broker.session.timeout.ms`, which is 9 s by default. */
const FAILOVER_MS = 20_000;
const WAITING_MAX = 1000;
/**
 * The maximum number of attempts for a command whose write conflicts with that of another registry instance. Conflicts
 * occur during a leader change, when two instances briefly both act as leader.
 */
const ATTEMPTS_MAX = 3;

/** A read of the schemas topic did not complete in time. A write may still take effect. */
class TimeoutError extends UserError {}

export class RegistryNode {
  readonly schemas: ParsedSchemaCache;
  readonly groupId: string;
  clusterId: string;
  private state: RegistryState;
  private readonly topic: string;
  private readonly isModeMutable: boolean;
  private readonly ownUrl: string;
  private readonly log: TopicLog;
  private readonly election: LeaderElection;
  private readonly logger: BrokerLogger;
  /**
   * Maps a record key, as this registry serializes it, to equivalent keys in the topic whose JSON text differs, for
   * example in field order. Compaction treats those as separate keys, so the next write for the key adds tombstones for
   * them.
   */
  private readonly spellingsByKey: Map<string, Set<string>>;
  /** The records that were skipped during replay because they reuse the id of another schema, by offset. */
  private readonly refused: Map<number, RegistryRecord>;
  private lastCommand: Promise<unknown>;
  private waitingCount: number;

  constructor(options: RegistryNodeOptions) {
    const { client, address, logger, groupId = DEFAULT_GROUP_ID } = options;
    const { topic = SCHEMAS_TOPIC_NAME, replicationFactor } = options;
    this.topic = topic;
    this.isModeMutable = options.isModeMutable ?? true;
    this.schemas = new ParsedSchemaCache();
    this.groupId = groupId;
    this.clusterId = '';
    this.state = newRegistryState(options.defaultConfig);
    this.ownUrl = urlOf(address);
    this.log = new TopicLog({
      client: { ...client, clientId: REGISTRY_CLIENT_ID },
      topic: { name: topic, partitions: 1, replicationFactorMax: replicationFactor },
      logger,
      contents: 'schemas',
      singlePartitionFor: 'a schema registry',
      // With one partition, a fetch session saves nothing, and there is nothing else to read while it has no leader.
      fetch: { waitsForLeaders: false, usesFetchSessions: false },
      failoverMs: FAILOVER_MS,
      timeoutError: TimeoutError,
      onRecord: (record) => this.onRecord(record),
      onReset: () => this.onReset(),
    });
    const electionClient = new Client({ ...client, clientId: REGISTRY_ELECTION_CLIENT_ID });
    this.election = new LeaderElection(electionClient, groupId, address, logger);
    this.logger = logger;
    this.spellingsByKey = new Map();
    this.refused = new Map();
    this.lastCommand = Promise.resolve();
    this.waitingCount = 0;
  }

  /** The registry state. It is replaced by a new object if the topic is recreated. */
  get view(): RegistryView {
    return this.state;
  }

  async open(): Promise<void> {
    this.clusterId = (await this.log.client.fetchMetadata([])).clusterId ?? '';
    await this.log.open();
  }

  /** Joins the leader election now, instead of at the first write. */
  joinElection(): void {
    this.election.start();
  }

  /** Resolves when everything that other registries have written so far has been applied. */
  async catchUp(): Promise<void> {
    try {
      await this.log.readToEnd();
    } catch (error) {
      throw toRegistryError(error);
    }
  }

  /** Returns the topic's `max.message.bytes`, or infinity if the registry may not describe the topic's configs. */
  async readRecordBytesMax(): Promise<number> {
    try {
      return Number(
        (await readTopicConfig(this.log.client, this.topic, 'max.message.bytes')) ?? Infinity,
      );
    } catch (error) {
      throw toRegistryError(error);
    }
  }

  /** Returns the leader's URL, or null if this registry is the leader. */
  async findLeader(): Promise<string | null> {
    const url = await this.election.findLeader(FIND_LEADER_TIMEOUT_MS);
    if (url === null) throw new RegistryError(50004, 'Leader not known.');
    return url === this.ownUrl ? null : url;
  }

  /**
   * Executes a command. Call it only on the leader.
   * @throws RegistryError
   */
  async submit<Command extends RegistryCommand>(
    command: Command,
  ): Promise<CommandResults[Command['kind']]> {
    const changesMode = command.kind === 'setMode' || command.kind === 'deleteMode';
    if (changesMode && !this.isModeMutable) throw notPermitted('Mode changes are not allowed');
    if (this.waitingCount >= WAITING_MAX) {
      throw new RegistryError(503, `Too many pending changes: the limit is ${WAITING_MAX}`);
    }
    this.waitingCount++;
    const done = this.lastCommand.then(() => this.executeCommand(command));
    this.lastCommand = done.catch(() => {});
    try {
      return (await done) as CommandResults[Command['kind']];
    } catch (error) {
      throw toRegistryError(error);
    } finally {
      this.waitingCount--;
    }
  }

  async close(): Promise<void> {
    await this.log.close();
    await this.election.close();
  }

  private async executeCommand(command: RegistryCommand): Promise<CommandResult> {
    for (let i = 0; i < ATTEMPTS_MAX; i++) {
      await this.log.readToEnd();
      const { records, reply } = decide(this.state, this.schemas, command);
      if (records.length === 0) return reply;
      const entries = records.flatMap((record) => this.entriesOf(record));
      this.refused.clear();
      const { firstOffset, lastOffset } = await this.log.append(entries);
      const lost = [...this.refused].filter(([at]) => at >= firstOffset && at <= lastOffset);
      if (lost.length === 0) return reply;
      // Replay skipped some of the new records because of duplicate ids. Overwrite them with the current values,
      // because compaction would otherwise keep the skipped records as the latest for their keys.
      await this.log.append(lost.flatMap(([, record]) => this.entriesOf(this.valid(record))));
    }
    throw new RegistryError(50001, 'Another schema registry is writing concurrently');
  }

  /**
   * Returns a record that restores the registry's current value for the key of `record`, or a tombstone if there is
   * none.
   */
  private valid(record: RegistryRecord): RegistryRecord {
    if (record.kind !== 'schema') return record;
    const { subject, version } = record;
    const value = this.state.versionsBySubject.get(subject)?.get(version) ?? null;
    return { ...record, value };
  }

  private entriesOf(record: RegistryRecord): LogEntry[] {
    const key = recordKey(record);
    const others = [...(this.spellingsByKey.get(key) ?? [])];
    this.spellingsByKey.delete(key);
    return [...others.map((it) => ({ key: it, value: null })), { key, value: recordValue(record) }];
  }

  private onRecord({ key: keyBytes, value, offset, timestamp }: FetchedRecord): void {
    if (keyBytes === null) return;
    const key = keyBytes.toString();
    try {
      const record = readRecord(key, value?.toString() ?? null, timestamp);
      if (record === null) return;
      const ownKey = recordKey(record);
      if (key !== ownKey && value !== null) {
        const spellings = this.spellingsByKey.get(ownKey) ?? new Set();
        this.spellingsByKey.set(ownKey, spellings.add(key));
      }
      if (replay(this.state, record)) return;
      this.refused.set(offset, record);
      this.logger.warn('skipped a schema with a duplicate id', { key, offset });
    } catch (error) {
      const { message } = error as Error;
      this.logger.warn(`skipped a record that is not a valid schema registry record: ${message}`, {
        offset,
      });
    }
  }

  private onReset(): void {
    this.logger.warn(`the topic ${this.topic} was recreated: reloading the registry from it`);
    this.state = newRegistryState(this.state.defaultConfig);
    this.spellingsByKey.clear();
  }
}

function toRegistryError(error: unknown): unknown {
  if (error instanceof RefusedRecordsError) {
    const isLarge = [ErrorCode.MESSAGE_TOO_LARGE, ErrorCode.RECORD_LIST_TOO_LARGE].some(
      (it) => it === error.code,
    );
    if (isLarge) return schemaTooLarge();
  }
  if (error instanceof TimeoutError) {
    return new RegistryError(50002, `The Kafka store operation timed out: ${error.message}`);
  }
  if (!(error instanceof UserError)) return error;
  return new RegistryError(50001, `Error in the backend Kafka store: ${error.message}`);
}
