/** The input and output of a server-side assignor (Kafka's PartitionAssignor). */
import type { Uuid } from '../../../../base/uuid.ts';
import type { Assignment } from '../modern/assignment.ts';

export type AssignorMember = {
  /** The `group.instance.id` of a static member; null or absent for a dynamic member. */
  readonly instanceId?: string | null;
  /** The ids of the existing topics that the member subscribes to. */
  readonly topicIds: ReadonlySet<Uuid>;
  /** The member's current target assignment, which a sticky assignor preserves as far as balance allows. */
  readonly target: Assignment;
};

export type AssignorInput = {
  readonly memberById: ReadonlyMap<string, AssignorMember>;
  /** True if all members subscribe to the same names, or all to the same regular expression. */
  readonly isHomogeneous: boolean;
  readonly partitionCountByTopic: ReadonlyMap<Uuid, number>;
};

/**
 * The new target assignment of every input member, with partitions in ascending order. An unchanged member gets the
 * same `target` object that it had in the input, so callers can compare by identity.
 */
export type AssignorOutput = ReadonlyMap<string, Assignment>;

export type Assignor = {
  readonly name: string;
  readonly assign: (input: AssignorInput) => AssignorOutput;
};
