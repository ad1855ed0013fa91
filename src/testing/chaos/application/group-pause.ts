/**
 * Selects the requests that keep all records from a group. A Fetch request names no group, and two groups often share a
 * topic and a client id, so the pause holds the OffsetFetch request with which a member begins.
 */
import { findMemberships } from '../../faults/events/event-targets.ts';
import type { TestFaults } from '../../faults/faults.ts';
import type { SeenRequest } from '../../faults/seen-request.ts';
import { Aim } from '../../verdict/faults/aim.ts';
import type { Target } from '../../verdict/faults/fault.ts';
import { lookedUpGroups } from '../offset-lookup.ts';

export class GroupPause {
  readonly groupIds: Set<string> = new Set();
  private readonly faults: TestFaults;
  private readonly aim: Aim;

  constructor(faults: TestFaults, readers: readonly Target[]) {
    this.faults = faults;
    this.aim = new Aim(readers, {});
  }

  /** Returns whether a request must be held. The audit then takes no record of its group for the cause of a write. */
  holds(seen: SeenRequest): boolean {
    const paused = lookedUpGroups(seen).filter((it) => this.groupIds.has(it) || this.isTarget(it));
    for (const groupId of paused) {
      this.groupIds.add(groupId);
      this.faults.audit.excludeFromInputs(groupId);
    }
    return paused.length > 0;
  }

  private isTarget(group: string): boolean {
    const members = findMemberships(this.faults.events.brokers, { group }, { seen: null }).flatMap(
      (it) => it.group.members,
    );
    const topics = members.flatMap(({ assignment }) => assignment.map(({ topic }) => topic));
    // A plan recognizes random names by their order, so it must see every stream.
    return topics.map((it) => this.aim.planOf(`${it} ${group}`)).some((it) => it !== null);
  }
}
