import type { Result, ResultRecord, Scenario } from "../scenario/scenario";

/**
 * Turns Java's changelogs of versioned stores into those that Moldau must write: without rejected versions, and with the latest version
 * of a key repeated after each older one. Java's own changelogs lose the latest version when they are compacted.
 */
export function withCompactableVersions(result: Result, { steps }: Scenario): Result {
  const topics = { ...result.topics };
  for (const step of steps) {
    const isProcessor = "storeType" in step && step.storeType === "versioned";
    const store = "store" in step ? step.store : undefined;
    const historyMs = isProcessor ? (store?.retentionMs ?? 0) : store?.historyMs;
    const topic = Object.keys(topics).find((name) => name.endsWith(`-store${step.id}-changelog`));
    if (historyMs !== undefined && topic !== undefined) topics[topic] = compactable(topics[topic]!, historyMs);
  }
  return { ...result, topics };
}

function compactable(records: readonly ResultRecord[], historyMs: number): ResultRecord[] {
  const latest = new Map<string | null, ResultRecord>();
  let observedMs = -1;
  return records.flatMap((record): ResultRecord[] => {
    const [event, timestampMs, key] = record;
    if (timestampMs! < observedMs - historyMs) return [];
    observedMs = Math.max(observedMs, timestampMs!);
    const [, latestMs, ...rest] = latest.get(key) ?? record;
    if (latestMs! > timestampMs!) return [record, [event, latestMs, ...rest]];
    latest.set(key, record);
    return [record];
  });
}
