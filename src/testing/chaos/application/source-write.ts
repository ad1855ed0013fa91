/**
 * Refuses a write that follows no read, and notes whether a test then waits for its record. A test whose own input is
 * refused fails at once instead.
 */
import { ApiKey } from '../../../protocol/api-keys.ts';
import { partitionsOf, type SeenRequest } from '../../faults/seen-request.ts';
import { FailWrite } from './fail-write.ts';

/** KafkaJS finishes a pending fetch before it disconnects, which would look like a test that waits for 5 s. */
const FETCH_WAIT_MS_MAX = 500;

export class SourceWrite extends FailWrite {
  protected override readonly apiKeys: readonly number[] = [
    ApiKey.Produce,
    ApiKey.Fetch,
    ApiKey.OffsetFetch,
  ];
  /** The topics that each connection has fetched. The later requests of a fetch session do not list them again. */
  private readonly fetchedTopics: WeakMap<object, Set<string>> = new WeakMap();
  private lastWriteMs: number = 0;

  protected override onRequest(seen: SeenRequest): Promise<void> | undefined {
    const { nowMs } = seen.node;
    if (seen.api.key === ApiKey.Produce) this.lastWriteMs = nowMs;
    if (seen.api.key !== ApiKey.Fetch) return super.onRequest(seen);
    if ((seen.request['maxWaitMs'] as number) > FETCH_WAIT_MS_MAX)
      this.hitNow(seen, {}).replacedFields = { maxWaitMs: FETCH_WAIT_MS_MAX };
    const topics = this.fetchedTopics.get(seen.requester) ?? new Set();
    this.fetchedTopics.set(seen.requester, topics);
    for (const { topic } of partitionsOf(seen)) topics.add(topic);
    for (const { id, topic, awaitedMs = 0 } of this.list()) {
      if (topics.has(topic!))
        this.amend({ id }, { awaitedMs: Math.max(awaitedMs, Math.ceil(nowMs - this.lastWriteMs)) });
    }
    return undefined;
  }
}
