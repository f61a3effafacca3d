// Creates and configures the topics of a capture. A capture is a source connector that keeps one compacted topic equal to each
// table of a database. One more topic holds its commit marks: records with the end offsets of the table topics after a commit
// of the database.
import { readCleanupPolicy } from "@moldau/base";
import { commitsTopicOf, type CommitMark, parseCommitMark } from "@moldau/extensions";
import { forEachLimited } from "@moldau/timers";
import type { Connector } from "../connector/connector";
import { unlessForbidden } from "../connector/failures";
import { ensureTopic, partitionsOf, rangesOf, readRanges } from "../connector/topics";

/** Larger rows are rare, and several copies of one must fit into the memory of a task. */
const RECORD_BYTES_MAX = 32 << 20;
const TOPICS_AT_ONCE = 16;
const HOUR_MS = 3_600_000;
const DELETE_RETENTION = "delete.retention.ms";

const TABLE_TOPIC = {
  "cleanup.policy": "compact",
  "max.message.bytes": String(RECORD_BYTES_MAX),
  // A reader that lags by less than this sees every event, and therefore the exact state at every commit.
  "min.compaction.lag.ms": String(HOUR_MS),
  // A sink can stand still for any time, and its offsets may expire meanwhile. Raising this value only when a reader is behind
  // would be too late, because the first compaction fixes the end of a tombstone (KIP-534). No value means "unlimited".
  [DELETE_RETENTION]: String(100 * 365 * 24 * HOUR_MS),
  // The active segment is never compacted.
  "segment.ms": String(24 * HOUR_MS),
};
const MARKS_TOPIC = { "cleanup.policy": "compact", "segment.bytes": String(16 << 20), "segment.ms": String(HOUR_MS) };

export function marksTopicOf({ context }: Connector): string {
  return commitsTopicOf(context.config["topic.prefix"] as string);
}

/**
 * Returns the settings for a table's topic. The connector's `topic.creation.*` keys can replace all settings but the cleanup
 * policy.
 */
function settingsOf({ topicGroups }: Connector, name: string) {
  const { partitions = -1, replicationFactor = -1, configs } = topicGroups.find((each) => each.matches(name)) ?? {};
  return {
    name,
    partitions: Math.max(1, partitions),
    replicationFactor,
    configs: { ...TABLE_TOPIC, ...configs, "cleanup.policy": "compact" },
  };
}

/**
 * Creates the topic for commit marks. Returns false if the principal lacks the permission, and the capture then runs without
 * marks. Only views need them, and a principal's ACLs may cover only the table topics.
 */
export async function createMarksTopic(connector: Connector): Promise<boolean> {
  const settings = settingsOf(connector, marksTopicOf(connector));
  const created = ensureTopic(connector.admin, { ...settings, partitions: 1, configs: MARKS_TOPIC });
  return (await unlessForbidden(created.then(() => true))) ?? false;
}

export function warnOfMissingMarks(connector: Connector): void {
  connector.scope.log.warn(
    `The capture may not use the topic ${marksTopicOf(connector)}, so views cannot follow its commits. Give its principal the permissions Create, Read and Write on that topic, and restart it.`,
  );
}

export function warnOfFixedSettings({ scope }: Connector, topic: string): void {
  scope.log.warn(
    `The capture may not change the settings of the topic ${topic}, so its records may expire. Give its principal the permissions DescribeConfigs and AlterConfigs on that topic.`,
  );
}

/**
 * Creates the topics that are missing. Existing topics get the settings of a capture if they are not compacted, or are in
 * `adopted` because the capture has not used them before. A shortened retention of tombstones is restored. Returns the topics
 * whose settings the principal may not change.
 */
export async function prepareTopics(
  connector: Connector,
  { topics, adopted }: { topics: readonly string[]; adopted: ReadonlySet<string> },
): Promise<string[]> {
  const { admin, scope } = connector;
  const existing = new Set((await admin.listTopics()).map(({ name }) => name));
  const present = topics.filter((name) => existing.has(name));
  const policies = await unlessForbidden(admin.topicConfigValues(present, "cleanup.policy"));
  const retentions = await unlessForbidden(admin.topicConfigValues(present, DELETE_RETENTION));
  const unalterable: string[] = [];
  const alter = async (name: string, configs: Record<string, string>): Promise<boolean> => {
    const isAllowed = await unlessForbidden(admin.alterConfigs({ type: "topic", name }, configs).then(() => true));
    if (!isAllowed) unalterable.push(name);
    return isAllowed ?? false;
  };
  await forEachLimited(topics, TOPICS_AT_ONCE, async (name) => {
    const settings = settingsOf(connector, name);
    scope.usesTopic(name);
    if (!existing.has(name)) return ensureTopic(admin, settings);
    // A principal that may not see the settings can still run the topics that it has created.
    if (!readCleanupPolicy(policies?.get(name) ?? "compact").onlyCompacts || adopted.has(name))
      return void (await alter(name, settings.configs));
    const found = retentions?.get(name);
    const wanted = settings.configs[DELETE_RETENTION];
    if (Number(found) < Number(wanted)) {
      const isRestored = await alter(name, { [DELETE_RETENTION]: wanted });
      if (isRestored)
        scope.log.warn(
          `The capture has restored ${DELETE_RETENTION} of ${name}, which was ${found}. A sink that was behind may have missed deletes; check it with moldau connect verify --sink. To keep a shorter time, set topic.creation.default.${DELETE_RETENTION} in the capture.`,
        );
    }
  });
  return unalterable;
}

/** Returns the capture's last commit mark, or undefined if it has written none. */
export async function lastMark(connector: Connector): Promise<CommitMark | undefined> {
  const { admin, clients, scope } = connector;
  const ranges = await rangesOf(admin, await partitionsOf(admin, marksTopicOf(connector)), "read_committed");
  const last = ranges.map((range) => ({ ...range, start: Math.max(range.start, range.end - 1) }));
  for await (const [record] of readRanges(clients.consumer, last, scope.signal))
    return parseCommitMark(Buffer.from(record!.value ?? []).toString());
  return undefined;
}
