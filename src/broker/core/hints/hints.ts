/** Derives from the client events of one cluster where a test's result may not be what it seems. Its memory is bounded. */
import { unreachable } from '../../../base/assert.ts';
import type { ClusterFacts } from '../why/node-facts.ts';
import { type Abort, AbortedTransactions } from './aborted-transactions.ts';
import type {
  ClientEvent,
  ConsumerEvent,
  LateMemberEvent,
  ReceivedEvent,
  TransactionTimeoutEvent,
} from './client-events.ts';
import { type DeadLetter, DeadLetters } from './dead-letters.ts';
import { FencedProducers } from './fenced-producers.ts';
import { GroupReaders } from './group-readers.ts';
import { ImpliedLookups } from './implied-lookups.ts';
import { LastErrors, type ListedError } from './last-errors.ts';
import { LateMembers } from './late-members.ts';
import { MissingOutput } from './missing-output.ts';
import { MisspelledTopics, type Misspelling } from './misspelled-topics.ts';
import { ReceivedRecords } from './received-records.ts';
import { type ListedRefusal, RegistryRefusals } from './registry-refusals.ts';
import { type Skip, SkippedRecords } from './skipped-records.ts';
import { type StrayWrite, StrayWrites } from './stray-writes.ts';
import {
  type CommittedRecord,
  type UncommittedRecord,
  UncommittedRecords,
} from './uncommitted-records.ts';

/** A service writes a dead letter within this time of the error that has caused it. */
const HANDLING_MS = 2000;

/** `likelyTopicOf` belongs to the error's cluster, because the findings of several clusters can be merged. */
export type LastResponse = ListedError & Pick<HintFindings, 'likelyTopicOf'>;

/** Each list has its oldest entry first. */
export type HintFindings = {
  readonly errors: readonly LastResponse[];
  readonly skips: readonly Skip[];
  readonly lateMembers: readonly LateMemberEvent[];
  readonly misspellings: readonly Misspelling[];
  readonly uncommitted: readonly UncommittedRecord[];
  readonly registryRefusals: readonly ListedRefusal[];
  readonly deadLetters: readonly DeadLetter[];
  readonly strayWrites: readonly StrayWrite[];
  readonly aborts: readonly Abort[];
  readonly timeouts: readonly TransactionTimeoutEvent[];
  /** Set only for a failed wait. */
  readonly withoutOutput: CommittedRecord | null;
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
  private readonly deadLetters: DeadLetters = new DeadLetters(this.received);
  private readonly strays: StrayWrites = new StrayWrites();
  private readonly aborts: AbortedTransactions = new AbortedTransactions(this.errors);
  private readonly fenced: FencedProducers = new FencedProducers();
  private readonly output: MissingOutput = new MissingOutput();
  private readonly lookups: ImpliedLookups = new ImpliedLookups();

  add(event: ClientEvent): void {
    const { errors, received, skips, typos, uncommitted, deadLetters, strays, aborts } = this;
    switch (event.kind) {
      case 'error': {
        const error = this.fenced.explained(event);
        for (const it of [errors, typos, aborts]) it.onError(error);
        if (event.mayCreateTopics && event.topic !== null) strays.onAutoCreated([event.topic]);
        return;
      }
      case 'success':
        for (const it of [errors, aborts]) it.onSuccess(event);
        return;
      case 'transactionEnd':
        for (const it of [aborts, this.fenced]) it.onEnd(event);
        return;
      case 'transactionTimeout':
      case 'producerReplaced':
        this.fenced.onFenced(event);
        return;
      case 'pollOverrun':
        uncommitted.onPollOverrun(event);
        return;
      case 'deadLetter': {
        const refusal = errors.findRefusal(event.clientId, event.topic, event.wallMs - HANDLING_MS);
        deadLetters.onDeadLetter(event, refusal ?? null);
        return;
      }
      case 'inspected':
        deadLetters.forget([event.topic]);
        strays.onRead([event.topic]);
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
        deadLetters.forget(event.topics);
        return;
      case 'autoCreated':
        typos.onAutoCreated(event);
        strays.onAutoCreated(event.topics);
        return;
      case 'written':
        for (const it of [received, skips, uncommitted, strays, this.output]) it.onWritten(event);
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

  /** `facts` has the cluster's current topics, including untouched ones. `awaited` is the topic of a failed wait. */
  findings(facts: ClusterFacts | null, awaited?: string): HintFindings {
    const topics = facts?.nodes.flatMap((it) => it.topics) ?? [];
    const likelyTopicOf = this.typos.likelyTopics(topics);
    return {
      errors: this.errors.list().map((it) => ({ ...it, likelyTopicOf })),
      skips: this.skips.list(),
      lateMembers: this.lateMembers.list(),
      misspellings: this.typos.list(this.received.unreadTopics(topics)),
      uncommitted: this.uncommitted.list(facts),
      registryRefusals: this.registry.list(),
      deadLetters: this.deadLetters.list(),
      strayWrites: this.strays.list(topics, awaited),
      aborts: this.aborts.list(),
      timeouts: this.fenced.listTimeouts(),
      withoutOutput:
        awaited === undefined
          ? null
          : this.output.find(this.uncommitted.listCommitted(facts), topics, awaited),
      deletedTopics: this.errors.listDeletedTopics(),
      likelyTopicOf,
    };
  }

  /** Forgets the causes of earlier failures. */
  clearFindings(): void {
    this.registry.clear();
    this.fenced.clear();
    const { errors, skips, typos, uncommitted, lateMembers, deadLetters, aborts } = this;
    for (const it of [errors, skips, typos, uncommitted, lateMembers, deadLetters, aborts])
      it.clear();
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
    const { received, skips, typos, readers, uncommitted, lateMembers, lookups } = this;
    if (event.kind === 'listedEnd' || event.kind === 'fetched')
      for (const it of lookups.before(event)) this.addConsumerEvent(it);
    switch (event.kind) {
      case 'identified':
        lookups.onIdentified(event);
        return;
      case 'join':
        for (const it of [skips, typos, readers, uncommitted, lookups]) it.onJoin(event);
        this.strays.onRead(event.topics);
        return;
      case 'committed':
        for (const it of [skips, readers, lateMembers, lookups]) it.onCommitted(event);
        return;
      case 'listedEnd':
        skips.onListedEnd(event);
        return;
      case 'fetched':
        for (const it of [skips, readers]) it.onFetched(event);
        this.errors.onUsed(event);
        this.strays.onRead(event.offsets.map(({ topic }) => topic));
        for (const it of event.offsets) received.onStart(it.topic, it.partition, it.offset);
        return;
      case 'received':
        this.onReceived(event);
        return;
      case 'shareStart':
        skips.onShareStart(event);
        this.strays.onRead([event.topic]);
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
