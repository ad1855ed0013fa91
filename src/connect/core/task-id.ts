/** A task's id as Apache Kafka prints it: the connector's name, a hyphen and the task's number. */
export type TaskId = string;

export function taskId(connector: string, task: number): TaskId {
  return `${connector}-${task}`;
}

export function parseTaskId(id: TaskId): { readonly connector: string; readonly task: number } {
  const hyphen = id.lastIndexOf('-');
  return { connector: id.slice(0, hyphen), task: Number(id.slice(hyphen + 1)) };
}
