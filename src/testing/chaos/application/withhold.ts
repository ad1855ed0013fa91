/** A control: keeps the records of a topic from its consumers for a time, and changes nothing else. */
import { ApiKey } from '../../../protocol/api-keys.ts';
import type { SeenRequest } from '../../faults/seen-request.ts';
import type { ApplicationKind } from '../../verdict/faults/chaos-kinds.ts';
import { ApplicationChaos, type ChaosContext } from './application-chaos.ts';
import { DeliveryChaos, type DueDelivery } from './delivery-chaos.ts';
import { InputWrites } from './later-rounds.ts';

export class Withhold extends DeliveryChaos {
  private readonly durationMs: number;

  constructor(context: ChaosContext, durationMs: number) {
    super(context);
    this.durationMs = durationMs;
  }

  protected onDue({ topic }: DueDelivery): void {
    this.withhold(topic, this.durationMs);
  }

  protected override holdsAckOf(): boolean {
    return false;
  }
}

/** The control of later repeats. It delays the acknowledgements too, because a test that awaits several has waited for each. */
export class WithholdLater extends ApplicationChaos {
  protected readonly kind: ApplicationKind = 'secondMember';
  protected readonly apiKeys: readonly number[] = [ApiKey.Produce];
  private readonly inputs: InputWrites = new InputWrites(this.context);
  private readonly durationMs: number;

  constructor(context: ChaosContext, durationMs: number) {
    super(context);
    this.durationMs = durationMs;
  }

  protected onRequest(seen: SeenRequest): undefined {
    const topic = this.inputs.take(seen);
    if (topic === null) return;
    this.withhold(topic, this.durationMs);
    this.delayAck(seen, this.durationMs);
  }
}
