/** The common base of everything that can be queried: tables, global tables and store definitions. */
import { TopologyError } from '../core/errors.ts';
import type { StorePlan } from '../core/stores/store-plan.ts';

export class QueryableStore {
  readonly findStore: () => StorePlan | null;

  constructor(findStore: () => StorePlan | null) {
    this.findStore = findStore;
  }

  static writable(
    plan: StorePlan,
  ): QueryableStore & { readonly name: string; readonly isWritable: true } {
    return Object.assign(new QueryableStore(() => plan), {
      name: plan.name,
      isWritable: true as const,
    });
  }
}

export function requireStore(subject: string, target: unknown): StorePlan {
  if (!(target instanceof QueryableStore)) {
    throw new TopologyError(`${subject} expects a table, a global table or a store definition`);
  }
  const plan = target.findStore();
  if (plan !== null) return plan;
  throw new TopologyError(
    `${subject} needs a table with a store: give its last step the option "name"`,
  );
}
