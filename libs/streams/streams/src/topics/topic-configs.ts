import { isDeepStrictEqual } from "node:util";
import { hasCode, KafkaError, readCleanupPolicy } from "@moldau/base";
import type { Admin } from "@moldau/client";
import type { InternalTopic } from "@moldau/topology";
import type { StreamsWarning } from "../api/status";
import { asError, isTransient } from "../errors";

export type TopicConfigs = ReadonlyMap<string, string | null>;

/** Kafka's default of `delete.retention.ms`. */
const TOMBSTONE_MS = 86_400_000;
/** If one of these values is lower than a store needs, its changelog loses records that the store still has. */
const DURATIONS = ["retention.ms", "min.compaction.lag.ms"];

/** Returns an empty result if this user may not read the configuration. */
export async function readConfigs(admin: Admin, name: string): Promise<TopicConfigs> {
  const entries = await admin.describeConfigs({ type: "topic", name }).catch((error: unknown) => {
    if (hasCode(error, KafkaError.TOPIC_AUTHORIZATION_FAILED, KafkaError.UNKNOWN_TOPIC_OR_PARTITION)) return [];
    throw error;
  });
  return new Map(entries.map((entry) => [entry.name, entry.value]));
}

/** How long a tombstone stays in the topic at least. */
export function tombstoneMsOf(configs: TopicConfigs): number {
  // A policy that cannot be read may be compaction.
  if (!readCleanupPolicy(configs.get("cleanup.policy") ?? "compact").compacts) return Infinity;
  return Number(configs.get("delete.retention.ms") ?? TOMBSTONE_MS);
}

/** Checks an internal topic that exists already, and extends the retention of a changelog whose window or history has grown. */
export async function fitConfigs(
  { name, configs, store }: InternalTopic & { readonly store?: unknown },
  { admin, warn }: { readonly admin: Admin; readonly warn: (code: StreamsWarning["code"], message: string) => void },
): Promise<void> {
  const found = await readConfigs(admin, name);
  // A topic gets a wrong policy, for example, when a producer creates it automatically.
  const policy = found.get("cleanup.policy");
  const expected = configs["cleanup.policy"];
  if (policy && expected && !isDeepStrictEqual(readCleanupPolicy(policy), readCleanupPolicy(expected))) {
    warn(
      "TOPICS",
      `The internal topic ${name} has cleanup.policy=${policy}, and may lose records. Set it to ${expected}.`,
    );
  }
  for (const key of store === undefined ? [] : DURATIONS) {
    const actual = found.get(key);
    const needs = configs[key];
    if (!actual || !needs || durationOf(actual) >= durationOf(needs)) continue;
    const outcome = await admin.alterConfigs({ type: "topic", name }, { [key]: needs }).then(
      () => "The value was raised.",
      (error: unknown) => {
        if (isTransient(error)) throw error;
        return `Raise it, or a restoration can lose records. The application failed to: ${asError(error).message}`;
      },
    );
    warn("TOPICS", `The changelog ${name} has ${key}=${actual}, but its store needs ${needs}. ${outcome}`);
  }
}

function durationOf(value: string): number {
  return Number(value) < 0 ? Infinity : Number(value);
}
