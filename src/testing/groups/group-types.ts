/** The public types of `kafka.group`. */
import type { WaitOptions } from '../wait.ts';

/** A member of a group. */
export type GroupMember = {
  /** The member id by which the group coordinator knows the consumer. */
  readonly memberId: string;
  /** The consumer's `client.id`. */
  readonly clientId: string;
  /** The assigned partitions, by topic name. */
  readonly assignment: { readonly [topic: string]: readonly number[] };
};

/** The committed offset of a group in one partition. */
export type GroupOffset = {
  readonly topic: string;
  readonly partition: number;
  /** The committed offset, which is the next one to read. For a share group, this is the start offset. */
  readonly offset: number;
  /** The end offset of the partition for a `read_committed` consumer: the last stable offset. */
  readonly end: number;
};

/** The options of `TestGroup.ready`. */
export type ReadyOptions = WaitOptions & {
  /** The exact number of members to wait for. Default: at least one. */
  readonly members?: number;
  /**
   * Whether to wait until the group has a position in every assigned partition. By default `ready` does, but gives up on
   * a member that does not poll: one that has not asked for its offsets within half the timeout (2 to 10 s) of its
   * assignment. With true it waits for such a member too, and with false for none.
   */
  readonly positions?: boolean;
};

/** The options of `TestGroup.reset`. */
export type ResetOptions = WaitOptions & {
  /** Where to move the offsets. A `Date` selects the first record at or after that time. Default: `'earliest'`. */
  readonly to?: 'earliest' | 'latest' | Date;
  /** The topics to reset. Default: those in which the group has committed offsets. */
  readonly topics?: readonly string[];
};

/** Helpers for one classic, consumer, share or streams group, as returned by `kafka.group(id)`. */
export type TestGroup = {
  /**
   * Waits until the group is stable, has the expected number of members, and has a position in every assigned
   * partition. A record that is produced afterwards reaches the group, even with `auto.offset.reset=latest`. Returns
   * the members with their assignments.
   *
   * @throws {WaitError} On timeout, with the group's state and the reason why it is not ready.
   * @example
   * ```ts
   * await kafka.group('billing').ready({ members: 2 });
   * ```
   */
  ready(options?: ReadyOptions): Promise<readonly GroupMember[]>;
  /**
   * Waits until the group has committed all records in each of its partitions. Call `ready()` first: for an empty
   * group, only partitions with a committed offset are checked.
   *
   * Java clients and librdkafka auto-commit every 5 s by default, which is longer than the default timeout.
   *
   * @throws {WaitError} On timeout, with the lagging partitions and the reason why the group is behind.
   */
  caughtUp(options?: WaitOptions): Promise<void>;
  /** Returns the group's committed offsets. Partitions without a committed offset are omitted. */
  offsets(options?: WaitOptions): Promise<readonly GroupOffset[]>;
  /**
   * Waits until all members have left, and then resets the group's offsets.
   *
   * @throws {WaitError} If the group still has members at the timeout.
   * @throws {Error} If `topics` is not set and the group has no committed offsets.
   * @example
   * ```ts
   * await kafka.group('billing').reset({ to: 'earliest', topics: ['orders'] });
   * ```
   */
  reset(options?: ResetOptions): Promise<void>;
};
