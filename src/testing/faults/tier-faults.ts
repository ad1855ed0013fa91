/** Injects faults into the requests of tiered storage to its object store. */
import type { StoreFaults } from '../../broker/runtime/tiering/async-object-store.ts';
import { StoreError } from '../../broker/runtime/tiering/store-backend.ts';
import type { FaultRule } from './fault-rule.ts';

export class TierFaultInjector implements StoreFaults {
  private readonly rules: readonly FaultRule[];

  /** The array is not copied, so faults that the caller adds later apply too. */
  constructor(rules: readonly FaultRule[]) {
    this.rules = rules;
  }

  onStoreRequest(): number {
    for (const rule of this.rules) {
      const { tier, delayMs = 0 } = rule.options;
      if (tier === undefined || rule.isExhausted || !rule.passesProbability()) continue;
      rule.takenCount++;
      rule.hitCount++;
      if (tier === 'slow') return delayMs;
      throw new StoreError(`injected fault: the object store is ${tier}`, tier === 'down');
    }
    return 0;
  }
}
