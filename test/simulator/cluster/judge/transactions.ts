/** A `read_committed` consumer receives all records of a committed transaction, and none of any other. */
import { type JudgeContext, Violation } from './violation.ts';

export type Transaction = {
  readonly name: string;
  readonly producerId: number;
  /** `committing` means that the producer has asked for a commit, and was not told that it succeeded. */
  state: 'open' | 'committing' | 'committed' | 'aborted';
  /** What consumers got of its records. */
  seenAs: 'visible' | 'hidden' | null;
  /** Set if every replica may have lost a marker, a record or the coordinator's state. Its outcome is then open. */
  isExempt: boolean;
};

export function isCommitted({ state, seenAs, isExempt }: Transaction): boolean {
  return !isExempt && (state === 'committed' || seenAs === 'visible');
}

export class Transactions {
  /** Rises when earlier transactions become exempt. The producers then continue under new transactional ids. */
  generation = 0;
  private readonly context: JudgeContext;
  private readonly all: Transaction[] = [];

  constructor(context: JudgeContext) {
    this.context = context;
  }

  mayHang(producerId: number): boolean {
    return this.all.findLast((it) => it.producerId === producerId)?.isExempt === true;
  }

  begin(name: string, producerId: number): Transaction {
    const transaction: Transaction = {
      name,
      producerId,
      state: 'open',
      seenAs: null,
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

  onSeen(transaction: Transaction, seenAs: 'visible' | 'hidden', what: string): void {
    if (transaction.isExempt || transaction.seenAs === seenAs) return;
    this.context.note(transaction.name, `${what} is ${seenAs}`);
    if (transaction.seenAs !== null)
      throw new Violation(transaction.name, `${what} is ${seenAs}, unlike what was read before`);
    transaction.seenAs = seenAs;
    check(transaction);
  }

  /** "If no replica can supply a lost transaction marker, the producer's next marker decides it." Default: all producers. */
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
