/** The run without faults, and what later runs show in comparison with it. */
import { NameMatcher } from './name-matcher.ts';
import { followsRead, type Role, roleOfWriter } from './roles.ts';
import type { Application, Scene, Traffic, UsualWriter, Writer } from './traffic.ts';

type Growth = { readonly broker: number; readonly before: Writer; readonly after: Writer };

export class Baseline {
  /** An entry for each broker. */
  readonly scenes: readonly Scene[];
  /** Whether a repeated delivery has revealed an output. */
  hasLearned: boolean = false;
  /** The writers that have stored more when their input was repeated. */
  private readonly grown: Set<Writer> = new Set();

  constructor(traffic: readonly Traffic[], application: Application) {
    this.scenes = traffic.map((it) => ({ ...it, ...application }));
  }

  roleOf(broker: number, writer: Writer): Role {
    return roleOfWriter(this.scenes[broker]!, writer, this.grown.has(writer));
  }

  usual(): UsualWriter[][] {
    return this.scenes.map(({ writers, readers }, broker) =>
      writers.map((it) => ({
        name: it.name,
        recordCount: it.recordCount,
        isOutput: this.roleOf(broker, it).certainty === 'certain',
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

  /** A writer that stores more when input is repeated is an output of that input. */
  learnFromRepeat(traffic: readonly Traffic[]): void {
    for (const { broker, before } of this.grownOutputs(traffic)) {
      this.hasLearned ||= this.roleOf(broker, before).certainty !== 'certain';
      this.grown.add(before);
    }
  }

  /** Returns the writers with an input that have stored more records than without faults. */
  grownOutputs(traffic: readonly Traffic[]): Growth[] {
    return this.scenes.flatMap(({ writers }, broker) => {
      const names = new NameMatcher(
        writers.map(({ name }) => name),
        false,
      );
      return (traffic[broker]?.writers ?? []).flatMap((after) => {
        const before = writers[names.indexOf(after.name)];
        return before && followsRead(before) && after.recordCount > before.recordCount
          ? [{ broker, before, after }]
          : [];
      });
    });
  }
}
