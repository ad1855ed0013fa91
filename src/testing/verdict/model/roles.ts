/**
 * Answers "is this the test's own client?". No request links a write to its input, so each role is a guess, which comes
 * with its reason and its certainty.
 *
 * - A `feeder` supplies a handler's input, as a test does.
 * - A `handler` is the application: it reads input, or writes what that input causes.
 * - An `observer` is a consumer with which a test checks its results. It need not tolerate a repeat.
 */

import { shapeOf } from './name-matcher.ts';
import type { Input } from './open-write.ts';
import { type Reader, type Scene, type Traffic, topicOf, type Writer } from './traffic.ts';

type RoleReason =
  /** `--expect-keys` or `--expect-values` names the topic. */
  | 'declared'
  /** The writer has stored more when its input was repeated. */
  | 'growsWithRepeat'
  /** The writer has stored all its records, or has not, in a run that withheld its supposed input. */
  | 'needsNoInput'
  | 'needsInput'
  /** The run has one flow of records, and the writer is downstream in it. */
  | 'endsSingleFlow'
  /** The first write came while a group had uncommitted records. */
  | 'followsBusyRead'
  /** The first write came after a group had read records, and had committed them. */
  | 'followsRead'
  /** A write has followed the reader's records. */
  | 'precedesWrite'
  /** No read came before the first write, and a group that is no observer reads the topic. */
  | 'feedsGroup'
  | 'leavesWithoutCommit'
  /** The group reads only the output of other groups. */
  | 'readsOnlyOutput'
  /** The same, except that a later test wrote its input while the reader was still running. */
  | 'outlivesTest'
  /** The group reads both the input and the output of another group. */
  | 'monitorsGroup'
  | 'noSign';

export type Role = {
  readonly name: 'feeder' | 'handler' | 'observer' | 'unknown';
  readonly reason: RoleReason;
  readonly certainty: 'certain' | 'likely' | 'possible';
};

const ROLES: Readonly<Record<RoleReason, readonly [Role['name'], Role['certainty']]>> = {
  declared: ['handler', 'certain'],
  growsWithRepeat: ['handler', 'certain'],
  needsNoInput: ['feeder', 'certain'],
  needsInput: ['handler', 'likely'],
  endsSingleFlow: ['handler', 'certain'],
  followsBusyRead: ['handler', 'likely'],
  followsRead: ['handler', 'possible'],
  precedesWrite: ['handler', 'possible'],
  feedsGroup: ['feeder', 'likely'],
  leavesWithoutCommit: ['observer', 'likely'],
  readsOnlyOutput: ['observer', 'likely'],
  outlivesTest: ['observer', 'possible'],
  monitorsGroup: ['observer', 'possible'],
  noSign: ['unknown', 'possible'],
};

/** What a run with a fault has shown about a writer. */
export type Lesson = Extract<RoleReason, 'growsWithRepeat' | 'needsNoInput' | 'needsInput'>;

/** What a run with a repeat has shown: the writers that stored more, and whether a second copy in the topic caused it. */
type Repeat = { readonly grown: readonly Writer[]; readonly isCopy: boolean };

/** An input, an output and a side output. More writers suggest a suite whose consumers outlive their tests. */
const FLOW_WRITERS_MAX = 3;

/** Two kinds of observers look like handlers until a repeat has shown that they cause no output. */
export function roleOfReader(scene: Scene, reader: Reader, repeat?: Repeat): Role {
  const first = roleFor(readerReason(scene, reader));
  if (repeat === undefined || first.name === 'observer') return first;
  if (outlivesTest(scene, reader, repeat.grown)) return roleFor('outlivesTest');
  // A second copy reaches every group, so the output that it causes may be any group's.
  return isMonitor(scene, reader, repeat.isCopy ? [] : repeat.grown)
    ? roleFor('monitorsGroup')
    : first;
}

export function roleOfWriter(scene: Scene, writer: Writer, lesson: Lesson | undefined): Role {
  if (scene.outputs.includes(topicOf(writer.name))) return roleFor('declared');
  if (lesson !== undefined) return roleFor(lesson);
  if (isOutputOfSingleFlow(writer, scene)) return roleFor('endsSingleFlow');
  if (writer.hasBusyInput) return roleFor('followsBusyRead');
  if (followsRead(writer)) return roleFor('followsRead');
  return roleFor(feedsGroup(scene, writer) ? 'feedsGroup' : 'noSign');
}

export function isObserver(scene: Scene, reader: Reader): boolean {
  return roleOfReader(scene, reader).name === 'observer';
}

/** Returns whether a writer can be a handler's at all. Faults aim at every such writer, and the verdict asks for more. */
export function followsRead({ inputs }: Writer): boolean {
  return inputs.length > 0;
}

/** Returns whether a writer seems to be a test that supplies a handler's input with acks=0, which is kafka-go's default. */
export function isCarelessFeeder(scene: Scene, writer: Writer): boolean {
  return !writer.hasAcks && feedsGroup(scene, writer);
}

