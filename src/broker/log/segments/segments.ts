/** The segments of one log by base offset; the last one is active. Kafka's LogSegments. */

import { assert } from '../../../base/assert.ts';
import { partitionPoint } from '../../../base/collections/binary-search.ts';
import type { Segment } from './segment.ts';

export class Segments {
  private readonly list: Segment[] = [];

  get count(): number {
    return this.list.length;
  }

  get first(): Segment {
    assert(this.list.length > 0);
    return this.list[0]!;
  }

  get active(): Segment {
    assert(this.list.length > 0);
    return this.list.at(-1)!;
  }

  get all(): readonly Segment[] {
    return this.list;
  }

  /** Inserts a segment in offset order, replacing one with the same base offset. */
  add(segment: Segment): void {
    let at = this.list.length;
    while (at > 0 && this.list[at - 1]!.baseOffset > segment.baseOffset) at--;
    const replaces = at > 0 && this.list[at - 1]!.baseOffset === segment.baseOffset;
    if (replaces) this.list[at - 1] = segment;
    else this.list.splice(at, 0, segment);
  }

  remove(segment: Segment): void {
    const at = this.list.indexOf(segment);
    assert(at >= 0);
    this.list.splice(at, 1);
  }

  /** Returns the index of the last segment whose base offset is at most `offset`, or -1 if there is none. */
  floorIndex(offset: number): number {
    return partitionPoint(0, this.list.length, (i) => this.list[i]!.baseOffset <= offset) - 1;
  }

  at(index: number): Segment | undefined {
    return this.list[index];
  }

  after(segment: Segment): Segment | undefined {
    return this.list[this.floorIndex(segment.baseOffset) + 1];
  }

  /** Returns the segments from the one that would contain `from` to the last one that starts before `end`. */
  between(from: number, end: number): Segment[] {
    const start = Math.max(0, this.floorIndex(from));
    return this.list.slice(start).filter((s, i) => i === 0 || s.baseOffset < end);
  }

  sizeBytes(): number {
    let sizeBytes = 0;
    for (const segment of this.list) sizeBytes += segment.sizeBytes;
    return sizeBytes;
  }
}
