import type { Result, ResultRecord, Scenario } from "../scenario/scenario";

/** Reduces the changelog of each cached session store with final results to what each commit changes in the store. */
export function withNetSessionChanges(result: Result, { steps }: Scenario): Result {
  const topics = { ...result.topics };
  for (const step of steps) {
    if (step.op !== "aggregate" || step.windows?.type !== "session" || !step.emitFinal || !step.store.caching) continue;
    const topic = Object.keys(topics).find((name) => name.endsWith(`-store${step.id}-changelog`));
    if (topic !== undefined) topics[topic] = netChanges(topics[topic]!);
  }
  return { ...result, topics };
}

function netChanges(records: readonly ResultRecord[]): ResultRecord[] {
  const last = new Map(records.map((record) => [`${record[0]} ${record[2]}`, record]));
  const stored = new Set<string | null>();
  return [...last.values()]
    .sort((a, b) => a[0] - b[0] || (a[2]! < b[2]! ? -1 : 1))
    .filter(([, , key, value]) => (value === null ? stored.delete(key) : stored.add(key)));
}
