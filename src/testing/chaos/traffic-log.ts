/** Notes which clients write, read and commit. It changes nothing. */
import { RecentItems } from '../../base/collections/recent-items.ts';
import { isInternalTopic } from '../../base/internal-topics.ts';
import { ApiKey } from '../../protocol/api-keys.ts';
import { isApplication } from '../../protocol/client-kind.ts';
import type { JoinGroupRequest } from '../../protocol/generated/join-group.ts';
import { hasProducerId } from '../../protocol/records/record-batch.ts';
import { type FieldDigests, fieldDigests } from '../../protocol/records/record-digests.ts';
import { findMemberships, type Membership } from '../faults/events/event-targets.ts';
import type { Trigger } from '../faults/events/trigger.ts';
import type { TestFaults } from '../faults/faults.ts';
import type { FetchedPartition, SeenRequest } from '../faults/seen-request.ts';
import { isPlainAssignor } from '../verdict/faults/assignors.ts';
import { NameMatcher } from '../verdict/model/name-matcher.ts';
import type { Input, OutputObserver } from '../verdict/model/open-write.ts';
import type { SentBatch } from '../verdict/model/sent-batch.ts';
import {
  type Reader,
  type Traffic,
  topicOf,
  type UsualWriter,
  type Writer,
} from '../verdict/model/traffic.ts';
import { LatestStarts } from './latest-starts.ts';

const STREAMS_MAX = 500;
const GROUPS_MAX = 10_000;
const RECORDS_MAX = 200_000;
const WATCHED: readonly number[] = [
  ApiKey.JoinGroup,
  ApiKey.LeaveGroup,
  ApiKey.ConsumerGroupHeartbeat,
  ApiKey.OffsetCommit,
  ApiKey.TxnOffsetCommit,
  ApiKey.EndTxn,
  ApiKey.ListOffsets,
];

type Group = { assignor: string; commits: Reader['commits']; hasLeft: boolean };
type Batch = Pick<SentBatch, 'transaction'> & { readonly records: readonly FieldDigests[] };
type Writes = Omit<Writer, `${string}Count`> & { readonly batches: Batch[] };

export class TrafficLog implements Trigger, OutputObserver {
  private readonly faults: TestFaults;
  private readonly usual: readonly UsualWriter[];
  private readonly usualNames: NameMatcher;
  private readonly writers: Map<string, Writes> = new Map();
  private readonly readers: Map<
    string,
    Omit<Reader, keyof Group | 'isCaughtUp' | 'committedCount'>
  > = new Map();
  private readonly groups: RecentItems<Group> = new RecentItems(GROUPS_MAX);
  private readonly transactionalIds: Set<string> = new Set();
  /** For each topic, the ids of the clients that have read it, and whether they have ever done so as members of a group. */
  private readonly readTopics: Map<string, Map<string, boolean>> = new Map();
  private readonly starts: LatestStarts = new LatestStarts();
  private readonly gaps: Set<string> = new Set();
  private recordCount: number = 0;

  constructor(faults: TestFaults, usual: readonly UsualWriter[]) {
    this.faults = faults;
    this.usual = usual;
    this.usualNames = new NameMatcher(
      usual.map(({ name }) => name),
      false,
    );
  }

  report(): Traffic {
    const readers = [...this.readers.values()].map((it) => {
      const { commits, hasLeft } = this.groupOf(it.group);
      return {
        ...it,
        commits,
        hasLeft,
        ...this.faults.audit.progressOf(it.group, it.topic),
      };
    });
    const others = [...this.readTopics].flatMap(([topic, clients]) =>
      [...clients.values()].includes(false) ? topic : [],
    );
    return {
      readers,
      writers: [...this.writers.values()].map(writerOf),
      transactionalIds: [...this.transactionalIds],
      unknownFates: this.faults.audit.unknownFates(),
      hiddenWrites: this.faults.audit.hiddenWrites(),
      ungroupedTopics: others,
      timeline: this.faults.audit.timeline(),
      gaps: [
        ...this.gaps,
        ...others.map(
          (it) =>
            `a reader of ${it} gets no faults, because it is not a member of a consumer group`,
        ),
      ],
    };
  }

  findUsual(name: string): UsualWriter | undefined {
    return this.usual[this.usualNames.indexOf(name)];
  }

  onStored(
    { client, name: { topic, partition }, bytes, acks, transaction }: SentBatch,
    findInputs: () => Input[],
  ): void {
    if (!isApplication(client)) return;
    const name = `${topic} ${client.clientId}`;
    if (!this.writers.has(name) && this.hasRoom(this.writers)) {
      const inputs = findInputs();
      this.writers.set(name, {
        name,
        partition,
        library: this.faults.audit.libraryOf(client.clientId),
        hasAcks: acks !== 0,
        isIdempotent: hasProducerId(bytes, 0),
        inputs: [
          ...new Set(
            inputs.map(({ progress }) => `${progress.history.name.topic} ${progress.groupId}`),
          ),
        ],
        hasBusyInput: inputs.some(({ progress, end }) => !progress.hasCommitted(end)),
        echoesInput: this.isEcho(fieldDigests(bytes)[0], inputs),
        batches: [],
      });
    }
    if (this.recordCount >= RECORDS_MAX) {
      this.gaps.add(
        `only the first ${RECORDS_MAX} records were used to plan faults and to find duplicates`,
      );
      return;
    }
    const records = fieldDigests(bytes);
    this.recordCount += records.length;
    this.writers.get(name)?.batches.push({ transaction, records });
  }

