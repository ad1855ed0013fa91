/**
 * A client that commits increasing offsets for one partition, like a consumer without group membership, and fetches
 * them back.
 */
import type { Prng } from '../../src/base/prng.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { checkCommittedOffset } from './checkers/committed-offset.ts';
import { storedBatches } from './checkers/stored-batches.ts';
import { SimClient } from './clients.ts';
import type { PartialRequest, ResponseOf } from './messages.ts';
import type { Model, PartitionModel } from './model.ts';
import type { SimBroker } from './sim-broker.ts';
import type { SimConnection, SimReply } from './sim-net.ts';

export class SimCommitter extends SimClient {
  private readonly groupId: string;
  private partition: PartitionModel | null = null;
  private hasCoordinator = false;
  private isWaiting = false;
  private acked = -1;
  private lastSent = -1;

  constructor(sim: SimBroker, model: Model, prng: Prng, number: number) {
    super(sim, model, prng);
    this.groupId = `group-${number}`;
  }

  override onPowerLoss(): void {
    super.onPowerLoss();
    this.acked = Math.min(this.acked, this.lastStored());
  }

  /** Returns the last commit that the disk holds, or -1. */
  private lastStored(): number {
    const withLength = (text: string): string => `\0${String.fromCharCode(text.length)}${text}`;
    const names = withLength(this.groupId) + withLength(this.partition?.topic.name ?? '');
    const last = [0, 1]
      .flatMap((index) => storedBatches(this.sim.disk, `__consumer_offsets-${index}`))
      .flatMap(({ records }) => records)
      .findLast(({ key }) => key!.includes(names));
    // The offset follows the value's version.
    return Number(last?.value?.readBigInt64BE(2) ?? -1);
  }

  /** Checks the committed offset at the end of the run, when no other client is active. */
  checkNow(connection: SimConnection): void {
    const { partition } = this;
    if (partition === null || partition.topic.isDoomed || this.lastSent < 0) return;
    this.sim.request(connection, 'FindCoordinator', 4, { coordinatorKeys: [this.groupId] });
    const request = this.fetchRequest(partition);
    this.check(partition, this.sim.request(connection, 'OffsetFetch', 5, request));
  }

  protected override onConnected(): void {
    this.isWaiting = false;
    this.hasCoordinator = false;
  }

  protected override act(connection: SimConnection): void {
    if (this.isWaiting) return;
    this.isWaiting = true;
    if (!this.hasCoordinator) {
      connection.send('FindCoordinator', 4, { coordinatorKeys: [this.groupId] });
      return;
    }
    if (this.partition === null || this.partition.topic.isDoomed) {
      this.partition = this.pickPartition();
      this.acked = -1;
      this.lastSent = -1;
    }
    const { partition } = this;
    if (partition === null) {
      this.isWaiting = false;
    } else if (this.lastSent >= 0 && this.prng.chance(0.4)) {
      connection.send('OffsetFetch', 5, this.fetchRequest(partition));
    } else {
      const committedOffset = ++this.lastSent;
      const partitions = [{ partitionIndex: partition.index, committedOffset }];
      connection.send('OffsetCommit', 8, {
        groupId: this.groupId,
        generationIdOrMemberEpoch: -1,
        topics: [{ name: partition.topic.name, partitions }],
      });
    }
  }

  protected override onReply({ apiName, body }: SimReply): void {
    this.isWaiting = false;
    const { partition } = this;
    if (apiName === 'FindCoordinator') {
      const found = body as ResponseOf<'FindCoordinator'>;
      this.hasCoordinator = found.coordinators[0]!.errorCode === ErrorCode.NONE;
    } else if (partition === null || partition.topic.isDoomed) {
      // The offsets are deleted with the topic.
    } else if (apiName === 'OffsetCommit') {
      const { topics } = body as ResponseOf<'OffsetCommit'>;
      if (topics[0]!.partitions[0]!.errorCode === ErrorCode.NONE) this.acked = this.lastSent;
    } else {
      this.check(partition, body as ResponseOf<'OffsetFetch'>);
    }
  }

  private fetchRequest(partition: PartitionModel): PartialRequest<'OffsetFetch'> {
    const topics = [{ name: partition.topic.name, partitionIndexes: [partition.index] }];
    return { groupId: this.groupId, topics };
  }

  private check(partition: PartitionModel, response: ResponseOf<'OffsetFetch'>): void {
    // While the group's offsets are loading, the response has an error and nothing to compare.
    if (response.errorCode !== ErrorCode.NONE) return;
    const { errorCode, committedOffset } = response.topics[0]!.partitions[0]!;
    if (errorCode !== ErrorCode.NONE) return;
    const where = `${this.groupId} ${partition.name}`;
    checkCommittedOffset(where, committedOffset, this.acked, this.lastSent);
  }
}
