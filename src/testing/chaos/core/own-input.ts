/**
 * Tells a test's own input from an application's output. A write that follows a read looks like an output of that read,
 * but tests that run in parallel, or share a consumer, also write their input after another test's read. The difference
 * shows in a run in which no group gets any record: an output does not appear in it.
 */
import { topicOf } from './aim.ts';
import { shapeOf } from './name-matcher.ts';
import type { Traffic, Writer } from './traffic.ts';

/** An input, an output and a side output. More writers suggest a suite whose consumers outlive their tests. */
const FLOW_WRITERS_MAX = 3;

export function isSingleFlow({ writers }: Traffic): boolean {
  return (
    writers.length <= FLOW_WRITERS_MAX && writers.filter((it) => it.inputs.length === 0).length <= 1
  );
}

/**
 * Returns whether a test's input may pass for an output, with a wrong verdict: its acks=0 would count as a loss, and its
 * reader would get no faults. `outputs` has the topics that the user has named as outputs.
 */
export function mayMistakeInput(traffic: Traffic, outputs: readonly string[]): boolean {
  return traffic.writers.some(({ name, inputs, hasAcks, hasBusyInput }) => {
    const topic = topicOf(name);
    return (
      inputs.length > 0 &&
      !outputs.includes(topic) &&
      traffic.readers.some((it) => it.topic === topic) &&
      (!hasAcks || (hasBusyInput && !isSingleFlow(traffic)))
    );
  });
}

/** Returns `usual` without the inputs of each writer that has also written in `starved`, the run without deliveries. */
export function withoutFalseInputs(usual: Traffic, starved: Traffic | undefined): Traffic {
  const uncaused = (starved?.writers ?? []).filter((it) => it.inputs.length === 0);
  const countLike = (writers: readonly Writer[], name: string): number =>
    writers.filter((it) => shapeOf(it.name) === shapeOf(name)).length;
  // Inputs and outputs may have random names of the same shape. An output is then missing from the count.
  const isUncaused = ({ name }: Writer): boolean =>
    uncaused.some((it) => it.name === name) ||
    countLike(uncaused, name) >= countLike(usual.writers, name);
  return {
    ...usual,
    writers: usual.writers.map((it) =>
      isUncaused(it) ? { ...it, inputs: [], hasBusyInput: false, echoesInput: false } : it,
    ),
  };
}
