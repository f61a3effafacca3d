/**
 * Every call that Moldau adds to Kafka's protocol. A call is a tagged field (KIP-482) of a Kafka request, its carrier, which
 * a server that does not know the call, such as Apache Kafka, ignores. A response uses the same tag. `receiveCall` of
 * `@moldau/protocol` enforces the size limit, the schema and the permission of a row before the handler sees the request.
 *
 * How to read a row:
 * - `tag` is unique within each carrier. Calls with different carriers may have the same tag.
 * - `encoding` is JSON by default. `...MARKER` declares a call without arguments, which is made by sending its tag.
 * - `read` returns the request, a `problem` for an INVALID_REQUEST error, or undefined if the tag is to be ignored.
 * - `permission` returns one of three things. With "carrier", only the ACLs of the Kafka request apply. With "filtered",
 *   any client may call, and the handler omits what the client may not describe. Otherwise the caller needs one of the
 *   ACLs in `anyOf`. A caller without them gets the error `denial`; if the row has no `denial`, the tag is ignored.
 *   `quiet` only keeps the failed check out of the log.
 *
 * Tags, encodings and limits never change, and the JSON only gains optional fields. Single fields that Moldau adds to Kafka's
 * messages are not calls: they have tags from 10,000 on in `libs/wire/protocol/schema`.
 */
import type { BalancerStatus, DecommissionRequest, DecommissionResult } from "../balancer-status";
import { type ClientList, type ClientQuery, clientQueryProblem } from "../clients";
import type { MirrorRequest, MirrorResponse } from "../mirrors";
import type { PipelineDescription, ServiceReport } from "../pipeline";
import { isRebalanceSummary, type RebalanceSummary } from "../rebalance-summary";
import { isRegisteredNode, type RegisteredNode } from "../registered-node";
import type { RecordLoss, ReplicaComparison } from "../replica-comparison";
import type { TenantRequest, TenantResponse } from "../tenants";
import { isOfferChange } from "../topic-offers";
import type { PolicyRequest, PolicyResponse } from "../topic-policies";
import { guardingGroupOf, type WorkloadChange, type WorkloadsDescription } from "../workloads";
import { call, type CallPermission, MARKER, type NeededAcls } from "./call";
import {
  isJobChange,
  isJobQuery,
  isJobsChange,
  type JobChangeRequest,
  type JobList,
  type JobOutcome,
  type JobQuery,
  type JobsChangeRequest,
} from "./job-requests";
import { readMirrorRequest } from "./mirror-requests";
import { readTenantRequest } from "./tenant-requests";
import { POLICY_BYTES_MAX, readPolicyRequest } from "./policy-requests";
import { isServiceReport, isWorkloadChange, isWorkloadQuery, type WorkloadQuery } from "./workload-requests";

const KIB = 1024;
const REPORT_BYTES_MAX = 2048 * KIB;
const MALFORMED_REPORT = { problem: `The request is malformed, or has more than ${REPORT_BYTES_MAX} bytes.` };

const DESCRIBE_CLUSTER: NeededAcls = {
  anyOf: [{ operation: "DESCRIBE", type: "CLUSTER" }],
  denial: "This needs the Describe permission on the cluster.",
};
const ALTER_CLUSTER: NeededAcls = {
  anyOf: [{ operation: "ALTER", type: "CLUSTER" }],
  denial: "This needs the Alter permission on the cluster.",
};

/** Each element has the name and the settings of a topic, in the form of a CreateTopics request. */
type MissingTopics = readonly object[];

