// The requests behind the health checks. A request that fails becomes a finding, so that it never looks like a passed check.
import { hasCode, KafkaError } from "@moldau/base";
import {
  type BalancerStatus,
  HEALTH_CHECKS,
  type HealthCheckName,
  type HealthFinding,
  type MirrorStatus,
  type PipelineDescription,
  type ReplicaComparison,
} from "@moldau/extensions";
import type { Admin, BrokerLogDirs, ClusterNode, TopicDescription } from "@moldau/client";
import { withinOrThrow } from "@moldau/timers";
import { findingsFor } from "./health-checks";
import { findStuckDeadLetters, type StuckDeadLetters } from "./stuck-dead-letters";

export interface HealthFacts {
  nodes: readonly Pick<ClusterNode, "nodeId" | "roles" | "state">[];
  controllerId: number;
  quorum:
    | {
        leaderId: number;
        highWatermark: number;
        voters: readonly { id: number; logEndOffset: number; lastFetchTimestamp?: number }[];
      }
    | undefined;
  topics: readonly TopicDescription[];
  /** Undefined where the cluster is too old to report it. */
  reassigning?: readonly { topic: string; partition: number; adding: readonly number[] }[];
  /** By topic; only for topics with replicas out of sync. */
  minInSync: ReadonlyMap<string, number>;
  logDirs?: readonly BrokerLogDirs[];
  stuckDeadLetters?: readonly StuckDeadLetters[];
  replicas?: ReplicaComparison | undefined;
  balancer?: BalancerStatus | undefined;
  /** An error if the cluster has mirrors, but has not described them. */
  mirrors?: readonly MirrorStatus[] | Error;
  /** What the cluster has found itself. */
  pipeline?: Pick<PipelineDescription, "findings" | "counts" | "hiddenPartitions"> | undefined;
  /** The checks whose requests have failed, or are not supported. */
  gaps?: readonly HealthFinding[];
}

/** A broker that was just killed is still listed, and must not delay the verdict for long. */
const BROKER_WAIT_MS = 4_000;
/** For details without which a result is still correct. */
const DETAILS_WAIT_MS = 2_000;
/** Kafka's protocol has no requests for these checks. */
const PIPELINE_CHECKS = HEALTH_CHECKS.slice(HEALTH_CHECKS.indexOf("processes"));

export async function readHealthFacts(admin: Admin): Promise<HealthFacts> {
  const gaps: HealthFinding[] = [];
  const noteGap = (checks: readonly HealthCheckName[], what: string) => (error: Error) => {
    if (hasCode(error, KafkaError.CLUSTER_AUTHORIZATION_FAILED))
      gaps.push(...findingsFor(checks, "denied", "this user is not authorized to describe the cluster"));
    else {
      const level = hasCode(error, KafkaError.UNSUPPORTED_VERSION) ? "unsupported" : "unreachable";
      gaps.push(...findingsFor(checks, level, `${what}: ${error.message}`));
    }
    return undefined;
  };
  // A connection serves its requests in order, so those that wait for a lost controller come last.
  const topics = await admin.describeTopics();
  const pipeline = await admin.describePipeline().catch(noteGap(PIPELINE_CHECKS, "the pipeline cannot be examined"));
  if (pipeline === undefined && gaps.length === 0)
    gaps.push(
      ...findingsFor(PIPELINE_CHECKS, "unsupported", "this cluster does not report on its processes and pipelines"),
    );
  const mirrors = pipeline?.counts.mirrors ? await readMirrors(admin) : [];
  const lacking = topics.filter((topic) => topic.partitions.some(({ isr, replicas }) => isr.length < replicas.length));
  const values = await admin
    .topicConfigValues(
      lacking.map(({ name }) => name),
      "min.insync.replicas",
    )
    .catch(() => []);
  const [cluster, reassigning] = await Promise.all([admin.describeNodes(), admin.listReassignments().catch(() => [])]);
  const brokers = cluster.nodes.filter(({ state, roles }) => state === "up" && roles.includes("broker"));
  const logDirs = await Promise.all(
    brokers.map(({ nodeId }) =>
      responseWithin(BROKER_WAIT_MS, admin.describeLogDirs([nodeId])).catch(
        noteGap(["disks", "bucket"], `the disks of broker ${nodeId} cannot be examined`),
      ),
    ),
  );
  return {
    ...cluster,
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

/** Empty if the broker does not respond, or this user may not describe the cluster. */
export function logDirsOf(admin: Admin, brokerId: number): Promise<BrokerLogDirs[]> {
  return responseWithin(DETAILS_WAIT_MS, admin.describeLogDirs([brokerId])).catch(() => []);
}

function responseWithin<T>(ms: number, response: Promise<T>): Promise<T> {
  return withinOrThrow(ms, response, () => new Error(`no response within ${ms / 1000} s`));
}
