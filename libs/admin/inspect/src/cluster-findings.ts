// The checks that need only Kafka's protocol, and therefore also work with Apache Kafka.
import { countText as count } from "@moldau/base";
import { type HealthFinding, restoreFindings } from "@moldau/extensions";
import type { ClusterFigures } from "./cluster-figures";
import type { HealthFacts } from "./health-facts";
import { storageProblemsOf } from "./tiered-storage";

/** A controller that the leader has not heard from for so long is down or disconnected. */
const SILENT_MS = 5000;
/** The threshold of the alert MoldauDiskAlmostFull. */
const FREE_SHARE_MIN = 0.15;

const finding =
  (level: HealthFinding["level"]) =>
  (check: HealthFinding["check"], message: string, subject = ""): HealthFinding => ({ check, level, subject, message });
const [unhealthy, degraded] = [finding("unhealthy"), finding("degraded")];

/** What makes the cluster unavailable. */
export function* outages(facts: HealthFacts, figures: ClusterFigures): Generator<HealthFinding> {
  const { roles, quorum, offlinePartitions: offline, underMinIsrPartitions: underMinIsr, fullLogDirs } = figures;
  if (roles["broker"] === undefined) yield unhealthy("brokers", "no broker is up");
  if (roles["coordinator"] === undefined && facts.nodes.some((node) => node.roles.includes("coordinator")))
    yield unhealthy("coordinators", "no coordinator is running: groups and transactions are unavailable");
  if (facts.controllerId < 0 && !(quorum && quorum.leaderId >= 0))
    yield unhealthy("controllers", "no controller is active");
  if (quorum && quorum.leaderId < 0) yield unhealthy("controllers", "the controller quorum has no leader");
  if (offline.length > 0)
    yield unhealthy("replication", `${count(offline.length, "partition")} offline: ${listed(offline)}`);
  if (facts.pipeline?.hiddenPartitions === "offline")
    yield unhealthy("replication", "partitions that this user may not describe are offline");
  if (underMinIsr.length > 0)
    yield unhealthy(
      "replication",
      `${count(underMinIsr.length, "partition")} below min.insync.replicas: ${listed(underMinIsr)}`,
    );
  const where = fullLogDirs.map(({ brokerId, path }) => `${path} of broker ${brokerId}`);
  if (where.length > 0)
    yield unhealthy(
      "disks",
      `${count(where.length, "disk")} full, so writes are rejected until space is freed: ${listed(where)}`,
    );
}

/** What leaves the cluster available, but with less redundancy or with unfinished work. */
export function* weaknesses(facts: HealthFacts, figures: ClusterFigures): Generator<HealthFinding> {
  const { roles, quorum, underReplicatedPartitions: lacking } = figures;
  const hosts = new Set(facts.topics.flatMap(({ partitions }) => partitions.flatMap(({ replicas }) => replicas)));
  const missing = [...hosts].filter((id) => !roles["broker"]?.includes(id)).sort((a, b) => a - b);
  if (missing.length > 0)
    yield degraded("brokers", `${count(missing.length, "node")} with replicas not running: ${missing.join(", ")}`);
  if (lacking.length > 0)
    yield degraded("replication", `${count(lacking.length, "partition")} under-replicated: ${listed(lacking)}`);
  if (facts.pipeline?.hiddenPartitions === "under-replicated")
    yield degraded("replication", "partitions that this user may not describe are under-replicated");
  for (const problem of storageProblemsOf(facts.logDirs ?? [])) yield degraded("bucket", problem);
  const silent =
    quorum?.voters.filter(({ behind, silentMs }) => behind < 0 || silentMs > SILENT_MS).map(({ id }) => id) ?? [];
  if (silent.length > 0)
    yield degraded("controllers", `${count(silent.length, "controller")} not responding: ${silent.join(", ")}`);
  for (const { groupId, records, reason } of facts.stuckDeadLetters ?? [])
    yield degraded(
      "queues",
      `share group ${groupId} cannot write ${count(records, "dead letter")}: ${reason}`,
      groupId,
    );
  yield* restoreFindings(facts.topics.map(({ name }) => name));
}

export function* diskFindings({ logDirs = [] }: HealthFacts): Generator<HealthFinding> {
  for (const { brokerId, dirs } of logDirs) {
    for (const { path, error, totalBytes, usableBytes } of dirs) {
      const [where, subject] = [`${path} of broker ${brokerId}`, String(brokerId)];
      const share = usableBytes / totalBytes;
      if (error !== null) yield degraded("disks", `${where} is offline: ${error.message}`, subject);
      else if (totalBytes <= 0)
        yield finding("unsupported")("disks", `${where} does not report its free space`, subject);
      else if (share > 0 && share < FREE_SHARE_MIN)
        yield finding("warning")(
          "disks",
          `only ${(100 * share).toFixed(1)} % of the disk is free for ${where}`,
          subject,
        );
    }
  }
}

/** A cluster that does not judge hidden partitions itself still reveals them in its log directories. */
export function* hiddenTopicFindings({ pipeline, logDirs = [], topics, nodes }: HealthFacts): Generator<HealthFinding> {
  if (pipeline !== undefined) return;
  const visible = new Set(topics.map(({ name }) => name));
  const replicas = logDirs.flatMap(({ dirs }) => dirs.flatMap((dir) => dir.replicas));
  if (replicas.every(({ topic }) => visible.has(topic))) return;
  const lacksBroker = nodes.some(({ state, roles }) => state === "down" && roles.includes("broker"));
  const message = `${lacksBroker ? "a broker is down, and " : ""}this user may not describe all topics`;
  yield finding(lacksBroker ? "unreachable" : "unsupported")("replication", message);
}

export function listed(names: readonly string[]): string {
  return names.length <= 5 ? names.join(", ") : `${names.slice(0, 5).join(", ")} and ${names.length - 5} more`;
}
