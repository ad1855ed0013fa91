/**
 * Delays acknowledgements, so that a process which exits without a flush leaves one pending. Any write may be the last,
 * so all are delayed, but by less and less: the total grows with the logarithm of the traffic.
 */
import { ApiKey } from '../../../protocol/api-keys.ts';
import { partitionsOf, type SeenRequest } from '../../faults/seen-request.ts';
import type { ApplicationKind } from '../../verdict/faults/chaos-kinds.ts';
import { VARIANTS } from '../../verdict/faults/fault.ts';
import { ordinal, producerText } from '../../verdict/faults/fault-text.ts';
import { ApplicationChaos } from './application-chaos.ts';

/** The number of round trips that get the longest delay. Pipelined writes share a round trip. */
const SLOWEST_ROUND_TRIPS = 3;
const DELAY_MS_MIN = 10;

type Slowness = {
  readonly id: string;
  readonly longestMs: number;
  roundTripCount: number;
  roundTripEndMs: number;
};

export class SlowAck extends ApplicationChaos {
  protected readonly kind: ApplicationKind = 'slowAck';
  protected readonly apiKeys: readonly number[] = [ApiKey.Produce];
  private readonly byStream: Map<string, Slowness> = new Map();

  override start(): void {
    super.start();
    this.faults.audit.expectFlushes(true);
  }

  override stop(): void {
    super.stop();
    this.faults.audit.expectFlushes(false);
  }

  protected onRequest(seen: SeenRequest): undefined {
    const topic = partitionsOf(seen)[0]?.topic;
    if (topic === undefined || seen.request['acks'] === 0) return;
    const key = `${topic} ${seen.clientId ?? ''}`;
    const plan = this.next(key);
    if (plan !== null) {
      const longestMs = VARIANTS.ackDelayMs[plan.variant];
      this.byStream.set(key, {
        id: plan.id,
        longestMs,
        roundTripCount: 0,
        roundTripEndMs: -Infinity,
      });
      const write = `${ordinal(plan.position)} write of ${producerText(seen.clientId)} to ${topic}`;
      this.note(plan, seen, {
        moment: 'write',
        text: `From the ${write} on, acknowledgements took up to ${longestMs} ms.`,
      });
    }
    const slowness = this.byStream.get(key);
    if (slowness === undefined) return;
    const { nowMs } = seen.node;
    const isNewRoundTrip = nowMs >= slowness.roundTripEndMs;
    if (isNewRoundTrip) slowness.roundTripCount++;
    const delayMs = Math.round(
      slowness.longestMs * Math.min(1, SLOWEST_ROUND_TRIPS / slowness.roundTripCount),
    );
    if (isNewRoundTrip) slowness.roundTripEndMs = nowMs + delayMs;
    const { id, roundTripCount } = slowness;
    this.amend({ id }, { isLastWrite: roundTripCount === 1 });
    if (delayMs >= DELAY_MS_MIN) this.hitNow(seen, { delayMs });
  }
}
