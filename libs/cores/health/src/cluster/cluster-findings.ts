// The checks that need only Kafka's protocol, and therefore also work with Apache Kafka.
import type { HealthFinding } from "@moldau/extensions";
import { finding } from "@moldau/problems";
import type { ClusterFigures } from "./cluster-figures";
import type { HealthFacts } from "./health-facts";
import { restoreFindings } from "./restore-findings";
import { storageFindings } from "./tiered-storage";

/** A controller that the leader has not heard from for so long is down or disconnected. */
const SILENT_MS = 5000;
/** The threshold of the alert MoldauDiskAlmostFull. */
const FREE_SHARE_MIN = 0.15;

/** What makes the cluster unavailable. */
export function* outages(facts: HealthFacts, figures: ClusterFigures): Generator<HealthFinding> {
  const { roles, quorum, offlinePartitions: offline, underMinIsrPartitions: underMinIsr } = figures;
  if (roles["broker"] === undefined) yield finding("role-missing", { role: "broker" });
  if (roles["coordinator"] === undefined && facts.nodes.some((node) => node.roles.includes("coordinator")))
    yield finding("no-coordinator", {});
  if (facts.controllerId < 0 && !(quorum && quorum.leaderId >= 0)) yield finding("no-active-controller", {});
  if (quorum && quorum.leaderId < 0) yield finding("no-quorum-leader", {});
  if (offline.length > 0) yield finding("partitions-offline", { names: offline });
  if (facts.pipeline?.hiddenPartitions === "offline") yield finding("hidden-partitions-offline", {});
  if (underMinIsr.length > 0) yield finding("partitions-below-min-isr", { names: underMinIsr });
  const rejecting = figures.fullLogDirs.filter((dir) => rejectsWrites(facts, figures, dir));
  if (rejecting.length > 0) yield finding("disk-full", { dirs: rejecting });
}

/** Whether a full directory has a leader, or the cluster has no other place for a new one. */
function rejectsWrites(
  { logDirs = [], topics }: HealthFacts,
  { fullLogDirs }: ClusterFigures,
  { brokerId, path }: ClusterFigures["fullLogDirs"][number],
): boolean {
  if (fullLogDirs.length === logDirs.flatMap(({ dirs }) => dirs).length) return true;
  const dir = logDirs.find((each) => each.brokerId === brokerId)?.dirs.find((each) => each.path === path);
  const stored = new Set(
    dir?.replicas.flatMap(({ topic, partition, isFuture }) => (isFuture ? [] : `${topic}-${partition}`)),
  );
  return topics.some(({ name, partitions }) =>
    partitions.some(({ partition, leader }) => leader === brokerId && stored.has(`${name}-${partition}`)),
  );
}

/** What leaves the cluster available, but with less redundancy or with unfinished work. */
export function* weaknesses(facts: HealthFacts, figures: ClusterFigures): Generator<HealthFinding> {
  const { roles, quorum, underReplicatedPartitions: lacking } = figures;
  const hosts = new Set(facts.topics.flatMap(({ partitions }) => partitions.flatMap(({ replicas }) => replicas)));
  const missing = [...hosts].filter((id) => !roles["broker"]?.includes(id)).sort((a, b) => a - b);
  if (missing.length > 0) yield finding("brokers-down", { ids: missing });
  if (lacking.length > 0) yield finding("partitions-under-replicated", { names: lacking });
  if (facts.pipeline?.hiddenPartitions === "under-replicated") yield finding("hidden-partitions-under-replicated", {});
  const fullWithoutLeaders = figures.fullLogDirs.filter((dir) => !rejectsWrites(facts, figures, dir));
  if (fullWithoutLeaders.length > 0) yield finding("disk-full-without-leaders", { dirs: fullWithoutLeaders });
  yield* storageFindings(facts.logDirs ?? []);
  const silent =
    quorum?.voters.filter(({ behind, silentMs }) => behind < 0 || silentMs > SILENT_MS).map(({ id }) => id) ?? [];
  if (silent.length > 0) yield finding("controllers-silent", { ids: silent });
  for (const { groupId, records, reason } of facts.stuckDeadLetters ?? [])
    yield finding("dead-letters-waiting", { subject: groupId, records, reason });
  yield* restoreFindings(facts.topics.map(({ name }) => name));
}

/** Reports log directories that are offline or almost full, or whose size is unknown. Tenants are not told the sizes. */
export function* diskFindings({ logDirs = [], isTenant }: HealthFacts): Generator<HealthFinding> {
  if (isTenant) yield finding("disk-space-unknown", {});
  for (const { brokerId, dirs } of logDirs) {
    for (const { path, error, totalBytes, usableBytes } of dirs) {
      const dir = { path, brokerId, subject: String(brokerId) };
      const freeShare = usableBytes / totalBytes;
      if (error !== null) yield finding("disk-offline", { error: error.message, ...dir });
      else if (isTenant) continue;
      else if (totalBytes <= 0) yield finding("disk-space-unknown", { dir, subject: dir.subject });
      else if (freeShare > 0 && freeShare < FREE_SHARE_MIN)
        yield finding("disk-almost-full", { share: freeShare, ...dir });
    }
  }
}

/**
 * Warns if there are topics that the caller may not describe, whose health is therefore unknown. Their replicas still appear in
 * the log directories. This is skipped if the cluster sends `pipeline`, which has its own verdict on those partitions.
 */
export function* hiddenTopicFindings({ pipeline, logDirs = [], topics, nodes }: HealthFacts): Generator<HealthFinding> {
  if (pipeline !== undefined) return;
  const visible = new Set(topics.map(({ name }) => name));
  const replicas = logDirs.flatMap(({ dirs }) => dirs.flatMap((dir) => dir.replicas));
  if (replicas.every(({ topic }) => visible.has(topic))) return;
  const lacksBroker = nodes.some(({ state, roles }) => state === "down" && roles.includes("broker"));
  yield finding(lacksBroker ? "hidden-topics-at-risk" : "hidden-topics", {});
}
