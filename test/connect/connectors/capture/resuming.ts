/** What both change capture sources must do when they start from a stored offset. */
import { expect, it } from 'vitest';
import { RetriableError } from '../../../../src/connect/data/errors.ts';
import type { Flat, SourceRecord } from '../../../../src/connect/data/record.ts';
import { jsonText, type RunningSource } from '../databases/tasks.ts';

export type Config = Record<string, string>;
/** A database with the tables of `TABLES`. */
export type Shop = {
  sql(text: string): Promise<unknown>;
  start(offset: Flat | null, config?: Config): Promise<RunningSource>;
  /** Makes the server discard the log that it has written so far. */
  discardLog(): Promise<unknown>;
  /** Makes the server close the connection on which the connector reads the log. */
  disconnect(): Promise<unknown>;
};

export const TABLES =
  'create table t (id int primary key, n int); insert into t values (1, 0), (2, 0)';
export const SNAPSHOT: readonly string[] = ['r 1,0', 'r 2,0'];
export const WITHOUT_RETRIES = { 'errors.max.retries': '0' };

export function textOf({ value }: SourceRecord): string {
  if (value.value === null) return 'tombstone';
  const { op, before, after, status, event_count: count } = JSON.parse(jsonText(value)!).payload;
  if (op === undefined) return status === 'END' ? `END ${count}` : (status ?? 'heartbeat');
  return `${op} ${after === null ? before.id : Object.values(after)}`;
}

/** Asserts the next records one by one, so that a skipped record fails at once. Returns their offsets. */
export async function expectNext(
  source: RunningSource,
  expected: readonly string[],
): Promise<Flat[]> {
  const offsets: Flat[] = [];
  for (const text of expected) {
    const [record] = await source.take(1);
    expect(textOf(record!), `record ${offsets.length} of ${expected.join('; ')}`).toBe(text);
    offsets.push(record!.position.offset!);
  }
  return offsets;
}

export async function expectRun(
  starting: Promise<RunningSource>,
  expected: readonly string[],
): Promise<Flat[]> {
  const source = await starting;
  return expectNext(source, expected).finally(source.stop);
}

/** Captures the snapshot and the insert of row 3, and returns the last offset. */
export async function streamedOffset(shop: Shop): Promise<Flat> {
  const source = await shop.start(null);
  await expectNext(source, SNAPSHOT);
  await shop.sql('insert into t values (3, 0)');
  return (await expectNext(source, ['c 3,0']).finally(source.stop))[0]!;
}

export function testResuming(shop: Shop): void {
  it('a restart within or after a transaction continues with the next record', async () => {
    const config = { 'provide.transaction.metadata': 'true' };
    const [, start] = await expectRun(shop.start(null, config), SNAPSHOT);
    await shop.sql(
      'begin; insert into t values (3, 0), (4, 0); delete from t where id = 1; commit',
    );
    await shop.sql('alter table t add m int');
    await shop.sql('update t set m = 7 where id = 2');
    const all = [
      'BEGIN',
      'c 3,0',
      'c 4,0',
      'd 1',
      'tombstone',
      'END 3',
      'BEGIN',
      'u 2,0,7',
      'END 1',
    ];
    const offsets = await expectRun(shop.start(start!, config), all);
    // A delete event has the previous offset, so that its tombstone cannot be lost.
    expect(offsets[3]).toEqual(offsets[2]);
    for (const last of [0, 1, 2, 4, 5, 7])
      await expectRun(shop.start(offsets[last]!, config), all.slice(last + 1));
  });

  it('an interrupted snapshot is repeated, and a row that it had emitted is deleted', async () => {
    const [interrupted] = await expectRun(shop.start(null), SNAPSHOT);
    await shop.sql('delete from t where id = 1');
    await expectRun(shop.start(interrupted!), ['r 2,0', 'd 1', 'tombstone']);
  });

  it('a gap in the log fails the task, unless it may take a new snapshot', async () => {
    const offset = await streamedOffset(shop);
    await shop.sql('delete from t where id = 1');
    await shop.discardLog();
    await expect(shop.start(offset)).rejects.toThrow('snapshot.mode=when_needed');
    // The second task finds what the first one has left without storing an offset.
    for (let task = 0; task < 2; task++)
      await expectRun(shop.start(offset, { 'snapshot.mode': 'when_needed' }), ['r 2,0', 'r 3,0']);
  });

  testStartup(shop);
}

function testStartup(shop: Shop): void {
  it('snapshot.mode=always takes a snapshot at each start, but not after a lost connection', async () => {
    const [, offset] = await expectRun(shop.start(null), SNAPSHOT);
    const retries = { 'errors.max.retries': '1', 'retriable.restart.connector.wait.ms': '1' };
    const source = await shop.start(offset!, { 'snapshot.mode': 'always', ...retries });
    await expectNext(source, SNAPSHOT);
    for (const id of [3, 4, 5]) {
      await shop.sql(`insert into t values (${id}, 0)`);
      await expectNext(source, [`c ${id},0`]);
      await shop.disconnect();
      await expect(async () => {
        while ((await source.task.poll()).length === 0);
      }).rejects.toThrow(RetriableError);
    }
    await source.stop();
  });

  it('snapshot.mode=initial_only repeats an interrupted snapshot, but not a complete one', async () => {
    const config = { 'snapshot.mode': 'initial_only' };
    const [interrupted, complete] = await expectRun(shop.start(null, config), SNAPSHOT);
    await expectRun(shop.start(interrupted!, config), SNAPSHOT);
    const source = await shop.start(complete!, config);
    expect(await source.task.poll().finally(source.stop)).toEqual([]);
  });

  it('an invalid offset fails the task before it connects', async () => {
    await expect(shop.start({ position: 1 })).rejects.toThrow('The offset must contain');
  });
}
