/** A Sendfile port that accepts every range, and sends nothing. */
import type { Sendfile } from '../../../src/broker/log/sendfile.ts';
import type { RangeFile } from '../../../src/protocol/file-range.ts';

export class FakeSendfile implements Sendfile {
  readonly copiesRanges = true;
  rangeBytesMin = 1;
  readonly sentBytes = 0;
  readonly queued: Set<RangeFile> = new Set();
  coldPositionBytes = -1;
  onRevoke = (_file: RangeFile): void => {};
  accepts = (): boolean => true;
  prepare = (): boolean => true;
  isCached = (_file: RangeFile, at: number, sizeBytes: number): boolean =>
    this.coldPositionBytes < at || this.coldPositionBytes >= at + sizeBytes;
  readonly prefetched: { file: RangeFile; startBytes: number; endBytes: number }[] = [];
  prefetch = (file: RangeFile, startBytes: number, sizeBytes: number): void => {
    this.prefetched.push({ file, startBytes, endBytes: startBytes + sizeBytes });
  };
  send = (): void => {};
  holds = (file: RangeFile): boolean => this.queued.has(file);
  revoke = (file: RangeFile): void => this.onRevoke(file);
}
