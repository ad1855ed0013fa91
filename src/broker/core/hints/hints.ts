/** Derives from the client events of one cluster where a test's result may not be what it seems. Its memory is bounded. */
import { unreachable } from '../../../base/assert.ts';
import { RecentItems } from '../../../base/collections/recent-items.ts';
import {
  type ClientEvent,
  ENTRIES_MAX,
  type ErrorEvent,
  type LateMemberEvent,
} from './client-events.ts';
import { LastErrors } from './last-errors.ts';
import { type LenientCall, LenientCalls } from './lenient-calls.ts';
import { type Skip, SkippedRecords } from './skipped-records.ts';

/** Each list has its oldest entry first. */
export type HintFindings = {
  readonly lenientCalls: readonly LenientCall[];
  readonly errors: readonly ErrorEvent[];
  readonly skips: readonly Skip[];
  readonly lateMembers: readonly LateMemberEvent[];
};

export class Hints {
  private calls: LenientCalls = new LenientCalls();
  private errors: LastErrors = new LastErrors();
  private skips: SkippedRecords = new SkippedRecords();
  private readonly lateMembers: RecentItems<LateMemberEvent> = new RecentItems(ENTRIES_MAX);

  add(event: ClientEvent): void {
    const { calls, errors, skips } = this;
    switch (event.kind) {
      case 'error':
        errors.onError(event);
        return;
      case 'success':
        errors.onSuccess(event);
        return;
      case 'closed':
        errors.onClosed(event.connection);
        return;
      case 'createTopics':
        calls.onManaged(event.topics);
        return;
      case 'deleteTopics':
        calls.onManaged(event.topics);
        errors.onDeleteTopics(event.topics);
        skips.onDeleteTopics(event.topics);
        return;
      case 'autoCreated':
        calls.onAutoCreated(event);
        return;
      case 'coordinatorCreated':
        calls.onCoordinatorCreated(event);
        return;
      case 'join':
        calls.onJoin(event);
        skips.onJoin(event);
        return;
      case 'written':
        calls.onWritten(event);
        skips.onWritten(event);
        return;
      case 'committed':
        calls.onCommitted(event);
        skips.onCommitted(event);
        return;
      case 'listedEnd':
        skips.onListedEnd(event);
        return;
      case 'fetched':
        skips.onFetched(event);
        return;
      case 'shareStart':
        skips.onShareStart(event);
        return;
      case 'lateMember':
        this.lateMembers.put(event.group, event);
        return;
      default:
        unreachable(event);
    }
  }

  findings(): HintFindings {
    return {
      lenientCalls: this.calls.list(),
      errors: this.errors.list(),
      skips: this.skips.list(),
      lateMembers: [...this.lateMembers.values()],
    };
  }

  /** Forgets the causes of earlier failures. */
  clearFindings(): void {
    this.errors = new LastErrors();
    this.skips.clear();
    this.lateMembers.clear();
  }

  /** Forgets everything, because the cluster's data has been replaced. */
  reset(): void {
    this.clearFindings();
    this.calls = new LenientCalls();
    this.skips = new SkippedRecords();
  }
}
