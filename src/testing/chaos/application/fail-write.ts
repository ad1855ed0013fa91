/** Refuses a write with an error that no client library retries. Without `isSource`, the write must follow a read. */
import { formatCount } from '../../../broker/core/why/formatting.ts';
import { ApiKey } from '../../../protocol/api-keys.ts';
import type { ProduceRequest } from '../../../protocol/generated/produce.ts';
import { recordDigests } from '../../../protocol/records/record-digests.ts';
import { partitionNameOf } from '../../audit/watch.ts';
import type { SeenRequest } from '../../faults/seen-request.ts';
import type { FaultOptions } from '../../faults/types.ts';
import type { ApplicationKind, ApplicationPlan } from '../../verdict/faults/chaos-kinds.ts';
import { VARIANTS, WHOLE_RUN_MS } from '../../verdict/faults/fault.ts';
import { type ChaosFault, ordinal, producerText } from '../../verdict/faults/fault-text.ts';
import { ApplicationChaos } from './application-chaos.ts';
import { GroupPause } from './group-pause.ts';

/** No other write fails for this long, because it may be the dead letter. */
const RECOVERY_MS = 5000;

export type Refusal = {
  readonly plan: ApplicationPlan;
  readonly topic: string;
  readonly digest: number;
  count: number;
};

export class FailWrite extends ApplicationChaos {
  protected readonly kind: ApplicationKind = 'failWrite';
  private readonly pause: GroupPause | undefined =
    'paused' in this.context.fault && this.context.fault.paused
      ? new GroupPause(this.faults, this.context.fault.paused)
      : undefined;
  protected readonly apiKeys: readonly number[] = [ApiKey.Produce, ApiKey.OffsetFetch];
  protected readonly error: NonNullable<FaultOptions['error']> = 'INVALID_RECORD';
  private readonly isSource: boolean =
    this.context.fault.type === 'refuse' && this.context.fault.isSource === true;
  private readonly byTopic: Map<string, Refusal> = new Map();
  private refusedAtMs: number = -Infinity;

  override list(): ChaosFault[] {
    const remarks = [...(this.pause?.groupIds ?? [])].map(
      (it) => ` Group ${it} got no records, so that it could not have caused the write.`,
    );
    return super.list().map((it) => ({ ...it, text: it.text + remarks.join('') }));
  }

  protected onRequest(seen: SeenRequest): Promise<void> | undefined {
    if (seen.api.key === ApiKey.Produce) this.onWrite(seen);
    else if (this.pause?.holds(seen)) return this.wait(WHOLE_RUN_MS);
    return undefined;
  }

  private onWrite(seen: SeenRequest): void {
    const { acks, topicData } = seen.request as ProduceRequest;
    if (acks === 0) return;
    for (const data of topicData) {
      for (const { index: partition, records } of data.partitionData) {
        const { topic } = partitionNameOf(seen.node, data, partition);
        const refusal = records && this.findRefusal(seen, topic, records);
        if (refusal === null) continue;
        if (!this.refuses(refusal)) {
          this.amend(refusal.plan, { isResent: true });
          continue;
        }
        this.hitNow(seen, { topic, partition, error: this.error, when: 'before' });
        this.refusedAtMs = seen.node.nowMs;
        const retryCount = refusal.count++;
        const retries =
          retryCount === 0 ? '' : `, and so did ${formatCount(retryCount, 'retry', 'retries')}`;
        const write = `${ordinal(refusal.plan.position)} write of ${producerText(seen.clientId)} to ${topic}`;
        this.note(refusal.plan, seen, {
          moment: 'write',
          topic,
          text: `The ${write} failed with ${this.error}${retries}.`,
          ...(this.isSource && { isSource: true }),
        });
        return;
      }
    }
  }

  /** Returns whether this attempt to write the record fails. The first one does. */
  protected refuses({ count, plan }: Refusal): boolean {
    return count < VARIANTS.refusalCount[plan.variant];
  }

  private findRefusal(seen: SeenRequest, topic: string, records: Buffer): Refusal | null {
    const known = this.byTopic.get(topic);
    if (known !== undefined) {
      const isOver = this.injected.get(known.plan.id)?.isResent;
      return !isOver && recordDigests(records).includes(known.digest) ? known : null;
    }
    const clientId = seen.clientId ?? '';
    const { aim } = this.context;
    const key = aim === null ? topic : `${topic} ${clientId}`;
    // A plan recognizes random names by their order, so it must see every stream.
    if (aim?.planOf(key) === null) return null;
    const isDue =
      this.isSource ||
      (seen.node.nowMs - this.refusedAtMs >= RECOVERY_MS &&
        this.faults.audit.hasInput(clientId, topic));
    const plan = isDue ? this.next(key) : null;
    if (plan === null) return null;
    const refusal = { plan, topic, digest: recordDigests(records)[0] ?? 0, count: 0 };
    this.byTopic.set(topic, refusal);
    return refusal;
  }
}
