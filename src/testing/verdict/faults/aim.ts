/** Selects faults by the traffic of the run without faults, in place of a seed. */

import { NameMatcher } from '../model/name-matcher.ts';
import { topicOf } from '../model/traffic.ts';
import type { ApplicationPlan } from './chaos-kinds.ts';
import type { Target } from './fault.ts';
import type { FaultForm } from './fault-form.ts';
import type { Moment, PlannedFault } from './schedule.ts';

export function aimedFaultId(index: number): string {
  return `point-${index + 1}`;
}

export class Aim {
  private readonly targets: readonly Target[];
  private readonly form: FaultForm;
  private readonly streams: NameMatcher;
  private readonly topicNames: readonly string[];
  private readonly topics: NameMatcher;
  private readonly requestCounts: Map<string, number> = new Map();

  constructor(targets: readonly Target[], form: FaultForm) {
    const names = targets.map(({ name }) => name);
    this.targets = targets;
    this.form = form;
    this.streams = new NameMatcher(names, true);
    this.topicNames = [...new Set(names.map(topicOf))];
    this.topics = new NameMatcher(this.topicNames, true);
  }

  planOf(name: string): ApplicationPlan | null {
    const index = this.streams.indexOf(name);
    const position = this.targets[index]?.position ?? 0;
    return position === 0
      ? null
      : { id: aimedFaultId(index), position, variant: this.form.variant ?? 0 };
  }

  hitsTopic(topic: string): boolean {
    const known = this.topicNames[this.topics.indexOf(topic)];
    return this.targets.some(({ name, position }) => position > 0 && topicOf(name) === known);
  }

  /** Works like `ChaosSchedule.next`. */
  next(moment: Moment, name: string): PlannedFault | null {
    const { action } = this.form;
    const plan = moment === this.form.moment ? this.planOf(name) : null;
    if (plan === null || action === undefined) return null;
    const position = (this.requestCounts.get(plan.id) ?? 0) + 1;
    this.requestCounts.set(plan.id, position);
    return position === plan.position ? { id: plan.id, moment, position, action } : null;
  }
}
