/**
 * Repeats a record without a rebalance. Its acknowledgement is lost, and the producer's own retry stores a second copy.
 * Consumers get no record in between, so both copies arrive in one response, however soon the test ends.
 */
import { nowMs } from '../../../platform/real-time.ts';
import { ApiKey } from '../../../protocol/api-keys.ts';
import type { ProduceRequest } from '../../../protocol/generated/produce.ts';
import { hasProducerId, hasWholeBatch } from '../../../protocol/records/record-batch.ts';
import { recordDigests } from '../../../protocol/records/record-digests.ts';
import { findMemberships } from '../../faults/events/event-targets.ts';
import {
  type FetchedPartition,
  partitionsOf,
  type SeenRequest,
} from '../../faults/seen-request.ts';
import type { ApplicationKind } from '../../verdict/faults/chaos-kinds.ts';
import type { ChaosFault } from '../../verdict/faults/fault-text.ts';
import { ApplicationChaos } from './application-chaos.ts';

const RETRY_MS_MAX = 3000;

type Write = {
  readonly digest: number | undefined;
  readonly atMs: number;
  readonly resume: () => void;
  heldMs: number | null;
};

export class RetriedInput extends ApplicationChaos {
  protected readonly kind: ApplicationKind = 'redeliver';
  protected readonly apiKeys: readonly number[] = [ApiKey.Produce];
  private readonly byTopic: Map<string, Write> = new Map();
  private readonly commitChecks: Map<string, () => boolean> = new Map();

  override list(): ChaosFault[] {
    return super
      .list()
      .map((it) => ({ ...it, reach: this.commitChecks.get(it.id)!() ? 'committed' : 'fetched' }));
  }

  override beforeResponse(seen: SeenRequest, fetched: readonly FetchedPartition[]): void {
    for (const partition of fetched) {
      const { topic } = partition;
      const heldMs = this.byTopic.get(topic)?.heldMs ?? null;
      for (const {
        group: { groupId },
      } of findMemberships(this.faults.events.brokers, {}, { seen, fetched: [partition] })) {
        const reader = `${topic} ${groupId}`;
        const plan = this.planOf(reader);
        if (plan === null || heldMs === null) continue;
        const text = `After a lost acknowledgement and a retry, group ${groupId} received two copies from ${topic}.`;
        this.note(plan, seen, { moment: 'write', text, reader, heldMs, mayChangeBatches: true });
        this.commitChecks.set(
          plan.id,
          () => this.faults.audit.progressOf(groupId, topic).isCaughtUp,
        );
      }
    }
  }

  protected onRequest(seen: SeenRequest): undefined {
    const [first] = partitionsOf(seen);
    const records = (seen.request as ProduceRequest).topicData[0]?.partitionData[0]?.records;
    if (!first || !records || !this.context.aim?.hitsTopic(first.topic)) return;
    const { topic } = first;
    const known = this.byTopic.get(topic);
    if (known === undefined) {
      if (
        seen.request['acks'] === 0 ||
        !hasWholeBatch(records, 0, records.length) ||
        hasProducerId(records, 0)
      )
        return;
      this.hitNow(seen, { ...first, error: 'REQUEST_TIMED_OUT', when: 'after' });
      const resume = this.withhold(topic, RETRY_MS_MAX);
      this.byTopic.set(topic, {
        digest: recordDigests(records)[0],
        atMs: nowMs(),
        resume,
        heldMs: null,
      });
    } else if (known.heldMs === null && recordDigests(records).some((it) => it === known.digest)) {
      known.heldMs = Math.ceil(nowMs() - known.atMs);
      known.resume();
    }
  }
}
