/** Compares task assignments with those of Apache Kafka's assignor (test/fixtures/groups/streams). */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import {
  assignTasks,
  NO_TASKS,
  type TaskAssignorMember,
  type TaskAssignorOutput,
  type TaskIds,
} from '../../../../../src/broker/core/group/streams/task-assignor.ts';

type Answer = {
  readonly story: number;
  readonly standbyReplicas: number;
  /** For each subtopology: the number of tasks, and 1 if it is stateful. */
  readonly subtopologies: Record<string, [number, number]>;
  readonly processByMember: Record<string, string>;
  /** The reported offsets, by member, subtopology and partition. */
  readonly offsetsByMember: Record<string, Record<string, Record<string, number>>>;
  readonly tasksByMember: Record<string, string>;
};

const file = new URL('../../../../fixtures/groups/streams/tasks.jsonl.gz', import.meta.url);
const ANSWERS: Answer[] = gunzipSync(readFileSync(file))
  .toString()
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line));

function print(ids: TaskIds): string {
  return [...ids].flatMap(([id, tasks]) => tasks.map((task) => `${id}_${task}`)).join(' ');
}

function offsetsOf(answer: Answer, memberId: string): TaskAssignorMember['taskOffsets'] {
  return Object.entries(answer.offsetsByMember[memberId] ?? {}).flatMap(
    ([subtopologyId, offsets]) =>
      Object.entries(offsets).map(([task, offset]) => ({
        subtopologyId,
        partition: Number(task),
        offset,
      })),
  );
}

function subtopologiesOf(
  answer: Pick<Answer, 'subtopologies'>,
): Map<string, { numberOfTasks: number; isStateful: boolean }> {
  return new Map(
    Object.entries(answer.subtopologies)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([id, [numberOfTasks, state]]) => [id, { numberOfTasks, isStateful: state === 1 }]),
  );
}

it('assigns the same tasks as Apache Kafka', () => {
  let story = -1;
  let targets: TaskAssignorOutput = new Map();
  for (const answer of ANSWERS) {
    if (answer.story !== story) targets = new Map();
    story = answer.story;
    const members = Object.entries(answer.processByMember);
    targets = assignTasks({
      memberById: new Map(
        members.map(([id, processId]) => [
          id,
          { processId, tasks: targets.get(id) ?? NO_TASKS, taskOffsets: offsetsOf(answer, id) },
        ]),
      ),
      subtopologyById: subtopologiesOf(answer),
      standbyReplicas: answer.standbyReplicas,
    });
    const given = [...targets].map(([id, { active, standby }]) => [
      id,
      `${print(active)}|${print(standby)}`,
    ]);
    expect(Object.fromEntries(given), `story ${story}`).toEqual(answer.tasksByMember);
  }
  expect(story).toBe(23);
});

it('assigns no tasks in an empty group', () => {
  const subtopologyById = subtopologiesOf({ subtopologies: { 0: [3, 1] } });
  expect(assignTasks({ memberById: new Map(), subtopologyById, standbyReplicas: 1 }).size).toBe(0);
});
