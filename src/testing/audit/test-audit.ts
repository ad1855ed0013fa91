/** Implements `kafka.audit()`. All brokers of a cluster share one audit, because a retry may reach another leader. */

import type { FaultPort } from '../../broker/server/fault-port.ts';
import { nowMs } from '../../platform/real-time.ts';
import { yieldToEventLoop } from '../../platform/timers.ts';
import type { ClientLibrary } from '../../protocol/libraries/known-clients.ts';
import type { TestClock } from '../time/test-clock.ts';
import { Audit } from '../verdict/audit.ts';
import type { AuditOptions, AuditReport } from '../verdict/findings/report-types.ts';
import { Model } from '../verdict/model/model.ts';
import type { OutputObserver } from '../verdict/model/open-write.ts';
import { Timeline, type TimelineStep } from '../verdict/model/timeline.ts';
import type { HiddenWrite, Reader } from '../verdict/model/traffic.ts';
import { findHiddenWrites, findUnknownFates } from '../verdict/rules/output-rules.ts';
import type { AuditAccess } from './audit-access.ts';
import { acceptedOf } from './audit-options.ts';
import { AuditedPort } from './audited-port.ts';

/** A socket's end, its shutdown, its close event and the broker's tick each take a turn of the event loop. */
const QUIET_TURNS = 8;
/** Clients that are still running may never be quiet. The wait ends after both limits, so that a slow machine gets its turns. */
const CATCH_UP = { turns: 500, ms: 2000 };
const STILL_BUSY = 'clients were still sending requests, so their last ones were not checked';

export class TestAudit {
  private current: Audit = new Audit();

  /** Returns a port that passes everything on to `port`, and shows it to the audit. */
  watching(port: FaultPort): FaultPort {
    return new AuditedPort(port, () => this.current);
  }

  onRewind(): void {
    this.current.onRewind();
  }

  clear(): void {
    const {
      model: { libraries, outputs, timeline },
      expectsFlushes,
    } = this.current;
    this.current = Object.assign(new Audit(new Model({ libraries, outputs, timeline })), {
      expectsFlushes,
    });
  }

  /** Also starts a timeline, which a broker without an observer does not keep. */
  observeOutputs(observer: OutputObserver | null): void {
    this.current.model.outputs.observer = observer;
    this.current.model.timeline = observer && new Timeline();
  }

  timeline(): TimelineStep[] {
    return this.current.model.timeline?.list() ?? [];
  }

  setReachable(nodeId: number, isReachable: boolean): void {
    if (isReachable) this.current.unreachableIds.delete(nodeId);
    else this.current.unreachableIds.add(nodeId);
  }

  libraryOf(clientId: string): ClientLibrary | null {
    return this.current.model.libraries.of(clientId);
  }

  /** Returns how many records of a topic a group has committed, and whether those are all. */
  progressOf(
    groupId: string,
    topic: string,
  ): Pick<Reader, 'committedCount' | 'isCaughtUp' | 'lastUncommitted'> {
    const own = [...this.current.model.commits.progresses()].filter(
      (it) => it.groupId === groupId && it.history.name.topic === topic,
    );
    const filled = own.filter((it) => it.history.logEndOffset > 0);
    const [first] = filled;
    const isOneBehind = filled.every((it) => it.committed === it.history.logEndOffset - 1);
    return {
      ...(first &&
        isOneBehind && {
          lastUncommitted: { partition: first.history.name.partition, offset: first.committed },
        }),
      committedCount: own.reduce((sum, it) => sum + it.committedCount, 0),
      isCaughtUp: filled.every((it) => it.hasCommitted(it.history.logEndOffset)),
    };
  }

  /** Returns whether a group has received the record at an offset, and whether it has committed the next one. */
  progressAt(
    groupId: string,
    { topic, partition, offset }: { topic: string; partition: number; offset: number },
  ): { isReceived: boolean; isPassed: boolean } {
    const progress = [...this.current.model.commits.progresses()].find(
      ({ groupId: id, history: { name } }) =>
        id === groupId && name.topic === topic && name.partition === partition,
    );
    return {
      isReceived: progress?.hasReceived(offset) ?? false,
      isPassed: (progress?.committed ?? -1) > offset + 1,
    };
  }

  /** Returns whether the input of a failed write to a topic has been delivered again. */
  hasRedeliveredInputOf(topic: string): boolean {
    return this.current.model.outputs
      .openWrites()
      .some((it) => it.name.topic === topic && it.isRedelivered);
  }

  addGap(sentence: string): void {
    this.current.model.log.gaps.add(sentence);
  }

  /** Returns whether a client's write to a topic may be the output of records that a running group has received. */
  hasInput(clientId: string, topic: string): boolean {
    return this.current.model.outputs.hasInput(clientId, topic);
  }

  /** Returns the topics with a failed write that may or may not have been given up. */
  unknownFates(): string[] {
    return findUnknownFates(this.current.model);
  }

  hiddenWrites(): HiddenWrite[] {
    return findHiddenWrites(this.current.model);
  }

  /** Notes that a group gets no records, although the audit credits it with those of its client id. */
  excludeFromInputs(groupId: string): void {
    this.current.model.outputs.pausedGroups.add(groupId);
  }

  isPresent(groupId: string, memberId: string): boolean {
    return this.current.model.commits.members.find(groupId, memberId)?.isPresent === true;
  }

  isDisconnected(groupId: string, memberId: string): boolean {
    return this.current.model.commits.members.find(groupId, memberId)?.connection.isOpen === false;
  }

  disconnectedTransactionalIds(): string[] {
    return this.current.model.transactions.disconnectedIds();
  }

  expectFlushes(isExpected: boolean): void {
    this.current.expectsFlushes = isExpected;
  }

  /**
   * Resolves when the brokers have handled what their sockets have already received. A busy broker otherwise reports
   * before it has seen the last requests of a process that has just exited. Returns the gaps that this wait has left.
   */
  async catchUp(): Promise<string[]> {
    const endMs = nowMs() + CATCH_UP.ms;
    for (let turn = 0, quietTurns = 0; quietTurns < QUIET_TURNS; turn++) {
      const { eventCount } = this.current;
      await yieldToEventLoop();
      quietTurns = this.current.eventCount === eventCount ? quietTurns + 1 : 0;
      if (quietTurns === 0 && turn >= CATCH_UP.turns && nowMs() > endMs) return [STILL_BUSY];
    }
    return [];
  }

  report(wallMs: number, options: AuditOptions = {}): AuditReport {
    return this.current.report(wallMs, acceptedOf(options));
  }

  /** Returns the methods for a test. They still work when the brokers have stopped. */
  access(clock: TestClock): AuditAccess {
    return {
      audit: (options) => this.report(clock.nowMs(), options),
      clearAudit: () => this.clear(),
    };
  }
}
