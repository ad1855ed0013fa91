/** The public types of virtual time. */

/** A number of milliseconds, or a string such as `90s`, `1h30m` or `8d`. */
export type Duration = number | string;

/** The options of `TestTime.advance`. */
export type AdvanceOptions = {
  /**
   * Treats group members as if they had sent no heartbeat during the skipped time. Members with a shorter session
   * timeout are removed, and rejoin if they are still running. Default: false, so all members keep their sessions.
   */
  readonly expireSessions?: boolean;
};

/**
 * The broker's virtual clock, `kafka.time`. When `advance` or `set` resolves, all work that has become due is done:
 * retention, compaction, transaction timeouts and offset expiration. They reject with a `WaitError` if a fault blocks that
 * work. Clients keep their own clocks, and time that was skipped before a record was written does not age it.
 */
export type TestTime = {
  /** Returns the broker's current time. */
  now(): Date;
  /**
   * Moves the clock forward.
   *
   * @throws {TypeError} If `by` is not a valid, non-negative duration.
   * @example
   * ```ts
   * await kafka.time.advance('8d'); // records past the default retention of 7 days are deleted
   * ```
   */
  advance(by: Duration, options?: AdvanceOptions): Promise<void>;
  /**
   * Sets the clock, which then keeps running unless it is frozen.
   *
   * @param to A `Date`, ms since the epoch, a date (midnight UTC), or a time with a zone, such as
   * `2030-01-01T12:00:00Z`.
   * @throws {TypeError} If `to` is not a valid time.
   */
  set(to: Date | number | string): Promise<void>;
  /** Stops the clock until `resume` is called. Meanwhile only `advance` and `set` move it. */
  freeze(): void;
  /** Lets a frozen clock run again from its current time. */
  resume(): void;
};
