import type { TopicPartitions } from "./transaction-record";

/**
 * Sets of partitions as in records: topics sorted by name, partitions ascending, without duplicates. A set may have a hundred thousand
 * partitions, so topics that do not change are not copied. Only the second argument may be unsorted.
 */

/** All partitions of both sets. Returns `a` itself if `b` adds nothing. */
export function union(a: readonly TopicPartitions[], b: readonly TopicPartitions[]): readonly TopicPartitions[] {
  const all = byTopic(a);
  let added = false;
  for (const [topic, partitions] of byTopic(b)) {
    const known = all.get(topic) ?? [];
    const merged = ascending([...known, ...partitions]);
    if (merged.length === known.length) continue;
    all.set(topic, merged);
    added = true;
  }
  return added ? listOf(all) : a;
}

/** `a` without the partitions of `b`. Returns `a` itself if they have none in common. */
export function without(a: readonly TopicPartitions[], b: readonly TopicPartitions[]): readonly TopicPartitions[] {
  const all = byTopic(a);
  let removed = false;
  for (const [topic, partitions] of byTopic(b)) {
    const known = all.get(topic);
    if (known === undefined) continue;
    const gone = new Set(partitions);
    const left = known.filter((partition) => !gone.has(partition));
    if (left.length === known.length) continue;
    if (left.length === 0) all.delete(topic);
    else all.set(topic, left);
    removed = true;
  }
  return removed ? listOf(all) : a;
}

export function has(all: readonly TopicPartitions[], topic: string, partition: number): boolean {
  const at = search(all.length, (i) => all[i]!.topic < topic);
  const found = all[at];
  if (found?.topic !== topic) return false;
  const { partitions } = found;
  return partitions[search(partitions.length, (i) => partitions[i]! < partition)] === partition;
}

export function countOf(all: readonly TopicPartitions[]): number {
  return all.reduce((count, { partitions }) => count + partitions.length, 0);
}

/** Binary search: the first index for which `isBefore` is false. */
function search(length: number, isBefore: (index: number) => boolean): number {
  let from = 0;
  let to = length;
  while (from < to) {
    const middle = (from + to) >> 1;
    if (isBefore(middle)) from = middle + 1;
    else to = middle;
  }
  return from;
}

/** Merges topics that occur several times. */
function byTopic(all: readonly TopicPartitions[]): Map<string, readonly number[]> {
  const topics = new Map<string, readonly number[]>();
  const gathered = new Map<string, number[]>();
  for (const { topic, partitions } of all) {
    const known = topics.get(topic);
    if (known === undefined) {
      topics.set(topic, partitions);
      continue;
    }
    let list = gathered.get(topic);
    if (list === undefined) {
      list = [...known];
      gathered.set(topic, list);
      topics.set(topic, list);
    }
    for (const partition of partitions) list.push(partition);
  }
  return topics;
}

function ascending(partitions: readonly number[]): number[] {
  const sorted = new Int32Array(partitions).sort();
  const once: number[] = [];
  for (const partition of sorted) if (partition !== once[once.length - 1]) once.push(partition);
  return once;
}

function listOf(topics: ReadonlyMap<string, readonly number[]>): TopicPartitions[] {
  return [...topics].sort(([a], [b]) => (a < b ? -1 : 1)).map(([topic, partitions]) => ({ topic, partitions }));
}
