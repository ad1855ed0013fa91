/**
 * The clients' view of each partition: the records sent, acknowledged and read. A power loss excuses only the
 * records that were not fsynced and that the disk no longer holds. No other fault may lose any.
 */
export type Sent = {
  readonly producer: number;
  /** The position of the record among those of one producer in one partition. */
  readonly order: number;
  /** An idempotent record may appear once. Any other record may appear once per send. */
  readonly isIdempotent: boolean;
};

export class Violation extends Error {}

export class PartitionModel {
  readonly topic: TopicModel;
  readonly index: number;
  readonly sent: Map<string, Sent> = new Map();
  /** The acknowledged offset, by value. */
  readonly acked: Map<string, number> = new Map();
  /** The value that a client was told is at each offset. */
  readonly seen: Map<number, string> = new Map();
  /** A client may have deleted the records below this offset. */
  deletedTo = 0;
  /** The offsets that a power loss has removed. If it has kept a later segment, a sole replica cannot fill them. */
  readonly gaps: Set<number> = new Set();
  /** The offset below which the last power loss has removed nothing. */
  intactTo = 0;
  /** Whether the last power loss has kept records beyond `intactTo`. */
  hasNewGap = false;

  constructor(topic: TopicModel, index: number) {
    this.topic = topic;
    this.index = index;
  }

  get name(): string {
    return `${this.topic.name}-${this.index}`;
  }

  onSent(value: string, sent: Sent): void {
    this.sent.set(value, sent);
  }

  onAcked(value: string, offset: number): void {
    this.note(value, offset, 'acknowledged');
    this.acked.set(value, offset);
  }

  onRead(value: string, offset: number): void {
    if (!this.sent.has(value)) {
      throw new Violation(`${this.name}: ${value} at ${offset}, which nobody sent`);
    }
    this.note(value, offset, 'read');
  }

  /** `flushedTo` is the offset below which the broker considered the log fsynced. `stored` is what the disk holds now. */
  onPowerLoss(flushedTo: number, endOffset: number, stored: readonly number[]): void {
    const held = new Set(stored);
    const isKept = (offset: number): boolean => offset < flushedTo || held.has(offset);
    for (const [value, offset] of this.acked) if (!isKept(offset)) this.acked.delete(value);
    for (const offset of this.seen.keys()) if (!isKept(offset)) this.seen.delete(offset);
    this.intactTo = flushedTo;
    while (held.has(this.intactTo)) this.intactTo++;
    this.hasNewGap = stored.some((it) => it > this.intactTo);
    for (let offset = this.intactTo; offset < endOffset; offset++) {
      if (!held.has(offset)) this.gaps.add(offset);
    }
  }

  private note(value: string, offset: number, how: string): void {
    const known = this.seen.get(offset);
    if (known !== undefined && known !== value) {
      throw new Violation(`${this.name}: ${value} ${how} at ${offset}, where ${known} was`);
    }
    this.seen.set(offset, value);
  }
}

export class TopicModel {
  readonly name: string;
  readonly topicId: string;
  readonly partitions: readonly PartitionModel[];
  /** True once a client has requested deletion of the topic. No guarantee applies after that. */
  isDoomed = false;

  constructor(name: string, topicId: string, partitionCount: number) {
    this.name = name;
    this.topicId = topicId;
    this.partitions = Array.from({ length: partitionCount }, (_, i) => new PartitionModel(this, i));
  }
}

export class Model {
  readonly topics: TopicModel[] = [];

  get liveTopics(): TopicModel[] {
    return this.topics.filter(({ isDoomed }) => !isDoomed);
  }

  get livePartitions(): PartitionModel[] {
    return this.liveTopics.flatMap(({ partitions }) => [...partitions]);
  }
}
