/** Checks a relation of `--expect-keys` or `--expect-values` against the topics, as they grow. */
import { createHash } from 'node:crypto';
import { UserError } from '../../../base/user-error.ts';
import { formatCount, numberText } from '../../../broker/core/why/formatting.ts';
import { Admin } from '../../../client/admin/admin.ts';
import type { Client } from '../../../client/client.ts';
import type { FetchedRecord } from '../../../client/consumer/fetched-batch.ts';
import { newTopicReader } from '../../../client/consumer/topic-reader.ts';
import { fetchOffsets, topicPartitionKey } from '../../../client/partition-offsets.ts';
import { EARLIEST_TIMESTAMP, LATEST_TIMESTAMP } from '../../../protocol/list-offsets-timestamps.ts';
import { findTopic } from '../../find-topic.ts';
import { INSERTED_HEADER } from '../../verdict/faults/fault.ts';
import { findingOf } from '../../verdict/findings/finding-kinds.ts';
import type { AuditFinding } from '../../verdict/findings/report-types.ts';
import { boundedSubset, type Range, union } from '../../verdict/offset-ranges.ts';
import type { Relation } from '../run-settings.ts';

const DISTINCT_MAX = 2_000_000;
const SHOWN_BYTES_MAX = 40;

/** The last input record with a key or value that no output has. */
type Missing = { readonly partition: number; readonly offset: number; readonly shown: string };

export class RelationCheck {
  /** The number of input records that were compared. */
  inputCount: number = 0;
  private readonly client: Client;
  private readonly relation: Relation;
  private readonly positions: Map<string, number> = new Map();
  private readonly written: Set<string> = new Set();
  private readonly missing: Map<string, Missing> = new Map();
  /** The committed offsets, by partition, of each group that reads the input. */
  private readonly groups: Map<string, ReadonlyMap<number, number>> = new Map();
  private readonly workerGroups: ReadonlySet<string>;
  /** The output in which an open transaction hides later records, or null. */
  private blockedOutput: string | null = null;
  private nullCount: number = 0;
  private hasDeletedOutput: boolean = false;

  /** `workerGroups` existed before the command started. If one of them reads the input, other groups do not count. */
  constructor(client: Client, relation: Relation, workerGroups: ReadonlySet<string>) {
    this.workerGroups = workerGroups;
    this.client = client;
    this.relation = relation;
  }

  /** The number of missing records. It falls as the worker makes progress. */
  get missingCount(): number {
    return this.hasDeletedOutput ? 0 : this.missing.size;
  }

  /** Reads the commits before the outputs, so that a correct worker's output is never behind. */
  async update(): Promise<void> {
    const { input, outputs, field } = this.relation;
    await this.readCommits();
    const others = [...this.groups.keys()].filter((it) => !this.workerGroups.has(it));
    if (others.length < this.groups.size) for (const it of others) this.groups.delete(it);
    this.blockedOutput = null;
    for (const topic of outputs) {
      await this.read(topic, ({ [field]: bytes }) => {
        if (bytes === null) return;
        const digest = digestOf(bytes);
        this.written.add(digest);
        this.missing.delete(digest);
      });
    }
    await this.read(input, (record) => this.takeInput(record));
  }

  /** Describes the missing records that may still be processed, or returns null if there are none. */
  unfinished(): string | null {
    const { length } = this.missingRecords(false);
    const { input, outputs } = this.relation;
    if (length === 0) return null;
    if (this.blockedOutput !== null)
      return `an open transaction hides the end of ${this.blockedOutput}`;
    return `${formatCount(length, 'record')} of ${input} got neither a commit nor an output in ${outputs.join(' or ')}`;
  }

  losses(): AuditFinding[] {
    const { input: topic, outputs, field } = this.relation;
    const lost = this.missingRecords(true);
    return [...new Set(lost.map(({ partition }) => partition))].map((partition) => {
      const own = lost.filter((it) => it.partition === partition);
      const offsets = boundedSubset(
        union(
          own.map(({ offset }): Range => [offset, offset + 1]),
          [],
        ),
      );
      const detail = `whose ${field} never appeared in ${outputs.join(' or ')}, such as ${JSON.stringify(own[0]!.shown)}`;
      const [group = null] = this.groups.keys();
      return findingOf(
        {
          kind: 'outputMissing',
          clientId: '',
          group,
          topic,
          partition,
          offsets,
          recordCount: own.length,
          detail,
        },
        null,
      );
    });
  }

