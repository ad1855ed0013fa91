/**
 * The schemas of every registry, Odradek's or Confluent's, that stores them in this cluster. The console reads
 * `_schemas` itself, so it needs neither a registry's address nor its credentials. It reads lazily, and only new
 * records. `TopicLog` does not fit, because it creates its topic and reads continuously as one principal.
 *
 * All console users share one cache of the schemas. It is accessible only through `read`, which checks the user's Read
 * ACL on `_schemas` at every call.
 */
import { Admin } from '../../client/admin/admin.ts';
import { isAuthorizedOnTopic } from '../../client/caller-authorization.ts';
import type { Client } from '../../client/client.ts';
import type { FetchedRecord } from '../../client/consumer/fetched-batch.ts';
import { newTopicReader } from '../../client/consumer/topic-reader.ts';
import { checkResponse, responseError } from '../../client/kafka-error.ts';
import { AclOperation } from '../../protocol/acl.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { MetadataResponseTopic } from '../../protocol/generated/metadata.ts';
import { readRecord, SCHEMAS_TOPIC_NAME } from '../../schema/core/registry/registry-record.ts';
import {
  newRegistryState,
  type RegistryState,
  type RegistryView,
  replay,
} from '../../schema/core/registry/registry-state.ts';

const PARTITION = 0;

export class ClusterSchemas {
  private state: RegistryState;
  private topicId: string | null;
  /** The offset of the first unread record. */
  private nextOffset: number;
  /**
   * The most recent read of `_schemas`. Each read waits for the previous one, because concurrent reads would replay
   * records twice.
   */
  private lastRead: Promise<unknown>;

  constructor() {
    this.state = newRegistryState();
    this.topicId = null;
    this.nextOffset = 0;
    this.lastRead = Promise.resolve();
  }

  /** Returns the schemas that are registered now. Rejects if the client's principal may not read `_schemas`. */
  read(client: Client): Promise<RegistryView> {
    const reading = this.lastRead.then(() => this.catchUp(client)).then(() => this.state);
    this.lastRead = reading.catch(() => {});
    return reading;
  }

  private async catchUp(client: Client): Promise<void> {
    const admin = new Admin(client);
    const topic = (await admin.topics.describeWithOperations([SCHEMAS_TOPIC_NAME]))[0]!;
    if (topic.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return this.begin(null, 0);
    const what = `topic ${SCHEMAS_TOPIC_NAME}`;
    checkResponse(what, topic.errorCode);
    // Check the Read ACL explicitly: if `_schemas` has no new records, no Fetch request is sent that would check it.
    if (!isAuthorizedOnTopic(topic, AclOperation.READ)) {
      throw responseError(what, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    }
    const bounds = await admin.offsets.bounds(topic, [PARTITION]);
    const [start, end] = [bounds.start.get(PARTITION)!, bounds.end.get(PARTITION)!];
    // Read `_schemas` from its start again if the topic was recreated, or truncated by restoring a snapshot.
    if (topic.topicId !== this.topicId || end < this.nextOffset) this.begin(topic.topicId, start);
    await this.readUntil(client, topic, end);
  }

  private begin(topicId: string | null, nextOffset: number): void {
    this.state = newRegistryState();
    this.topicId = topicId;
    this.nextOffset = nextOffset;
  }

  private async readUntil(
    client: Client,
    topic: MetadataResponseTopic,
    end: number,
  ): Promise<void> {
    if (this.nextOffset >= end) return;
    const consumer = newTopicReader(client, topic);
    const start = { topic: SCHEMAS_TOPIC_NAME, partition: PARTITION, nextOffset: this.nextOffset };
    consumer.assign([start]);
    while (consumer.position(start)! < end) {
      for (const record of await consumer.pollRecords()) this.take(record);
      this.nextOffset = consumer.position(start)!;
    }
  }

  private take({ key, value, timestamp }: FetchedRecord): void {
    if (key === null) return;
    try {
      const record = readRecord(key.toString(), value?.toString() ?? null, timestamp);
      if (record !== null) replay(this.state, record);
    } catch {
      // Skip a record that is not in the registry's format. The registries themselves log a warning for it.
    }
  }
}
