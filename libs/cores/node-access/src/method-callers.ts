// The authorization rules for the gRPC calls between the processes of a cluster. Each method lists the roles that may call it,
// and may derive claims from a request, which the caller's certificate must confirm.

import type { NodeId } from "@moldau/base";
import type {
  BrokerDefinition,
  ControllerDefinition,
  CoordinatorDefinition,
  NodeDefinition,
  QuorumDefinition,
} from "@moldau/contracts";
import type { RoleName } from "./node-identity";

/** What a request says about its sender. It must agree with the sender's certificate. */
export interface Claims {
  readonly nodeId?: NodeId;
  /** The sender must have all of them. */
  readonly roles?: readonly string[];
  /** The sender must have one of them. */
  readonly anyRole?: readonly RoleName[];
}

/** Who may call a method. */
export interface Rule<Request = unknown> {
  /** Processes with any of these roles. */
  readonly callers: readonly RoleName[];
  readonly claims?: (request: Request) => Claims;
}

/** A rule for each method of a ts-proto definition. `pipe` only carries the calls of the others. */
type Rules<D extends { methods: object }> = {
  readonly [K in Exclude<keyof D["methods"], "pipe">]: Rule<
    D["methods"][K] extends { requestType: { decode(...args: never[]): infer Request } } ? Request : never
  >;
};

const all = ["controller", "broker", "coordinator", "gateway"] as const;
const registered = ["broker", "coordinator", "gateway"] as const;

/** AddRaftVoter and RemoveRaftVoter: what controllers ask of each other when one joins by itself (KIP-853). */
const voterApis: ReadonlySet<number> = new Set([80, 81]);

const controller = {
  registerNode: { callers: registered, claims: ({ nodeId, roles }) => ({ nodeId, roles }) },
  heartbeat: { callers: registered, claims: ({ nodeId }) => ({ nodeId }) },
  alterPartition: { callers: ["broker"], claims: ({ brokerId }) => ({ nodeId: brokerId }) },
  assignReplicasToDirs: { callers: ["broker"], claims: ({ brokerId }) => ({ nodeId: brokerId }) },
  reportRecordLoss: {
    callers: ["broker", "coordinator"],
    // A coordinator only reports what a group had read. A broker's report makes coordinators cut offsets.
    claims: ({ groupId }) => ({ roles: [groupId === undefined ? "broker" : "coordinator"] }),
  },
  reportRewinds: { callers: ["broker"] },
  allocateProducerIds: { callers: ["coordinator", "gateway"], claims: ({ nodeId }) => ({ nodeId }) },
  divideQuotas: { callers: ["gateway"], claims: ({ nodeId }) => ({ nodeId }) },
  reportClientLoad: { callers: ["gateway"], claims: ({ nodeId }) => ({ nodeId }) },
  changeMirror: { callers: ["gateway"] },
  admitConnections: { callers: ["gateway"], claims: ({ nodeId }) => ({ nodeId }) },
  exchangeTenantUsage: { callers: ["broker", "coordinator", "gateway"], claims: ({ nodeId }) => ({ nodeId }) },
  changeTenant: { callers: ["gateway"] },
  changeWorkloads: { callers: ["broker", "gateway"] },
  // Client calls name a user, and only a gateway has authenticated that user.
  handle: {
    callers: ["gateway", "controller"],
    claims: ({ apiKey }) => (voterApis.has(apiKey) ? {} : { roles: ["gateway"] }),
  },
  // Only the sender of a request knows its random id.
  recoverReply: { callers: ["gateway", "controller"] },
  // The metadata contain the accounts' keys, so only the cluster's processes may watch them.
  watchMetadata: { callers: all, claims: ({ nodeId }) => ({ nodeId }) },
} as const satisfies Rules<typeof ControllerDefinition>;

const quorum = {
  step: { callers: ["controller"], claims: ({ from }) => ({ nodeId: from }) },
  inspectVoter: { callers: ["controller"] },
  reinstateVoter: { callers: ["controller"] },
} as const satisfies Rules<typeof QuorumDefinition>;

/** The values of `ReadRequest.replicaId` for callers that are not followers. */
const CONSUMER = -1;
const UP_TO_THE_END = -2;