  gaps(): string[] {
    const { input, field } = this.relation;
    const option = `--expect-${field}s`;
    if (this.hasDeletedOutput && this.missing.size > 0)
      return [`${option} skipped ${input}, because output records were deleted or compacted`];
    if (this.nullCount > 0)
      return [
        `${option} skipped ${formatCount(this.nullCount, 'record')} of ${input} without a ${field}`,
      ];
    return this.inputCount === 0 ? [`${option} found no record in ${input}`] : [];
  }

  private missingRecords(areCommitted: boolean): Missing[] {
    if (this.missingCount === 0) return [];
    const groups = [...this.groups.values()];
    const isCommitted = ({ partition, offset }: Missing): boolean =>
      this.blockedOutput === null &&
      groups.length > 0 &&
      groups.every((it) => (it.get(partition) ?? -1) > offset);
    return [...this.missing.values()].filter((it) => isCommitted(it) === areCommitted);
  }

  private takeInput(record: FetchedRecord): void {
    const { [this.relation.field]: bytes, partition, offset, headers } = record;
    if (headers.some(({ key }) => key === INSERTED_HEADER)) return;
    if (bytes === null) {
      this.nullCount++;
      return;
    }
    this.inputCount++;
    const digest = digestOf(bytes);
    if (!this.written.has(digest))
      this.missing.set(digest, {
        partition,
        offset,
        shown: bytes.toString('utf8', 0, SHOWN_BYTES_MAX),
      });
  }

  private async readCommits(): Promise<void> {
    const { input } = this.relation;
    const { groups } = new Admin(this.client);
    for (const listed of await groups.list({})) {
      const { groupId, coordinatorId } = listed;
      const offsets = (await groups.offsetsByTopic(groupId)).get(input);
      const assigned = offsets
        ? []
        : (await groups.assignmentsOfMany(coordinatorId, [listed])).get(groupId);
      if (offsets || assigned?.some(({ topic }) => topic === input))
        this.groups.set(groupId, offsets ?? new Map());
    }
  }

  /** Reads the committed records that have arrived since the last call. */
  private async read(name: string, take: (record: FetchedRecord) => void): Promise<void> {
    const { client, relation } = this;
    const topic = await findTopic(client, name);
    if (topic === undefined) return;
    const partitions = topic.partitions.map(({ partitionIndex }) => partitionIndex);
    const starts = await fetchOffsets(client, topic, partitions, EARLIEST_TIMESTAMP, false);
    const highWatermarks = await fetchOffsets(client, topic, partitions, LATEST_TIMESTAMP, false);
    for (const [partition, end] of await fetchOffsets(
      client,
      topic,
      partitions,
      LATEST_TIMESTAMP,
      true,
    )) {
      if (end < highWatermarks.get(partition)! && name !== relation.input)
        this.blockedOutput = name;
      const place = { topic: name, partition };
      const known = this.positions.get(topicPartitionKey(place)) ?? 0;
      const nextOffset = Math.max(known, starts.get(partition)!);
      this.hasDeletedOutput ||= nextOffset > known && name !== relation.input;
      const reader = newTopicReader(client, topic, { isCommittedOnly: true });
      reader.assign([{ ...place, nextOffset }]);
      while (reader.position(place)! < end) {
        for (const record of await reader.pollRecords()) take(record);
        if (this.written.size + this.missing.size > DISTINCT_MAX)
          throw new UserError(
            `--expect-${relation.field}s compares at most ${numberText(DISTINCT_MAX)} ${relation.field}s`,
          );
      }
      this.hasDeletedOutput ||= reader.takeGap(place) && name !== relation.input;
      this.positions.set(topicPartitionKey(place), reader.position(place)!);
    }
  }
}

function digestOf(bytes: Buffer): string {
  return createHash('sha256').update(bytes).digest().toString('latin1', 0, 12);
}
