/**
 * Fails a group's first Fetch with records, as a leader does whose disk has failed. The error is retriable, and the next
 * Fetch succeeds. Every library hides a plain change of leader, but kafka-go and Sarama hand this error to the application.
 */
import { DeliveryChaos, type DueDelivery } from './delivery-chaos.ts';

/** Kafka sends NOT_LEADER_OR_FOLLOWER to older clients. */
const STORAGE_ERROR_VERSION_MIN = 6;

export class FetchError extends DeliveryChaos {
  protected onDue({ plan, seen, topic, membership }: DueDelivery): void {
    const { groupId } = membership.group;
    const error =
      seen.apiVersion < STORAGE_ERROR_VERSION_MIN
        ? 'NOT_LEADER_OR_FOLLOWER'
        : 'KAFKA_STORAGE_ERROR';
    this.hitNow(seen, { topic, hasRecords: true, error });
    this.note(plan, seen, {
      moment: 'read',
      action: 'moveLeader',
      reader: `${topic} ${groupId}`,
      text: `One fetch of group ${groupId} from ${topic} failed with ${error}, which is retriable.`,
    });
    void this.watchRecovery(plan, topic, membership);
  }
}