const broker = {
  append: {
    callers: ["gateway", "coordinator"],
    claims: ({ internal }) => (internal ? { roles: ["coordinator"] } : {}),
  },
  read: {
    callers: ["gateway", "coordinator", "broker"],
    // A follower moves the high watermark, and sees what is not committed yet.
    claims({ replicaId }) {
      if (replicaId === CONSUMER) return {};
      return replicaId === UP_TO_THE_END ? { roles: ["coordinator"] } : { nodeId: replicaId, roles: ["broker"] };
    },
  },
  subscribe: { callers: ["gateway"] },
  listOffsets: { callers: ["gateway", "coordinator", "broker"] },
  epochEnds: { callers: ["gateway", "broker"] },
  deleteRecords: {
    callers: ["gateway", "coordinator"],
    claims: ({ internal }) => ({ roles: [internal ? "coordinator" : "gateway"] }),
  },
  describeLogDirs: { callers: ["gateway"] },
  alterReplicaLogDirs: { callers: ["gateway", "controller"] },
  describeProducers: { callers: ["gateway"] },
  inspectLog: { callers: ["broker"], claims: ({ brokerId }) => ({ nodeId: brokerId }) },
  readForRepair: { callers: ["broker"] },
  claim: { callers: ["coordinator"], claims: ({ ownerId }) => ({ nodeId: ownerId }) },
  writeMarkers: { callers: ["coordinator", "gateway"] },
  appendDeadLetters: { callers: ["broker"] },
  share: { callers: ["gateway"] },
  describeSharePartitions: { callers: ["coordinator"] },
  shareJobs: { callers: ["coordinator"] },
  reportLoad: { callers: ["controller"] },
  describeReplicas: { callers: ["controller"] },
  appendMirrored: { callers: ["gateway"] },
  describeMirrored: { callers: ["gateway"] },
  awaitMirrored: { callers: ["gateway"] },
} as const satisfies Rules<typeof BrokerDefinition>;

/** The APIs of share state, which the leaders of share-partitions and the coordinators of share groups call. */
const shareStateApis: ReadonlySet<number> = new Set([83, 84, 85, 86, 87]);

const coordinator = {
  handle: {
    callers: ["gateway", "broker", "coordinator"],
    claims: ({ apiKey }) => (shareStateApis.has(apiKey) ? {} : { roles: ["gateway"] }),
  },
  verifyTransaction: { callers: ["broker", "coordinator"] },
  writeMarkers: {
    callers: ["coordinator", "gateway", "broker"],
    // A broker only aborts hanging transactions.
    claims: ({ markers }) =>
      markers.every(({ commit, idleMs }) => !commit && idleMs !== undefined)
        ? {}
        : { anyRole: ["coordinator", "gateway"] },
  },
  prepareShards: { callers: ["coordinator"], claims: ({ leavingNodeId }) => ({ nodeId: leavingNodeId }) },
  findGroups: { callers: ["gateway"] },
  findTransactions: { callers: ["broker"] },
} as const satisfies Rules<typeof CoordinatorDefinition>;

const node = {
  // The controller reads the features of each node's release before it finalizes them.
  describe: { callers: ["controller", "gateway"] },
  alterLoggers: { callers: ["gateway"] },
  traces: { callers: all },
  report: { callers: all },
} as const satisfies Rules<typeof NodeDefinition>;

/**
 * Which roles may call which method, by service and method. A process with several roles may do what any of them may. This is the
 * whole policy between the roles; it holds on connections with certificates.
 */
export const methodCallers = {
  "moldau.v1.Controller": controller,
  "moldau.v1.Quorum": quorum,
  "moldau.v1.Broker": broker,
  "moldau.v1.Coordinator": coordinator,
  "moldau.v1.Node": node,
} as const;

type Table = typeof methodCallers;

/** The methods of a service that a role may call. For a union of roles, these are the methods that each of them may call. */
export type PermittedMethod<Service extends keyof Table, Caller extends RoleName> = {
  [Method in keyof Table[Service]]: Table[Service][Method] extends { callers: readonly (infer Permitted)[] }
    ? [Caller] extends [Permitted]
      ? Method
      : never
    : never;
}[keyof Table[Service]];

/** The rule of a method; undefined if the table has none, in which case no role may call it. */
export function ruleOf(service: string, method: string): Rule | undefined {
  const rules = (methodCallers as unknown as Record<string, Record<string, Rule> | undefined>)[service];
  return rules !== undefined && Object.hasOwn(rules, method) ? rules[method] : undefined;
}
