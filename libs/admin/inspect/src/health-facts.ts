// Collects the facts for `moldau cluster health` with admin requests. A request that fails becomes a finding in `gaps`, so that
// it never looks like a passed check. The pipeline is Moldau's own report on its processes, applications and connectors.
import { hasCode, KafkaError } from "@moldau/base";
import { HEALTH_CHECKS, type HealthCheckName, type HealthFinding, type MirrorStatus } from "@moldau/extensions";
import type { Admin, BrokerLogDirs, TopicDescription } from "@moldau/client";
import { withinOrThrow } from "@moldau/timers";
import { assessHealth, type Health, type HealthFacts, type HealthOptions } from "@moldau/health";
import { findingsFor } from "@moldau/problems";
import { findStuckDeadLetters } from "./stuck-dead-letters";

/** A broker that was just killed is still listed, and must not delay the verdict for long. */
const BROKER_WAIT_MS = 4_000;
/** The longest wait for details without which a result is still correct. */
const DETAILS_WAIT_MS = 2_000;
/** Kafka's protocol has no requests for these checks. */
const PIPELINE_CHECKS = HEALTH_CHECKS.slice(HEALTH_CHECKS.indexOf("processes"));

/** Asks a cluster for the facts and assesses them. */
export async function examineHealth(admin: Admin, options?: HealthOptions): Promise<Health> {
  return assessHealth(await readHealthFacts(admin), options);
}

export async function readHealthFacts(admin: Admin): Promise<HealthFacts & { topics: TopicDescription[] }> {
  const gaps: HealthFinding[] = [];
  const noteGap = (checks: readonly HealthCheckName[], what: string) => (error: Error) => {
    const failure = { what, error: error.message };
    if (hasCode(error, KafkaError.CLUSTER_AUTHORIZATION_FAILED)) gaps.push(...findingsFor(checks, "check-denied", {}));
    else if (hasCode(error, KafkaError.UNSUPPORTED_VERSION))
      gaps.push(...findingsFor(checks, "check-unsupported", { failure }));
    else gaps.push(...findingsFor(checks, "check-failed", failure));
    return undefined;
  };
  // A connection serves its requests in order, so those that wait for a lost controller come last.
  const topics = await admin.describeTopics();
  const pipeline = await admin.describePipeline().catch(noteGap(PIPELINE_CHECKS, "the pipeline"));
  if (pipeline === undefined && gaps.length === 0) gaps.push(...findingsFor(PIPELINE_CHECKS, "check-unsupported", {}));
  const mirrors = pipeline?.counts.mirrors ? await readMirrors(admin) : [];
  const underReplicated = topics.filter((topic) =>
    topic.partitions.some(({ isr, replicas }) => isr.length < replicas.length),
  );
  const values = await admin
    .topicConfigValues(
      underReplicated.map(({ name }) => name),
      "min.insync.replicas",
    )
    .catch(() => []);
  const [cluster, reassigning] = await Promise.all([admin.describeNodes(), admin.listReassignments().catch(() => [])]);
  const brokers = cluster.nodes.filter(({ state, roles }) => state === "up" && roles.includes("broker"));
  const logDirs = await Promise.all(
    brokers.map(({ nodeId }) =>
      responseWithin(BROKER_WAIT_MS, admin.describeLogDirs([nodeId])).catch(
        noteGap(["disks", "bucket"], `the disks of broker ${nodeId}`),
      ),
    ),
  );
  // The sizes of disks are hidden from a tenant's users, so only a missing size is a reason to ask for the tenant.
  const lacksSizes = logDirs.flat().some((broker) => broker?.dirs.some(({ totalBytes }) => totalBytes < 0));
  return {
    ...cluster,
    isTenant: lacksSizes && (await admin.ownTenant().catch(() => undefined)) !== undefined,
    topics,
    reassigning,
    minInSync: new Map([...values].map(([name, value]) => [name, Number(value)])),
    logDirs: logDirs.flatMap((each) => each ?? []),
    stuckDeadLetters: await responseWithin(DETAILS_WAIT_MS, findStuckDeadLetters(admin, topics)).catch(() => []),
    balancer: await responseWithin(DETAILS_WAIT_MS, admin.describeBalancer()).catch(() => undefined),
    replicas: await responseWithin(DETAILS_WAIT_MS, admin.compareReplicas()).catch(() => undefined),
    mirrors,
    pipeline,
    gaps,
  };
}

function readMirrors(admin: Admin): Promise<MirrorStatus[] | Error> {
  return responseWithin(BROKER_WAIT_MS, admin.mirror({ action: "describe" })).then(
    ({ mirrors }) => mirrors,
    (error: Error) => error,
  );
}

/**
 * Returns a broker's log directories. The result is empty if the broker does not respond, or this user may not describe the
 * cluster.
 */
export function logDirsOf(admin: Admin, brokerId: number): Promise<BrokerLogDirs[]> {
  return responseWithin(DETAILS_WAIT_MS, admin.describeLogDirs([brokerId])).catch(() => []);
}

function responseWithin<T>(ms: number, response: Promise<T>): Promise<T> {
  return withinOrThrow(ms, response, () => new Error(`no response within ${ms / 1000} s`));
}
