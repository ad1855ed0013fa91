/** Set operations on the tasks of a streams group. */
import type { TaskIds } from './task-assignor.ts';

export type TaskTest = (subtopologyId: string, task: number) => boolean;

/** Returns a test of whether a task is one of `tasks`. */
export function testFor(tasks: TaskIds): TaskTest {
  const setById = new Map([...tasks].map(([id, numbers]) => [id, new Set(numbers)]));
  return (id, task) => setById.get(id)?.has(task) === true;
}

export function filterTasks(tasks: TaskIds, isKept: TaskTest): TaskIds {
  const kept: Map<string, readonly number[]> = new Map();
  for (const [id, numbers] of tasks) {
    const rest = numbers.filter((task) => isKept(id, task));
    if (rest.length > 0) kept.set(id, rest);
  }
  return kept;
}

export function commonTasks(a: TaskIds, b: TaskIds): TaskIds {
  return filterTasks(a, testFor(b));
}

export function allTasks(a: TaskIds, b: TaskIds): TaskIds {
  const all = new Map(a);
  for (const [id, numbers] of b)
    all.set(
      id,
      [...new Set([...(a.get(id) ?? []), ...numbers])].sort((x, y) => x - y),
    );
  return all;
}