/** Recognizes a feeder within one run, as the audit must: it has written input that another client consumes. */
export function feedsAnotherClient(
  clientId: string,
  inputs: readonly Input[],
  hasWritten: (topic: string) => boolean,
): boolean {
  return inputs.some(
    ({ owner, progress }) =>
      hasWritten(progress.history.name.topic) && owner.member.clientId !== clientId,
  );
}

/**
 * Returns whether a test's input may pass for an output, with a wrong verdict: a failed write would count as a loss, and
 * its reader would get no faults. Tests that run in parallel, or share a consumer, write their input after another test's
 * read. The difference shows in a run in which no group gets any record, because an output does not appear in it.
 * `outputs` has the topics that the user has named as outputs.
 */
export function mayMistakeInput(traffic: Traffic, outputs: readonly string[]): boolean {
  return traffic.writers.some((writer) => {
    const { name, inputs, hasAcks, hasBusyInput, echoesInput } = writer;
    const topic = topicOf(name);
    const isRelay = echoesInput && isSingleFlow(traffic);
    return (
      inputs.length > 0 &&
      !outputs.includes(topic) &&
      mayFeedGroup(traffic, writer) &&
      (!hasAcks || (hasBusyInput && !isRelay))
    );
  });
}

/** Returns `usual` without the inputs of each writer that has also written in `starved`, the run without deliveries. */
export function withoutFalseInputs(usual: Traffic, starved: Traffic | undefined): Traffic {
  const uncaused = (starved?.writers ?? []).filter((it) => it.inputs.length === 0);
  return {
    ...usual,
    writers: usual.writers.map((it) =>
      isAmong(uncaused, it, usual)
        ? { ...it, inputs: [], hasBusyInput: false, echoesInput: false }
        : it,
    ),
  };
}

/** Returns whether `others`, which are writers of another run, have stored all records of a writer of `usual`. */
export function isAmong(
  others: readonly Writer[],
  { name, hasAcks }: Writer,
  usual: Traffic,
): boolean {
  const isNamed = others.some((it) => it.name === name);
  const isLike = (it: Writer): boolean =>
    isNamed ? it.name === name : shapeOf(it.name) === shapeOf(name);
  // An output is missing from the count if it shares its name with an input, or the shape of its random name. A write with
  // acks=0 needs no full count, because the report names each such input.
  const countOf = (writers: readonly Writer[]): number =>
    writers.filter(isLike).reduce((sum, it) => sum + (hasAcks ? it.recordCount : 1), 0);
  return countOf(others) >= Math.max(1, countOf(usual.writers));
}

/** Returns whether a group reads a writer's topic and commits, as it would if the writer were a test that feeds it. */
export function mayFeedGroup({ readers }: Traffic, { name }: Writer): boolean {
  return readers.some((it) => it.topic === topicOf(name) && !leavesWithoutCommit(it));
}

/** Returns whether a writer follows no read, and supplies no group that is known to be a handler. */
export function isSource(scene: Scene, writer: Writer): boolean {
  const isHandler = (it: Reader): boolean => roleOfReader(scene, it).name === 'handler';
  return (
    !followsRead(writer) &&
    !scene.readers.some((it) => it.topic === topicOf(writer.name) && isHandler(it))
  );
}

function roleFor(reason: RoleReason): Role {
  const [name, certainty] = ROLES[reason];
  return { name, reason, certainty };
}

function readerReason({ writers, readers, inputs, outputs }: Scene, reader: Reader): RoleReason {
  if (inputs.includes(reader.topic)) return 'declared';
  if (writers.some((it) => it.inputs.includes(reader.name))) return 'precedesWrite';
  if (leavesWithoutCommit(reader)) return 'leavesWithoutCommit';
  const readsOutput = ({ topic }: Reader): boolean =>
    outputs.includes(topic) || writers.some((it) => it.hasBusyInput && topicOf(it.name) === topic);
  return readers.filter(({ group }) => group === reader.group).every(readsOutput)
    ? 'readsOnlyOutput'
    : 'noSign';
}

function leavesWithoutCommit({ commits, hasLeft }: Reader): boolean {
  return commits === 'never' && hasLeft;
}

/** Judges the reader again, without the writes that nothing but their time links to a read. */
function outlivesTest(scene: Scene, reader: Reader, grown: readonly Writer[]): boolean {
  const writers = scene.writers.map((it) =>
    it.hasBusyInput || it.echoesInput || grown.includes(it) ? it : { ...it, inputs: [] },
  );
  return isObserver({ ...scene, writers }, { ...reader, hasLeft: false });
}

/**
 * Returns whether a reader's group reads both the input and the output of another group. An output that is in `grown` is
 * the group's own retry topic instead.
 */
function isMonitor(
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

function feedsGroup(scene: Scene, writer: Writer): boolean {
  const topic = topicOf(writer.name);
  return (
    !followsRead(writer) && scene.readers.some((it) => it.topic === topic && !isObserver(scene, it))
  );
}

function isSingleFlow({ writers }: Traffic): boolean {
  return (
    writers.length <= FLOW_WRITERS_MAX && writers.filter((it) => it.inputs.length === 0).length <= 1
  );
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
