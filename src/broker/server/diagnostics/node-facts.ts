/**
 * Collects this broker's facts for `core/why`, one page at a time. Pages are taken in different ticks, so together they
 * are not an exact snapshot.
 */
import type { DiagnosticsRequest } from '../../../protocol/describe-diagnostics.ts';
import { sharePartitionView } from '../../coordinators/share-partitions/share-deliveries.ts';
import type { GroupStatus } from '../../core/group/group-status.ts';
import {
  NO_TIMEOUT_MS,
  TRANSACTION_STATUS_NAMES,
  type TransactionMetadata,
  TransactionStatus,
} from '../../core/transaction/transaction-hard.ts';
import {
  type FactsPage,
  type NodeFinding,
  Section,
  type TopicFacts,
} from '../../core/why/node-facts.ts';
import type { DeliveryFacts, TransactionFacts } from '../../core/why/why-view.ts';
import type { RequestPorts } from '../request-ports.ts';
import { findClients } from './client-facts.ts';
import { topicFacts } from './partition-facts.ts';
import { EVERYTHING, type Visibility, withoutHiddenNames } from './visibility.ts';

/** The number of items, such as members, partitions and findings, after which a page ends. It bounds the tick's duration. */
const PAGE_ITEMS_MAX = 1000;

export function factsPage(
  broker: RequestPorts,
  start: DiagnosticsRequest,
  nowMs: number,
  wallMs: number,
  visibility: Visibility = EVERYTHING,
): FactsPage {
  const page = new Page(start);
  const isFirst = start.section === Section.CLIENTS;
  const groups: GroupStatus[] = [];
  for (const groupId of page.names(
    Section.GROUPS,
    () => broker.groups.groupIds(),
    visibility.group,
  )) {
    const group = broker.groups.statusOf(groupId, nowMs, wallMs);
    if (group === undefined) continue;
    groups.push(group);
    page.itemCount += group.members.length + group.offsets.length;
  }
  const transactions: TransactionFacts[] = [];
  const metadataById = new Map(
    page.includes(Section.TRANSACTIONS) ? broker.transactions.metadata() : [],
  );
  for (const id of page.names(
    Section.TRANSACTIONS,
    () => metadataById.keys(),
    visibility.transaction,
  )) {
    transactions.push(transactionFacts(id, metadataById.get(id)!, wallMs));
  }
  const topics: TopicFacts[] = [];
  for (const name of page.names(
    Section.TOPICS,
    () => broker.image.topicsByName.keys(),
    visibility.topic,
  )) {
    const topic = topicFacts(broker, name, nowMs);
    topics.push(topic);
    page.itemCount += topic.partitions.length;
  }
  const findings = findingsOn(page, broker, visibility);
  const hasNodeState = isFirst || (start.section === Section.FINDINGS && start.from === '');
  const failed = hasNodeState ? broker.logs.directories.filter(({ error }) => error !== null) : [];
  const facts = {
    nodeId: broker.nodeId,
    directoryErrors: failed.map(({ path, error }) => `${path}: ${error}`),
    ...(hasNodeState &&
      broker.lifecycle?.isControllerSilent && { isControllerSilent: true as const }),
    ...(isFirst && scrubFacts(broker)),
    ...(isFirst && auditFacts(broker, wallMs, visibility)),
    clients: isFirst ? findClients(broker, nowMs) : [],
    deliveries: isFirst ? deliveryFacts(broker, nowMs) : [],
    groups,
    transactions,
    topics,
    ...(findings.length > 0 && { findings }),
    next: page.next,
  };
  return visibility === EVERYTHING ? facts : withoutHiddenNames(facts, visibility);
}

function scrubFacts({ logs, nowMs }: RequestPorts): Pick<FactsPage, 'scrub'> {
  const { ratio, endedAtMs } = logs.soundness.scrubber.progress;
  if (ratio === null && endedAtMs === null) return {};
  return { scrub: { ratio, endedAgoMs: endedAtMs === null ? null : nowMs - endedAtMs } };
}

function auditFacts(
  { audit }: RequestPorts,
  wallMs: number,
  visibility: Visibility,
): Pick<FactsPage, 'audit'> {
  const facts = (audit?.facts(wallMs) ?? [])
    .filter(
      ({ topic, group }) => visibility.topic(topic) && (group === null || visibility.group(group)),
    )
    .slice(0, PAGE_ITEMS_MAX);
  return facts.length === 0 ? {} : { audit: facts };
}

function findingsOn(page: Page, { findings }: RequestPorts, visibility: Visibility): NodeFinding[] {
  const isVisible = (key: string): boolean => {
    const { topic, groupId } = findings.get(key);
    if (groupId !== undefined && !visibility.group(groupId)) return false;
    return topic === undefined || visibility.topic(topic);
  };
  const keys = page.names(Section.FINDINGS, () => findings.keys(), isVisible);
  return Array.from(keys, (key) => findings.get(key)).map(({ records: _, ...shown }) => shown);
}

class Page {
  itemCount = 0;
  /** The start of the next page. Null until this one is full. */
  next: DiagnosticsRequest | null = null;
  private readonly start: DiagnosticsRequest;

  constructor(start: DiagnosticsRequest) {
    this.start = start;
  }

  includes(section: number): boolean {
    return this.next === null && section >= this.start.section;
  }

  /** Yields the names of a section that belong on this page, in order, until the page is full. */
  *names(
    section: number,
    list: () => Iterable<string>,
    isVisible: (name: string) => boolean,
  ): Generator<string> {
    if (!this.includes(section)) return;
    const from = section === this.start.section ? this.start.from : '';
    for (const name of [...list()].filter((it) => it >= from).sort()) {
      if (!isVisible(name)) continue;
      if (this.itemCount >= PAGE_ITEMS_MAX) {
        this.next = { section, from: name };
        return;
      }
      this.itemCount++;
      yield name;
    }
  }
}

function transactionFacts(
  transactionalId: string,
  { producerId, status, topics, startTimestampMs, transactionTimeoutMs }: TransactionMetadata,
  wallMs: number,
): TransactionFacts {
  const isOpen = startTimestampMs >= 0 && status !== TransactionStatus.EMPTY;
  const openMs = isOpen ? Math.max(0, wallMs - startTimestampMs) : null;
  const isLimited = openMs !== null && transactionTimeoutMs !== NO_TIMEOUT_MS;
  return {
    transactionalId,
    producerId,
    state: TRANSACTION_STATUS_NAMES[status]!,
    openMs,
    endsInMs: isLimited ? Math.max(0, transactionTimeoutMs - openMs) : null,
    partitions: topics.flatMap(({ topic, partitions }) =>
      partitions.map((partition) => ({ topic, partition })),
    ),
  };
}

/** Returns the share partitions in which a member holds records. */
function deliveryFacts(broker: RequestPorts, nowMs: number): DeliveryFacts[] {
  return [...broker.sharePartitions.values()].flatMap((entry) => {
    const { group: groupId, topic, partition, members } = sharePartitionView(broker, entry, nowMs);
    if (members.length === 0) return [];
    const { lockMs } = broker.sharePartitions.settingsOf(groupId);
    const held = members.map(({ memberId, records, heldMs }) => {
      return { memberId, records, heldMs, endsInMs: Math.max(0, lockMs - heldMs) };
    });
    return [{ groupId, topic, partition, members: held }];
  });
}
