/** A task's name, as Kafka prints it and uses it in record keys: `orders-0`. */
export type TaskId = string;

export const taskIdOf = (connector: string, task: number): TaskId => `${connector}-${task}`;

/**
 * Splits a task's id at its last dash, because a connector's name may contain dashes.
 * @throws if the id does not end in a task number
 */
export function parseTaskId(id: TaskId): { connector: string; task: number } {
  const match = /^(.*)-(\d+)$/s.exec(id);
  if (match === null) throw new Error(`${id} is not the name of a task`);
  return { connector: match[1]!, task: Number(match[2]) };
}
