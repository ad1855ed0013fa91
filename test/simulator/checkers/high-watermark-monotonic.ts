/** Checks that, on one connection, a partition's high watermark never decreases and no fetch reads past it. */

import { Violation } from '../model.ts';
import type { FetchedPartition } from '../topics.ts';

export class HighWatermarks {
  private readonly byPartition: Map<string, number> = new Map();

  check(partition: string, answer: FetchedPartition, nextOffset: number): void {
    const { highWatermark } = answer;
    const before = this.byPartition.get(partition) ?? 0;
    if (highWatermark < before) {
      throw new Violation(`${partition}: high watermark ${highWatermark} after ${before}`);
    }
    if (nextOffset > highWatermark) {
      throw new Violation(`${partition}: read to ${nextOffset} beyond ${highWatermark}`);
    }
    this.byPartition.set(partition, highWatermark);
  }

  forget(partition: string): void {
    this.byPartition.delete(partition);
  }

  lowerTo(partition: string, offset: number): void {
    this.byPartition.set(partition, Math.min(offset, this.byPartition.get(partition) ?? 0));
  }
}
