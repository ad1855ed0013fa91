/** Recognizes the consumers with which a test checks its results. They need not tolerate a repeat. */
import { topicOf } from './aim.ts';
import type { Reader, Scene, Writer } from './traffic.ts';

export function leavesWithoutCommit({ commits, hasLeft }: Reader): boolean {
  return commits === 'never' && hasLeft;
}

/** Returns why a reader seems to be a test's own. Otherwise returns null. */
export function findObserverSign(
  { writers, readers, inputs, outputs }: Scene,
  reader: Reader,
): string | null {
  if (inputs.includes(reader.topic) || writers.some((it) => it.inputs.includes(reader.name)))
    return null;
  if (leavesWithoutCommit(reader)) return 'leaves without a commit';
  const readsOutput = ({ topic }: Reader): boolean =>
    outputs.includes(topic) || writers.some((it) => it.hasBusyInput && topicOf(it.name) === topic);
  return readers.filter(({ group }) => group === reader.group).every(readsOutput)
    ? "only reads another group's output"
    : null;
}

/**
 * Returns whether a reader has lost its sign only because a later test wrote its input while the reader was running.
 * `grown` has the writers that stored more when the reader got a repeat, as its own output would.
 */
export function isLingeringObserver(
  scene: Scene,
  reader: Reader,
  grown: readonly Writer[],
): boolean {
  const writers = scene.writers.map((it) =>
    it.hasBusyInput || it.echoesInput || grown.includes(it) ? it : { ...it, inputs: [] },
  );
  return findObserverSign({ ...scene, writers }, { ...reader, hasLeft: false }) !== null;
}

/**
 * Returns whether a reader's group reads both the input and the output of another group. An output that is in `grown` is
 * the group's own retry topic instead.
 */
export function isMonitor(
  { writers, readers }: Scene,
  { group }: Reader,
  grown: readonly Writer[],
): boolean {
  const reads = (groupId: string, topic: string): boolean =>
    readers.some((it) => it.group === groupId && it.topic === topic);
  return writers.some((writer) => {
    const output = topicOf(writer.name);
    const isOthersInput = (it: Reader): boolean =>
      writer.inputs.includes(it.name) && reads(group, it.topic) && !reads(it.group, output);
    return reads(group, output) && !grown.includes(writer) && readers.some(isOthersInput);
  });
}
