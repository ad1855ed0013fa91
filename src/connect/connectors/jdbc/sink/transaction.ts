/** Applies changes in one transaction, and finds the ones that the database refuses. */
import { DataError } from '../../../data/errors.ts';
import type { Database } from '../databases/database.ts';
import type { Change } from './changes.ts';
import type { Batch } from './statements.ts';

export type Refusal = readonly [Change, DataError];

export type Writer = {
  /** Groups changes into batches without reordering them. */
  batches(changes: readonly Change[]): readonly Batch[];
  apply(changes: readonly Change[]): Promise<void>;
};

export class Transaction {
  private readonly database: Database;
  private readonly writer: Writer;

  constructor(database: Database, writer: Writer) {
    this.database = database;
    this.writer = writer;
  }

  /** Begins the transaction and applies the changes that its commit will accept, in their order. Returns the others. */
  async beginWithAccepted(changes: readonly Change[]): Promise<Refusal[]> {
    await this.run('BEGIN');
    const checkDeferred = await this.database.deferredCheck();
    await this.run('SAVEPOINT start');
    const refusals = await this.applyEach(changes);
    if ((await this.attempt(checkDeferred, false)) === null) return refusals;

    await this.run('ROLLBACK TO SAVEPOINT start');
    const rest = without(changes, refusals);
    const deferred = await this.findDeferredRefusals(rest, checkDeferred);
    return [...refusals, ...deferred, ...(await this.applyEach(without(rest, deferred)))];
  }

  async run(sql: string): Promise<void> {
    await this.database.execute({ sql, values: [] });
  }

  private async applyEach(changes: readonly Change[]): Promise<Refusal[]> {
    const refusals: Refusal[] = [];
    for (const batch of this.writer.batches(changes))
      refusals.push(
        ...(await bisect(batch, (it) => this.attempt(() => this.writer.apply(it), true))),
      );
    return refusals;
  }

  /**
   * A deferred constraint judges the changes together: a child row may precede its parent. So this grows a set of changes
   * that passes the check, and tries the refused ones again for as long as the set grows.
   */
  private async findDeferredRefusals(
    changes: readonly Change[],
    checkDeferred: () => Promise<void>,
  ): Promise<Refusal[]> {
    let accepted = new Set<Change>();
    const admit = async (more: readonly Change[]): Promise<DataError | null> => {
      const candidates = new Set([...accepted, ...more]);
      const failure = await this.attempt(async () => {
        await this.writer.apply(changes.filter((it) => candidates.has(it)));
        await checkDeferred();
      }, false);
      if (failure === null) accepted = candidates;
      return failure;
    };
    for (let left = changes; ; ) {
      const refusals = await bisect(left, admit);
      if (refusals.length === 0 || refusals.length === left.length) return refusals;
      left = refusals.map(([change]) => change);
    }
  }

  /** Runs `work` in a savepoint, and returns its `DataError` or null. Its effects remain only if it succeeds and `keeps`. */
  private async attempt(work: () => Promise<void>, keeps: boolean): Promise<DataError | null> {
    await this.run('SAVEPOINT attempt');
    const failure = await work().then(
      () => null,
      (error) => (error instanceof DataError ? error : Promise.reject(error)),
    );
    if (failure !== null || !keeps) await this.run('ROLLBACK TO SAVEPOINT attempt');
    await this.run('RELEASE SAVEPOINT attempt');
    return failure;
  }
}

/** Halving a failed list finds a few bad changes among many with few attempts. */
async function bisect(
  changes: readonly Change[],
  attempt: (part: readonly Change[]) => Promise<DataError | null>,
): Promise<Refusal[]> {
  const failure = changes.length === 0 ? null : await attempt(changes);
  if (failure === null) return [];
  if (changes.length === 1) return [[changes[0]!, failure]];
  const middle = changes.length >> 1;
  const first = await bisect(changes.slice(0, middle), attempt);
  return [...first, ...(await bisect(changes.slice(middle), attempt))];
}

function without(changes: readonly Change[], refusals: readonly Refusal[]): Change[] {
  const refused = new Set(refusals.map(([change]) => change));
  return changes.filter((it) => !refused.has(it));
}
