/** Derives from the client events of one cluster where a test's result may not be what it seems. Its memory is bounded. */
import { unreachable } from '../../../base/assert.ts';
import type { RegistryRefusal } from '../../../protocol/libraries/registry-events.ts';
import type { ClusterFacts } from '../why/node-facts.ts';
import type {
  ClientEvent,
  ConsumerEvent,
  LateMemberEvent,
  ReceivedEvent,
} from './client-events.ts';
import { GroupReaders } from './group-readers.ts';
import { LastErrors, type ListedError } from './last-errors.ts';
import { LateMembers } from './late-members.ts';
import { MisspelledTopics, type Misspelling } from './misspelled-topics.ts';
import { ReceivedRecords } from './received-records.ts';
import { RegistryRefusals } from './registry-refusals.ts';
import { type Skip, SkippedRecords } from './skipped-records.ts';
import { type UncommittedRecord, UncommittedRecords } from './uncommitted-records.ts';

/** `likelyTopicOf` belongs to the error's cluster, because the findings of several clusters can be merged. */
export type LastResponse = ListedError & Pick<HintFindings, 'likelyTopicOf'>;

/** Each list has its oldest entry first. */
export type HintFindings = {
  readonly errors: readonly LastResponse[];
  readonly skips: readonly Skip[];
  readonly lateMembers: readonly LateMemberEvent[];
  readonly misspellings: readonly Misspelling[];
  readonly uncommitted: readonly UncommittedRecord[];
  readonly registryRefusals: readonly RegistryRefusal[];
  readonly deletedTopics: ReadonlySet<string>;
  likelyTopicOf(missingTopic: string): string | null;
};

export class Hints {
  private readonly registry: RegistryRefusals = new RegistryRefusals();
  private readonly errors: LastErrors = new LastErrors();
  private readonly received: ReceivedRecords = new ReceivedRecords();
  private readonly skips: SkippedRecords = new SkippedRecords(this.received);
  private readonly typos: MisspelledTopics = new MisspelledTopics();
  private readonly readers: GroupReaders = new GroupReaders();
  private readonly uncommitted: UncommittedRecords = new UncommittedRecords(this.readers);
  private readonly lateMembers: LateMembers = new LateMembers();

  add(event: ClientEvent): void {
    const { errors, received, skips, typos, uncommitted } = this;
    switch (event.kind) {
      case 'error':
        errors.onError(event);
        typos.onError(event);
        return;
      case 'success':
        errors.onSuccess(event);
        return;
      case 'closed':
        errors.onClosed(event.connection, event.afterMs);
        return;
      case 'registryRefusal':
      case 'registryContinued':
        this.registry.add(event);
        return;
      case 'createTopics':
        typos.onIntended(event.topics);
        return;
      case 'deleteTopics':
        for (const it of [errors, received, skips, uncommitted]) it.onDeleteTopics(event.topics);
        return;
      case 'autoCreated':
        typos.onAutoCreated(event);
        return;
      case 'written':
        for (const it of [received, skips, uncommitted]) it.onWritten(event);
        errors.onUsed(event);
        typos.onIntended(event.offsets.map(({ topic }) => topic));
        return;
      case 'writerClosed':
        uncommitted.onWriterClosed(event);
        return;
      default:
        this.addConsumerEvent(event);
    }
  }

  /** `facts` has the cluster's topics as they are now, including those that no client has touched. */
  findings(facts: ClusterFacts | null): HintFindings {
    const topics = facts?.nodes.flatMap((it) => it.topics) ?? [];
    const likelyTopicOf = this.typos.likelyTopics(topics);
    return {
      errors: this.errors.list().map((it) => ({ ...it, likelyTopicOf })),
      skips: this.skips.list(),
      lateMembers: this.lateMembers.list(),
      misspellings: this.typos.list(this.received.unreadTopics(topics)),
      uncommitted: this.uncommitted.list(facts),
      registryRefusals: this.registry.list(),
      deletedTopics: this.errors.listDeletedTopics(),
      likelyTopicOf,
    };
  }

  /** Forgets the causes of earlier failures. */
  clearFindings(): void {
    this.registry.clear();
    const { errors, skips, typos, uncommitted, lateMembers } = this;
    for (const it of [errors, skips, typos, uncommitted, lateMembers]) it.clear();
  }

  private onReceived(event: ReceivedEvent): void {
    const ranges = this.readers.deliveriesOf(event);
    for (const it of [this.received, this.skips]) it.onReceived({ ...event, ranges });
    for (const delivery of ranges) {
      this.uncommitted.onDelivery(delivery, event.isOngoing);
      if (event.isOngoing) this.lateMembers.onFirstDelivery(delivery);
    }
  }

  private addConsumerEvent(event: ConsumerEvent): void {
    const { received, skips, typos, readers, uncommitted, lateMembers } = this;
    switch (event.kind) {
      case 'join':
        for (const it of [skips, typos, readers, uncommitted]) it.onJoin(event);
        return;
      case 'committed':
        for (const it of [skips, readers, lateMembers]) it.onCommitted(event);
        return;
      case 'listedEnd':
        skips.onListedEnd(event);
        return;
      case 'fetched':
        for (const it of [skips, readers]) it.onFetched(event);
        this.errors.onUsed(event);
        for (const it of event.offsets) received.onStart(it.topic, it.partition, it.offset);
        return;
      case 'received':
        this.onReceived(event);
        return;
      case 'shareStart':
        skips.onShareStart(event);
        // The broker does not report how far a share group has read.
        received.onStart(event.topic, event.partition, Infinity);
        return;
      case 'shareReceived':
        skips.onGroupReceived(event.group);
        return;
      case 'groupActive':
        readers.onGroupActive(event.group);
        return;
      case 'groupLeft':
        readers.onGroupLeft(event);
        return;
      case 'lateMember':
        lateMembers.onLateMember(event);
        return;
      default:
        unreachable(event);
    }
  }
}
