/** The run without faults, and what later runs show in comparison with it. */
import { NameMatcher } from './name-matcher.ts';
import {
  followsRead,
  isAmong,
  type Lesson,
  mayFeedGroup,
  type Role,
  roleOfWriter,
} from './roles.ts';
import type { Application, Scene, Traffic, UsualWriter, Writer } from './traffic.ts';

type Growth = { readonly broker: number; readonly before: Writer; readonly after: Writer };

export class Baseline {
  /** An entry for each broker. */
  readonly scenes: readonly Scene[];
  /** Whether a repeated delivery has revealed an output. */
  hasLearned: boolean = false;
  private readonly lessons: Map<Writer, Lesson> = new Map();

  constructor(traffic: readonly Traffic[], application: Application) {
    this.scenes = traffic.map((it) => ({ ...it, ...application }));
  }

  roleOf(broker: number, writer: Writer): Role {
    return roleOfWriter(this.scenes[broker]!, writer, this.lessons.get(writer));
  }

  /** Returns whether the audit judges every failed write of a writer, even after its input has been committed. */
  isOutput(broker: number, writer: Writer): boolean {
    const { name, certainty } = this.roleOf(broker, writer);
    return name === 'handler' && certainty === 'certain';
  }

  /**
   * Returns whether a supposed output may be the input of a later test, and no run has decided that yet. A few tests with
   * the same keys even look like a single flow. A write that follows the reads of several groups may come from none of them.
   */
  isInDoubt(broker: number, writer: Writer): boolean {
    const scene = this.scenes[broker]!;
    return (
      !scene.hasWorker &&
      !this.lessons.has(writer) &&
      this.roleOf(broker, writer).reason !== 'declared' &&
      (mayFeedGroup(scene, writer) || followsGroups(scene, writer))
    );
  }

  /** `traffic` is that of a run in which the writer's supposed inputs got no records. */
  learnFromStarving(broker: number, writer: Writer, traffic: readonly Traffic[]): void {
    const isUncaused = this.isComplete(broker, writer, traffic);
    this.lessons.set(writer, isUncaused ? 'needsNoInput' : 'needsInput');
  }

  /** `resolvesDoubts` says that the search makes the run that `isInDoubt` calls for, which only a check does. */
  usual(resolvesDoubts: boolean = false): UsualWriter[][] {
    return this.scenes.map(({ writers, readers }, broker) =>
      writers.map((it) => ({
        name: it.name,
        recordCount: it.recordCount,
        isOutput: this.isOutput(broker, it),
        ...(resolvesDoubts &&
          followsGroups(this.scenes[broker]!, it) &&
          this.isInDoubt(broker, it) && { isInDoubt: true }),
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
      this.lessons.set(before, 'growsWithRepeat');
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

  /** Returns whether a run has stored at least as many records for a writer as the run without faults. */
  isComplete(broker: number, writer: Writer, traffic: readonly Traffic[]): boolean {
    return isAmong(traffic[broker]?.writers ?? [], writer, this.scenes[broker]!);
  }
}

function followsGroups({ readers }: Scene, { inputs }: Writer): boolean {
  const groups = readers.filter(({ name }) => inputs.includes(name)).map(({ group }) => group);
  return new Set(groups).size > 1;
}
