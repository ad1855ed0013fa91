/** A write that was refused or not awaited, with the signs of whether the application has made up for it. */
import type { FieldDigests } from '../../../protocol/records/record-digests.ts';
import type { GroupProgress, Ownership } from './group-progress.ts';
import type { SentBatch } from './sent-batch.ts';
import type { UsualWriter } from './traffic.ts';

/** What a run without faults has stored for an output, and whether its input is known to cause it. */
type Usual = Omit<UsualWriter, 'name'>;

/** Links the audit to other runs of the same command. A name is a topic, a space, and a client id. */
export interface OutputObserver {
  findUsual(name: string): Usual | undefined;
  onStored(batch: SentBatch, findInputs: () => Input[]): void;
}

/** The records that one client id has sent to one topic. `step` orders its beginning among the first reads of topics. */
export type Output = {
  readonly topic: string;
  readonly step: number;
  readonly usual: Usual | undefined;
  storedCount: number;
  refusedCount: number;
};

/** What a group had received and committed when a write failed. */
export type Input = {
  readonly owner: Ownership;
  readonly progress: GroupProgress;
  readonly end: number;
  readonly committed: number;
};

export type OpenWrite = Pick<SentBatch, 'client' | 'name' | 'transaction'> & {
  /** Null if the client has closed its connection before the acknowledgement. */
  readonly errorCode: number | null;
  readonly atMs: number;
  readonly recordCount: number;
  readonly output: Output;
  readonly inputs: readonly Input[];
  /** Whether the client has also written the input, and is not its consumer, as is typical of a test. */
  readonly isFromFeeder: boolean;
  /** The other topics that were written to soon afterwards, each of which may hold a dead letter. */
  readonly others: Set<Output>;
  /** The records that have not been sent again unchanged. */
  waiting: readonly FieldDigests[];
  /** Whether a later write to the topic was stored, and whether one may have been a rebuilt copy. */
  isFollowed: boolean;
  mayBeRebuilt: boolean;
  /** Whether the input has arrived again, which gives the application another attempt. */
  isRedelivered: boolean;
};

export function isCommitted({ inputs }: OpenWrite): boolean {
  return inputs.every(({ progress, end }) => progress.hasCommitted(end));
}
