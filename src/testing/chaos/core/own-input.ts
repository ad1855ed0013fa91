/**
 * Tells a test's own input from an application's output. A write that follows a read looks like an output of that read,
 * but tests that run in parallel, or share a consumer, also write their input after another test's read. The difference
 * shows in a run in which no group gets any record: an output does not appear in it.
 */
import { topicOf } from './aim.ts';
import { shapeOf } from './name-matcher.ts';
import { leavesWithoutCommit } from './observers.ts';
import type { Traffic, Writer } from './traffic.ts';

/** An input, an output and a side output. More writers suggest a suite whose consumers outlive their tests. */
const FLOW_WRITERS_MAX = 3;

export function isSingleFlow({ writers }: Traffic): boolean {
  return (
    writers.length <= FLOW_WRITERS_MAX && writers.filter((it) => it.inputs.length === 0).length <= 1
  );
}

/**
 * Returns whether a test's input may pass for an output, with a wrong verdict: a failed write would count as a loss, and
 * its reader would get no faults. `outputs` has the topics that the user has named as outputs.
 */
export function mayMistakeInput(traffic: Traffic, outputs: readonly string[]): boolean {
  return traffic.writers.some(({ name, inputs, hasAcks, hasBusyInput, echoesInput }) => {
    const topic = topicOf(name);
    const isRelay = echoesInput && isSingleFlow(traffic);
    return (
      inputs.length > 0 &&
      !outputs.includes(topic) &&
      traffic.readers.some((it) => it.topic === topic && !leavesWithoutCommit(it)) &&
      (!hasAcks || (hasBusyInput && !isRelay))
    );
  });
}

/** Returns `usual` without the inputs of each writer that has also written in `starved`, the run without deliveries. */
export function withoutFalseInputs(usual: Traffic, starved: Traffic | undefined): Traffic {
  const uncaused = (starved?.writers ?? []).filter((it) => it.inputs.length === 0);
  const isUncaused = ({ name, hasAcks }: Writer): boolean => {
    const isNamed = uncaused.some((it) => it.name === name);
    const isLike = (it: Writer): boolean =>
      isNamed ? it.name === name : shapeOf(it.name) === shapeOf(name);
    // An output is missing from the count if it shares its name with an input, or the shape of its random name. A write with
    // acks=0 needs no full count, because the report names each such input.
    const countOf = (writers: readonly Writer[]): number =>
      writers.filter(isLike).reduce((sum, it) => sum + (hasAcks ? it.recordCount : 1), 0);
    return countOf(uncaused) >= Math.max(1, countOf(usual.writers));
  };
  return {
    ...usual,
    writers: usual.writers.map((it) =>
      isUncaused(it) ? { ...it, inputs: [], hasBusyInput: false, echoesInput: false } : it,
    ),
  };
}
