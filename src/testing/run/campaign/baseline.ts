/** The run without faults, and what later runs show in comparison with it. */
import { topicOf } from '../../chaos/core/aim.ts';
import { NameMatcher } from '../../chaos/core/name-matcher.ts';
import { isSingleFlow } from '../../chaos/core/own-input.ts';
import type { Application, Traffic, UsualWriter, Writer } from '../../chaos/core/traffic.ts';
import type { AuditSettings } from '../run-settings.ts';

type Growth = { readonly before: Writer; readonly after: Writer };

export function applicationOf(
  { worker, relations }: AuditSettings,
  isExactlyOnce: boolean = false,
): Application {
  return {
    hasWorker: worker !== null,
    isExactlyOnce,
    inputs: relations.map((it) => it.input),
    outputs: relations.flatMap((it) => it.outputs),
  };
}

export class Baseline {
  readonly traffic: readonly Traffic[];
  /** The writers whose records are known to be caused by input, and so are not a test's own. */
  private readonly outputs: Set<Writer> = new Set();
  /** Whether a repeated delivery has revealed one of them. */
  hasLearned: boolean = false;

  constructor(traffic: readonly Traffic[], { outputs }: Application) {
    this.traffic = traffic;
    for (const own of traffic) {
      for (const it of own.writers)
        if (outputs.includes(topicOf(it.name)) || isOutputOfSingleFlow(it, own))
          this.outputs.add(it);
    }
  }

  usual(): UsualWriter[][] {
    return this.traffic.map(({ writers, readers }) =>
      writers.map((it) => ({
        name: it.name,
        recordCount: it.recordCount,
        isOutput: this.outputs.has(it),
        isOneToOne:
          it.recordCount ===
          readers.reduce(
            (sum, { name, committedCount }) =>
              sum + (it.inputs.includes(name) ? committedCount : 0),
            0,
          ),
      })),
    );
  }

  /** Returns whether the audit judges a failed write of this writer. It does not if the write may be a test's own. */
  isJudged(broker: number, index: number): boolean {
    const writer = this.traffic[broker]!.writers[index]!;
    return writer.hasBusyInput || this.outputs.has(writer);
  }

  /** A writer that stores more when input is repeated is an output of that input. */
  learnFromRepeat(traffic: readonly Traffic[]): void {
    for (const { before } of this.grownOutputs(traffic)) {
      this.hasLearned ||= !this.outputs.has(before);
      this.outputs.add(before);
    }
  }

  /** Returns the writers with an input that have stored more records than without faults. */
  grownOutputs(traffic: readonly Traffic[]): Growth[] {
    return this.traffic.flatMap(({ writers }, broker) => {
      const names = new NameMatcher(
        writers.map(({ name }) => name),
        false,
      );
      return (traffic[broker]?.writers ?? []).flatMap((after) => {
        const before = writers[names.indexOf(after.name)];
        return before && before.inputs.length > 0 && after.recordCount > before.recordCount
          ? [{ before, after }]
          : [];
      });
    });
  }
}

function isOutputOfSingleFlow(
  { name, inputs, hasBusyInput, echoesInput }: Writer,
  traffic: Traffic,
): boolean {
  const { writers, readers } = traffic;
  if (inputs.length === 0 || !isSingleFlow(traffic)) return false;
  const groups = readers.filter((it) => inputs.includes(it.name)).map(({ group }) => group);
  const isInputToo = readers.some(
    ({ topic, group }) => topic === topicOf(name) && groups.includes(group),
  );
  return (
    !isInputToo && (hasBusyInput || echoesInput || writers.every((it) => it.inputs.length > 0))
  );
}
