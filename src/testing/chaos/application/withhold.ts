/** A control: keeps the records of a topic from its consumers for a time, and changes nothing else. */
import type { ChaosContext } from './application-chaos.ts';
import { DeliveryChaos, type DueDelivery } from './delivery-chaos.ts';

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
