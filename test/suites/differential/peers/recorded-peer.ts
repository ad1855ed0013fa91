/** Plays Apache Kafka's part from a stored sequence. */
import type { RecordedStep } from '../stored.ts';
import type { Call, Peer } from './peer.ts';
import { NO_RESPONSE } from './peer.ts';

export class RecordedPeer implements Peer {
  private readonly steps: readonly RecordedStep[];
  private lastSent = -1;

  constructor(steps: readonly RecordedStep[]) {
    this.steps = steps;
  }

  async send(_: unknown, index: number): Promise<Call> {
    this.lastSent = index;
    const { kafka, waitsFor = 0 } = this.steps[index]!;
    // A step without a response was still waiting at the end.
    const hasArrived = (): boolean => kafka !== undefined && this.lastSent >= index + waitsFor;
    return {
      // No later step is sent while the comparison waits, so the wait would change nothing.
      arrived: Promise.resolve(),
      get hasArrived() {
        return hasArrived();
      },
      finish: async () => (hasArrived() ? kafka! : { outcome: NO_RESPONSE }),
    };
  }

  async catchUp(): Promise<void> {}

  async disconnect(): Promise<void> {}

  async cleanUp(): Promise<void> {}
}