export const extensionCalls = {
  /** The client's W3C traceparent, which has 55 characters; later versions of it may have more. */
  trace: call<string, never>({
    carriers: ["RequestHeader"],
    tag: 77_002,
    encoding: "text",
    bytesMax: 256,
    read: (value) => (typeof value === "string" ? { request: value } : undefined),
    permission: () => "carrier",
  }),
  /** The consumer's group, for the traces of the fetched records. It is empty if the consumer has none. */
  consumerGroup: call<string, never>({
    carriers: ["Fetch"],
    tag: 77_081,
    encoding: "text",
    bytesMax: 32 * KIB,
    read: (value) => (typeof value === "string" ? { request: value } : undefined),
    permission: () => "carrier",
  }),
  /** A tool only examines the fetched records, so their traces show no delivery. */
  inspection: call<true, never>({
    carriers: ["Fetch"],
    tag: 77_082,
    encoding: "empty",
    permission: () => "carrier",
    ...MARKER,
  }),
  /** Adds the latest rebalances to each group of the response. */
  rebalances: call<true, readonly RebalanceSummary[]>({
    carriers: ["DescribeGroups", "ConsumerGroupDescribe"],
    tag: 77_001,
    encoding: "empty",
    permission: () => "carrier",
    readResponse: (value) => (Array.isArray(value) ? value.filter(isRebalanceSummary) : undefined),
    ...MARKER,
  }),
  /** A topic gets a new id when a mirror copies it again in full. This adds its former ids to the response. */
  formerTopicIds: call<true, string[]>({ carriers: ["Metadata"], tag: 77_024, permission: () => "carrier", ...MARKER }),
  /** Adds `moldau.deduplication.ms` to the topics that have it, so that a producer knows whether its ids take effect. */
  deduplication: call<true, number>({ carriers: ["Metadata"], tag: 77_093, permission: () => "carrier", ...MARKER }),
  /** Marks the topics whose replication factor follows the number of brokers. */
  growing: call<true, true>({ carriers: ["Metadata"], tag: 77_094, permission: () => "carrier", ...MARKER }),
  /**
   * The coordinator returns a streams group's missing internal topics, because only gateways may act for a user at the
   * controller, and only they reach a mirror's source. A coordinator of release 0.7 returns them only if the request has the tag.
   */
  missingTopics: call<true, MissingTopics>({
    carriers: ["StreamsGroupHeartbeat"],
    tag: 77_023,
    permission: () => "carrier",
    ...MARKER,
  }),
  /** The consent to giving up the records that only this broker has. */
  acceptDataLoss: call<true, never>({
    carriers: ["UnregisterBroker"],
    tag: 77_064,
    encoding: "empty",
    permission: () => "carrier",
    ...MARKER,
  }),

  /** Adds the messages of the policies that only warn, and of those that replaced a default, to each result of the response. */
  policyWarnings: call<true, string[]>({
    carriers: ["CreateTopics", "CreatePartitions", "IncrementalAlterConfigs", "AlterPartitionReassignments"],
    tag: 77_121,
    encoding: "empty",
    permission: () => "carrier",
    readResponse: (value) => (Array.isArray(value) ? value.filter((each) => typeof each === "string") : undefined),
    ...MARKER,
  }),
  /** Lets a restore ignore topic policies. The permission is the one for deleting those policies. */
  ignorePolicies: call<true, never>({
    carriers: ["CreateTopics", "IncrementalAlterConfigs"],
    tag: 77_122,
    encoding: "empty",
    permission: () => ({ anyOf: [{ operation: "ALTER", type: "CLUSTER", quiet: true }] }),
    ...MARKER,
  }),
  /** The keys whose values in the request are only preferred: a topic gets a policy's bound instead of being rejected. */
  adjustableConfigs: call<readonly string[], never>({
    carriers: ["CreateTopics"],
    tag: 77_123,
    bytesMax: KIB,
    read: (value) =>
      Array.isArray(value) && value.every((each) => typeof each === "string") ? { request: value } : undefined,
    permission: () => "carrier",
  }),

  /** Adds the nodes of all roles to the response, which otherwise lists only brokers. */
  nodes: call<true, RegisteredNode[]>({
    carriers: ["DescribeCluster"],
    tag: 77_003,
    encoding: "empty",
    permission: () => ({ anyOf: [{ operation: "DESCRIBE", type: "CLUSTER", quiet: true }] }),
    readResponse: (value) => (Array.isArray(value) && value.every(isRegisteredNode) ? value : undefined),
    ...MARKER,
  }),
  /** The health of the cluster, and on request the stages of its pipeline. */
  pipeline: call<{ stages: boolean }, PipelineDescription>({
    carriers: ["DescribeCluster"],
    tag: 77_020,
    bytesMax: KIB,
    read: (value) => (value ? { request: { stages: (value as { stages?: unknown }).stages === true } } : undefined),
    permission: () => "filtered",
    readResponse(value) {
      const described = value as PipelineDescription | null;
      return Array.isArray(described?.findings) ? described : undefined;
    },
  }),
  /** The clients of all gateways. Without Describe on the cluster, the caller sees those of its own principal. */
  clients: call<ClientQuery, ClientList>({
    carriers: ["DescribeCluster"],
    tag: 77_141,
    bytesMax: 8 * KIB,
    read(value) {
      const problem = clientQueryProblem(value);
      return problem === undefined ? { request: value as ClientQuery } : { problem };
    },
    permission: () => "filtered",
    readResponse: (value) => (Array.isArray((value as ClientList | null)?.clients) ? (value as ClientList) : undefined),
  }),
  /** The state of one process of an HTTP service. */
  serviceReport: call<ServiceReport, true>({
    carriers: ["DescribeCluster"],
    tag: 77_021,
    bytesMax: REPORT_BYTES_MAX,
    read: (value) => (isServiceReport(value) ? { request: value } : MALFORMED_REPORT),
    permission: ({ groupId }) => ({
      anyOf: [{ operation: "READ", type: "GROUP", name: groupId, quiet: true }],
      denial: "A service needs the Read permission on its group to report its state.",
    }),
  }),
  /** Describes the records of workloads, or changes one. */
  workloads: call<WorkloadQuery | WorkloadChange, WorkloadsDescription | true>({
    carriers: ["DescribeCluster"],
    tag: 77_070,
    bytesMax: REPORT_BYTES_MAX,
    read: (value) => (isWorkloadQuery(value) || isWorkloadChange(value) ? { request: value } : MALFORMED_REPORT),
    permission: workloadPermission,
  }),
  /** Describes or changes mirrors. A request may contain key stores, which explains the size limit. */
  mirror: call<MirrorRequest, MirrorResponse>({
    carriers: ["DescribeCluster"],
    tag: 77_022,
    bytesMax: 1024 * KIB,
    read(value) {
      const request = readMirrorRequest(value);
      return typeof request === "string" ? { problem: request } : { request };
    },
    // All other actions need Alter. That includes "preview", which changes nothing but makes the gateway connect to an address.
    permission: ({ action }) => {
      if (action === "check") return "filtered";
      return action === "describe" || action === "report" ? DESCRIBE_CLUSTER : ALTER_CLUSTER;
    },
  }),
  /** Describes or changes tenants. The handler shows a tenant's user only its own tenant, and lets it change nothing. */
  tenants: call<TenantRequest, TenantResponse>({
    carriers: ["DescribeCluster"],
    tag: 77_085,
    bytesMax: 8 * KIB,
    read: readTenantRequest,
    // Offers and aliases need that permission within the caller's tenant, which the handler checks.
    permission: (request) =>
      request.action === "describe" || request.action === "own" || isOfferChange(request) ? "filtered" : ALTER_CLUSTER,
  }),

  // Clients send the remaining calls in carriers with an empty list of topics, so Apache Kafka changes nothing.

  /** What the balancer is doing, and what keeps it from doing more. */
  balancerStatus: call<true, BalancerStatus>({
    carriers: ["ListPartitionReassignments"],
    tag: 77_046,
    bytesMax: "true".length,
    read: (value) => (value === true ? { request: value } : undefined),
    permission: () => DESCRIBE_CLUSTER,
  }),
  /** Compares the replicas of the topics that the request names. */
  compareReplicas: call<readonly string[], ReplicaComparison>({
    carriers: ["ListPartitionReassignments"],
    tag: 77_064,
    bytesMax: 256 * KIB,
    read: (value) =>
      Array.isArray(value) && value.every((each) => typeof each === "string")
        ? { request: value }
        : { problem: "The list of topics to compare is invalid or too long." },
    permission: () => DESCRIBE_CLUSTER,
  }),
  /** Ends the incidents of lost records in these topics, or in all if the list is empty. */
  acknowledgeLosses: call<readonly string[], RecordLoss[]>({
    carriers: ["ElectLeaders"],
    tag: 77_065,
    bytesMax: 256 * KIB,
    read: (value) =>
      Array.isArray(value) && value.every((each) => typeof each === "string")
        ? { request: value }
        : { problem: "The list of topics is invalid or too long." },
    permission: () => "carrier",
  }),
  /** Starts, checks or cancels the removal of all replicas from a broker. */
  decommission: call<DecommissionRequest, DecommissionResult>({
    carriers: ["AlterPartitionReassignments"],
    tag: 77_045,
    bytesMax: 1_000,
    read(value) {
      const { brokerId, action } = (value ?? {}) as DecommissionRequest;
      const isId = Number.isInteger(brokerId) && brokerId >= 0 && brokerId < 2 ** 31;
      return isId && ["start", "check", "cancel"].includes(action)
        ? { request: { brokerId, action } }
        : { problem: "A decommission needs a broker id from 0 to 2147483647, and the action start, check or cancel." };
    },
    permission: () => ALTER_CLUSTER,
  }),
  /**
   * Describes or changes topic policies, or lists their violations. CreatePartitions has no top-level error code, so the
   * response reports an error as the result of one topic with an empty name.
   */
  policies: call<PolicyRequest, PolicyResponse>({
    carriers: ["CreatePartitions"],
    tag: 77_120,
    bytesMax: POLICY_BYTES_MAX,
    read: readPolicyRequest,
    permission({ action }) {
      if (action === "own") return "filtered";
      return action === "set" || action === "delete" ? ALTER_CLUSTER : DESCRIBE_CLUSTER;
    },
  }),
  /** The carrier names one group. The handler also checks the carrier's ACL for the job's topic. */
  listJobs: call<JobQuery, JobList>({
    carriers: ["DescribeShareGroupOffsets"],
    tag: 77_090,
    bytesMax: KIB,
    read: (value) => (isJobQuery(value) ? { request: value } : { problem: "The query for jobs is malformed." }),
    permission: () => "carrier",
  }),
  /** Cancels a job, or ends its delay. The ACLs are checked as for `listJobs`. */
  changeJob: call<JobChangeRequest, JobOutcome>({
    carriers: ["AlterShareGroupOffsets"],
    tag: 77_091,
    bytesMax: KIB,
    read: (value) => (isJobChange(value) ? { request: value } : { problem: "The change of a job is malformed." }),
    permission: () => "carrier",
  }),
  /** Changes many jobs of one partition, with one write of the state. */
  changeJobs: call<JobsChangeRequest, JobOutcome[]>({
    carriers: ["AlterShareGroupOffsets"],
    tag: 77_092,
    bytesMax: 20 * KIB,
    read: (value) => (isJobsChange(value) ? { request: value } : { problem: "The change of jobs is malformed." }),
    permission: () => "carrier",
  }),
};

export type CallName = keyof typeof extensionCalls;
type Row<Name extends CallName> = (typeof extensionCalls)[Name];
export type CallRequest<Name extends CallName> = { [Each in CallName]: Parameters<Row<Each>["permission"]>[0] }[Name];
export type CallResponse<Name extends CallName> = {
  [Each in CallName]: NonNullable<ReturnType<Row<Each>["readResponse"]>>;
}[Name];

/** The changes that a workload may not make to its own record. `WorkloadChange` describes each. */
export const ADMINISTRATOR_ACTIONS: readonly WorkloadChange["action"][] = ["retire", "remove", "end", "copy"];

function workloadPermission(request: WorkloadQuery | WorkloadChange): CallPermission {
  if (request.action === "describe") return "filtered";
  if (ADMINISTRATOR_ACTIONS.includes(request.action)) return ALTER_CLUSTER;
  const name = guardingGroupOf(request.workload);
  return {
    anyOf: [
      { operation: "ALTER", type: "CLUSTER", quiet: true },
      { operation: "READ", type: "GROUP", name },
    ],
    denial: `This needs the Read permission on the group ${name}.`,
  };
}