  watches(apiKey: number): boolean {
    return WATCHED.includes(apiKey);
  }

  beforeRequest(seen: SeenRequest): [] {
    if (!isApplication(seen)) return [];
    this.starts.observe(seen);
    const { key } = seen.api;
    const { groupId, transactionalId, memberEpoch } = seen.request;
    if (key === ApiKey.EndTxn && this.hasRoom(this.transactionalIds))
      this.transactionalIds.add(transactionalId as string);
    if (typeof groupId !== 'string') return [];
    const group = this.groupOf(groupId);
    if (key === ApiKey.JoinGroup)
      group.assignor = (seen.request as JoinGroupRequest).protocols[0]?.name ?? '';
    else if (key === ApiKey.TxnOffsetCommit) group.commits = 'inTransactions';
    else if (key === ApiKey.OffsetCommit && group.commits === 'never') group.commits = 'directly';
    else if (key === ApiKey.LeaveGroup || (memberEpoch as number) < 0) group.hasLeft = true;
    return [];
  }

  beforeResponse(seen: SeenRequest, fetched: readonly FetchedPartition[]): void {
    if (fetched.length === 0 || !isApplication(seen)) return;
    for (const it of new Map(fetched.map((it) => [it.topic, it])).values()) {
      if (isInternalTopic(it.topic) || !this.hasRoom(this.readTopics)) continue;
      const memberships =
        seen.api.key === ApiKey.Fetch
          ? findMemberships(this.faults.events.brokers, {}, { seen, fetched: [it] })
          : [];
      this.noteRead(it.topic, seen.clientId ?? '', memberships.length > 0);
      for (const membership of memberships) this.addReader(seen, it, membership);
    }
  }

  /** A member's Fetch can be answered after a rebalance has taken its partition, so one read as a member decides. */
  private noteRead(topic: string, clientId: string, isMember: boolean): void {
    const clients = this.readTopics.get(topic) ?? new Map<string, boolean>();
    this.readTopics.set(topic, clients);
    if (clients.has(clientId) || clients.size < STREAMS_MAX)
      clients.set(clientId, isMember || clients.get(clientId) === true);
  }

  private addReader(
    seen: SeenRequest,
    { topic, partition }: FetchedPartition,
    { group, member }: Membership,
  ): void {
    const name = `${topic} ${group.groupId}`;
    const known = this.readers.get(name);
    if (known !== undefined)
      this.readers.set(name, { ...known, deliveryCount: known.deliveryCount + 1 });
    if (known !== undefined || !this.hasRoom(this.readers)) return;
    const { assignor } = this.groupOf(group.groupId);
    const staysPut =
      assignor.endsWith('sticky') && member.assignment.flatMap((it) => it.partitions).length === 1;
    this.readers.set(name, {
      name,
      topic,
      partition,
      deliveryCount: 1,
      group: group.groupId,
      clientId: member.clientId,
      library: this.faults.audit.libraryOf(member.clientId),
      startsAtEnd: this.starts.take(seen, topic) && group.offsets.every((it) => it.topic !== topic),
      canShare: group.protocol === 'consumer' || (isPlainAssignor(assignor) && !staysPut),
    });
  }

  private isEcho(record: FieldDigests | undefined, inputs: readonly Input[]): boolean {
    const topics = new Set(inputs.map(({ progress }) => progress.history.name.topic));
    const matches = ({ key, value }: FieldDigests): boolean =>
      (key !== null && key === record?.key) || (value !== null && value === record?.value);
    return [...this.writers.values()].some(
      ({ name, batches }) =>
        topics.has(topicOf(name)) && batches.some(({ records }) => records.some(matches)),
    );
  }

  private groupOf(groupId: string): Group {
    const group = this.groups.find(groupId) ?? { assignor: '', commits: 'never', hasLeft: false };
    this.groups.put(groupId, group);
    return group;
  }

  private hasRoom({ size }: { readonly size: number }): boolean {
    if (size >= STREAMS_MAX)
      this.gaps.add(`only the first ${STREAMS_MAX} producers and consumers get faults`);
    return size < STREAMS_MAX;
  }
}

function writerOf({ batches, ...writer }: Writes): Writer {
  const records = batches.flatMap((it) =>
    it.transaction?.isCommitted === false ? [] : it.records,
  );
  const repeats = (identify: (record: FieldDigests) => unknown): number =>
    records.length - new Set(records.map(identify)).size;
  return {
    ...writer,
    batchCount: batches.length,
    recordCount: records.length,
    copyCount: repeats(({ key, value }) => `${key} ${value}`),
    repeatedKeyCount: repeats(({ key, value }) => key ?? value),
  };
}
