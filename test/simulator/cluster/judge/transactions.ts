/** A `read_committed` consumer receives all records of a committed transaction, and none of any other. */
import type { Finding } from './findings.ts';
import { type JudgeContext, Violation } from './violation.ts';

export type Transaction = {
  readonly name: string;
  readonly producerId: number;
  /** `committing` means that the producer has asked for a commit, and was not told that it succeeded. */
  state: 'open' | 'committing' | 'committed' | 'aborted';
  /** What consumers got of its records. */
  seenAs: 'visible' | 'hidden' | null;
  /** Set if every replica has lost a batch of its producer from the end of a log. */
  hasLoss: boolean;
  /** The partitions in which a broker has aborted a transaction of its producer in doubt since then. */
  readonly reportedIn: Set<string>;
  /** Set if the coordinator's state may be lost, or a marker in an offset gap. Its outcome is then open. */
  isExempt: boolean;
};

/** A producer commits offsets for one group, so the topic's name stands for that group's partition. */
export const OFFSETS = '__consumer_offsets';

export function isCommitted(
  { state, seenAs, reportedIn, isExempt }: Transaction,
  partition: string,
): boolean {
  return !isExempt && !reportedIn.has(partition) && (state === 'committed' || seenAs === 'visible');
}

export class Transactions {
  /** Rises at a restore, and when transactions become exempt. The producers then use new transactional ids. */
  generation = 0;
  private readonly context: JudgeContext;
  private readonly all: Transaction[] = [];

  constructor(context: JudgeContext) {
    this.context = context;
  }

  begin(name: string, producerId: number): Transaction {
    const transaction: Transaction = {
      name,
      producerId,
      state: 'open',
      seenAs: null,
      hasLoss: false,
      reportedIn: new Set(),
      isExempt: false,
    };
    this.all.push(transaction);
    return transaction;
  }

  onState(transaction: Transaction, state: Transaction['state']): void {
    this.context.note(transaction.name, state);
    transaction.state = state;
    check(transaction);
  }

  onSeen(
    transaction: Transaction,
    seenAs: 'visible' | 'hidden',
    what: string,
    partition: string,
  ): void {
    if (transaction.isExempt || transaction.seenAs === seenAs) return;
    if (transaction.reportedIn.has(partition) && seenAs === 'hidden') return;
    this.context.note(transaction.name, `${what} is ${seenAs}`);
    if (transaction.seenAs !== null)
      throw new Violation(transaction.name, `${what} is ${seenAs}, unlike what was read before`);
    transaction.seenAs = seenAs;
    check(transaction);
  }

  onEndLost(producerIds: readonly number[]): void {
    for (const it of this.all) if (producerIds.includes(it.producerId)) it.hasLoss = true;
  }

  /** A broker may abort a committed transaction only after a loss, and must say so. */
  onRaised({ cause, sentence, records }: Finding): void {
    for (const id of records?.abortedProducerIds ?? []) {
      // "A leader whose log ends before the remote tier does [...] aborts the transactions whose markers it has lost."
      if (!this.onAborting(id, records!.partition) && cause === 'transactionInDoubt')
        throw new Violation(`producer ${id}`, `has lost nothing, but: ${sentence}`);
    }
  }

  /**
   * Returns whether a loss explains the abort. A leader logs it before its finding, which a crash can prevent. A deposed
   * leader may log it without a loss, because its marker is never committed.
   */
  onAborting(producerId: number, partition: string): boolean {
    const affected = this.all.filter(
      (it) => it.producerId === producerId && (it.hasLoss || it.isExempt),
    );
    for (const it of affected)
      it.reportedIn.add(partition.startsWith(OFFSETS) ? OFFSETS : partition);
    return affected.length > 0;
  }

  /** In these cases, "the producer's next marker decides". Default: all producers. */
  exempt(producerIds?: readonly number[]): void {
    this.generation++;
    for (const it of this.all) it.isExempt ||= producerIds?.includes(it.producerId) ?? true;
  }
}

function check({ name, state, seenAs, isExempt }: Transaction): void {
  const isWrong =
    seenAs === 'visible'
      ? state === 'open' || state === 'aborted'
      : seenAs === 'hidden' && state === 'committed';
  if (isWrong && !isExempt) throw new Violation(name, `is ${state}, but its records are ${seenAs}`);
}
