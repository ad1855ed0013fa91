/**
 * The whole state of a broker or cluster at one moment: topics, records, groups, transactions, configs and users. Pass
 * it to `restore`, or to the `from` option. Its data does not age: time spent in a snapshot does not count towards
 * retention.
 */
export type Snapshot = {
  /**
   * Writes the snapshot to a directory, as the data directory of a cleanly stopped broker, or one per broker for a
   * cluster. The `from` option, `odradek start` and Apache Kafka can start from it.
   *
   * @throws {Error} If the directory exists and is not empty.
   * @example
   * ```ts
   * await (await kafka.snapshot()).save('test/fixtures/orders');
   * const copy = await startTestBroker({ from: 'test/fixtures/orders' });
   * ```
   */
  save(directory: string): Promise<void>;
};
