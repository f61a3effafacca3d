import { KafkaError } from "@moldau/base";
import type { Admin } from "@moldau/client";
import { hasCode } from "./errors";

/** The configuration keys of KIP-73: rates of brokers, and throttled replicas of topics. Kafka's tool uses the same. */
const RATES = ["leader.replication.throttled.rate", "follower.replication.throttled.rate"] as const;
const SOURCES = "leader.replication.throttled.replicas";
const TARGETS = "follower.replication.throttled.replicas";

/** A partition that is being copied. */
export interface ThrottledCopy {
  topic: string;
  partition: number;
  sources: readonly number[];
  destinations: readonly number[];
}

/**
 * Limits the rate of these copies, into and out of each participating broker; other replication is not affected. Replaces earlier
 * values of these keys.
 */
export async function throttleCopies(admin: Admin, copies: readonly ThrottledCopy[], bytesPerS: number): Promise<void> {
  for (const topic of new Set(copies.map((copy) => copy.topic))) {
    const list = (side: "sources" | "destinations"): string =>
      copies
        .filter((copy) => copy.topic === topic)
        .flatMap((copy) => copy[side].map((id) => `${copy.partition}:${id}`))
        .sort()
        .join(",");
    await admin.alterConfigs(
      { type: "topic", name: topic },
      { [SOURCES]: list("sources"), [TARGETS]: list("destinations") },
    );
  }
  const rates = Object.fromEntries(RATES.map((key) => [key, String(bytesPerS)]));
  for (const id of new Set(copies.flatMap(({ sources, destinations }) => [...sources, ...destinations]))) {
    await admin.alterConfigs({ type: "broker", name: String(id) }, rates);
  }
}

/** `ConfigEntry.source` of a value that is set for the resource itself. */
const OWN_SOURCE = { topic: 1, broker: 2 } as const;

/** Reads the values that `throttleCopies` would replace. The returned function puts them back. */
export async function saveThrottles(admin: Admin, copies: readonly ThrottledCopy[]): Promise<() => Promise<void>> {
  const brokers = new Set(copies.flatMap(({ sources, destinations }) => [...sources, ...destinations]));
  const save = async (type: "topic" | "broker", name: string, keys: readonly string[]) => {
    const own = (await admin.describeConfigs({ type, name })).filter(({ source }) => source === OWN_SOURCE[type]);
    const values = Object.fromEntries(keys.map((key) => [key, own.find((each) => each.name === key)?.value ?? null]));
    return { resource: { type, name }, values };
  };
  const saved = await Promise.all([
    ...[...brokers].map((id) => save("broker", String(id), RATES)),
    ...[...new Set(copies.map(({ topic }) => topic))].map((name) => save("topic", name, [SOURCES, TARGETS])),
  ]);
  return async () => {
    for (const { resource, values } of saved) {
      await admin.alterConfigs(resource, values).catch((error: unknown) => {
        if (!hasCode(error, KafkaError.UNKNOWN_TOPIC_OR_PARTITION)) throw error;
      });
    }
  };
}

/** Removes the throttles of brokers. `otherRates`: further keys to remove. */
export async function unthrottleBrokers(
  admin: Admin,
  brokers: Iterable<number>,
  otherRates: readonly string[] = [],
): Promise<void> {
  const none = Object.fromEntries([...RATES, ...otherRates].map((key) => [key, null]));
  for (const id of brokers) await admin.alterConfigs({ type: "broker", name: String(id) }, none);
}

/** Removes the lists of throttled replicas of topics. */
export async function unthrottleTopics(admin: Admin, topics: Iterable<string>): Promise<void> {
  for (const name of topics) {
    try {
      await admin.alterConfigs({ type: "topic", name }, { [SOURCES]: null, [TARGETS]: null });
    } catch (error) {
      // The topic may have been deleted meanwhile.
      if (!hasCode(error, KafkaError.UNKNOWN_TOPIC_OR_PARTITION)) throw error;
    }
  }
}
