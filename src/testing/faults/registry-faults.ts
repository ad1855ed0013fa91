/** Selects the fault for a request to the built-in schema registry: the oldest that matches. */
import { excerpt } from '../../base/text/excerpt.ts';
import {
  lookupKeyOf,
  type RegistryEventListener,
  type RegistryFaultPort,
  type RegistryRequest,
} from '../../protocol/libraries/registry-events.ts';
import { normalizeSubject } from '../../schema/core/subject-name.ts';
import type { FaultRule } from './fault-rule.ts';
import type { FaultOptions } from './types.ts';

const MISSED_MAX = 5;

export class RegistryFaultInjector implements RegistryFaultPort {
  private readonly rules: readonly FaultRule[];
  private readonly onEvent: RegistryEventListener;
  /** The first requests that a fault has not hit, for the error of `hit()`. */
  private readonly missedByRule: WeakMap<FaultRule, Set<string>> = new WeakMap();
  /** Returns whether the brokers have a registry. Their owner sets it. */
  hasRegistry: () => boolean = () => false;

  /** The array is not copied, so faults that the caller adds later apply too. */
  constructor(rules: readonly FaultRule[], onEvent: RegistryEventListener) {
    this.rules = rules;
    this.onEvent = onEvent;
  }

  get isActive(): boolean {
    return this.rules.some(isArmed);
  }

  onRequest(request: RegistryRequest | null, line: string): FaultOptions | null {
    const armed = this.rules.filter(isArmed);
    // Every fault counts the request, whichever of them hits it.
    const due = armed.filter((it) => selects(it.options, request) && it.countMatch());
    const rule = due.find((it) => it.passesProbability());
    for (const other of armed) {
      const missed = this.missedByRule.get(other) ?? new Set();
      if (other !== rule && missed.size < MISSED_MAX)
        this.missedByRule.set(other, missed.add(excerpt(line)));
    }
    if (rule === undefined) return null;
    rule.takenCount++;
    rule.hitCount++;
    // The registry may never see this registration, which shows that the lookup before it was expected to fail.
    if (request?.operation === 'register')
      this.onEvent({ kind: 'registryContinued', key: lookupKeyOf(request.subject) });
    return rule.options;
  }

  describeMissed(rule: FaultRule): string {
    const missed = [...(this.missedByRule.get(rule) ?? [])];
    if (missed.length > 0) return `it did not hit ${missed.join(', ')}`;
    return 'clients have sent the schema registry no other request. A serializer caches its schemas';
  }
}

function isArmed({ options, isExhausted }: FaultRule): boolean {
  return options.registry !== undefined && !isExhausted;
}

function selects({ registry, subject }: FaultOptions, request: RegistryRequest | null): boolean {
  if (subject !== undefined && request?.subject !== normalizeSubject(subject)) return false;
  if (registry === 'any') return true;
  return request !== null && (request.operation === 'register') === (registry === 'register');
}
