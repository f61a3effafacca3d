import { atOnce, KafkaError, type KafkaErrorCode, type NodeId, type Steps, type Uuid } from "@moldau/base";
import { type MetadataImage, type MetadataRecord, type NodeRegistration, record } from "@moldau/metadata";
import { type ApiError, apiError, type Decision, noError } from "../decision";
import { partitionChangesAfterInSteps } from "../replicas/leadership";
import { type DiskFindings, replicasAfterRestartInSteps } from "../replicas/returning-broker";
import { portOffsetConflict } from "./port-offsets";
import type { NodeSessions } from "./sessions";
import type { ControlSettings } from "../configuration/settings";

export interface RegistrationRequest extends DiskFindings {
  /** "" if the node does not know its cluster yet. */
  readonly clusterId: string;
  readonly incarnationId: Uuid;
  readonly roles: readonly string[];
  readonly endpoints: readonly { name: string; host: string; port: number; securityProtocol: number }[];
  readonly rack?: string | undefined;
}

export interface RegistrationOutcome extends ApiError {
  /** The epoch of an existing registration; -1 for a new one, whose epoch is the offset of its record. */
  readonly nodeEpoch: number;
}

const knownRoles: ReadonlySet<string> = new Set(["broker", "coordinator", "gateway"]);

/**
 * Registers a node. It is fenced until its heartbeats show that it has applied its own registration. A new incarnation replaces the
 * registered one if that is dead, fenced or shutting down, or had the same address; otherwise it is rejected. Partitions that the
 * former incarnation led get other leaders. Its replicas also leave the ELRs, unless they are known to be intact.
 * Source: KIP-631, KIP-966.
 */
export function* registerNodeInSteps(
  image: MetadataImage,
  settings: Pick<ControlSettings, "topicDefaults">,
  sessions: NodeSessions,
  request: RegistrationRequest,
  nowMs: number,
): Steps<Decision<RegistrationOutcome>> {
  const problem = problemOf(image, request);
  if (problem !== undefined) return { records: [], reply: { ...problem, nodeEpoch: -1 } };

  const former = image.brokers.get(request.nodeId);
  if (former?.incarnationId === request.incarnationId) {
    // Either the reply to an earlier request was lost, or the addresses of the process have changed. It keeps its epoch.
    const records = sameEndpoints(former, request) ? [] : amended(former, request);
    return { records, reply: { ...noError, nodeEpoch: former.epoch } };
  }
  const records: MetadataRecord[] = [];
  if (former !== undefined) {
    const isServing =
      sessions.isLive(former.nodeId, former.epoch, nowMs) && !former.fenced && !former.inControlledShutdown;
    if (isServing && !sameAddress(former, request)) {
      const message = `Another live process has node id ${request.nodeId}, incarnation ${former.incarnationId}.`;
      return { records, reply: { ...apiError(KafkaError.DUPLICATE_BROKER_REGISTRATION, message), nodeEpoch: -1 } };
    }
    for (const each of yield* replicasAfterRestartInSteps(image, settings, former, request, sessions))
      records.push(each);
  }
  records.push(
    record("RegisterBrokerRecord", {
      brokerId: request.nodeId,
      incarnationId: request.incarnationId,
      // The epoch will be the offset of this record, which is not known yet.
      brokerEpoch: -1,
      endPoints: endPointsOf(request),
      rack: request.rack ?? null,
      fenced: true,
      inControlledShutdown: false,
      logDirs: request.logDirs,
    }),
    record("NodeRolesRecord", { nodeId: request.nodeId, roles: request.roles }),
  );
  return { records, reply: { ...noError, nodeEpoch: -1 } };
}

export function registerNode(...request: Parameters<typeof registerNodeInSteps>): Decision<RegistrationOutcome> {
  return atOnce(registerNodeInSteps(...request));
}

/** The existing registration with new endpoints. Source: ClusterControlManager.registerBroker. */
function amended(former: NodeRegistration, request: RegistrationRequest): MetadataRecord[] {
  return [
    record("RegisterBrokerRecord", {
      brokerId: former.nodeId,
      incarnationId: former.incarnationId,
      brokerEpoch: former.epoch,
      endPoints: endPointsOf(request),
      rack: former.rack,
      fenced: former.fenced,
      inControlledShutdown: former.inControlledShutdown,
      logDirs: former.logDirs,
    }),
    record("NodeRolesRecord", { nodeId: former.nodeId, roles: former.roles }),
  ];
}

function endPointsOf({
  endpoints,
}: RegistrationRequest): { name: string; host: string; port: number; securityProtocol: number }[] {
  return endpoints.map(({ name, host, port, securityProtocol }) => ({ name, host, port, securityProtocol }));
}

function sameEndpoints(former: NodeRegistration, request: RegistrationRequest): boolean {
  if (former.endpoints.size !== request.endpoints.length) return false;
  return request.endpoints.every(({ name, host, port, securityProtocol }) => {
    const known = former.endpoints.get(name);
    return known?.host === host && known.port === port && known.securityProtocol === securityProtocol;
  });
}

function problemOf(image: MetadataImage, request: RegistrationRequest): ApiError | undefined {
  if (request.clusterId !== "" && request.clusterId !== image.clusterId) {
    const message = `Node ${request.nodeId} belongs to cluster ${request.clusterId}, but this is cluster ${image.clusterId}.`;
    return apiError(KafkaError.INCONSISTENT_CLUSTER_ID, message);
  }
  const invalid = (message: string) => apiError(KafkaError.INVALID_REGISTRATION, message);
  if (request.nodeId < 0) return invalid(`Node id ${request.nodeId} is negative.`);
  if (request.roles.length === 0) return invalid("The node has no role.");
  const unknown = request.roles.find((role) => !knownRoles.has(role));
  if (unknown !== undefined) return invalid(`Unknown role ${unknown}.`);
  const names = new Set(request.endpoints.map((each) => each.name));
  if (names.size !== request.endpoints.length) return invalid("Two endpoints have the same listener name.");
  if (request.endpoints.some(({ port }) => port < 0 || port > 65535)) return invalid("A port is out of range.");
  if (new Set(request.logDirs).size !== request.logDirs.length) return invalid("A log directory is listed twice.");
  const conflict = portOffsetConflict(image, request, names);
  return conflict === undefined ? undefined : invalid(conflict);
}

/** Two processes cannot listen at the same address, so the former one must have ended. */
function sameAddress(former: NodeRegistration, request: RegistrationRequest): boolean {
  const mine = request.endpoints.find((each) => each.name === "RPC");
  const theirs = former.endpoints.get("RPC");
  if (mine === undefined || theirs === undefined || mine.port === 0) return false;
  return mine.host === theirs.host && mine.port === theirs.port;
}

/** Removes a node from the cluster permanently. Its replicas stay assigned to it until they are reassigned. Source: UnregisterBroker 0. */
export function* unregisterNodeInSteps(
  image: MetadataImage,
  settings: Pick<ControlSettings, "topicDefaults">,
  nodeId: NodeId,
  { acceptDataLoss = false } = {},
): Steps<Decision<ApiError>> {
  const node = image.brokers.get(nodeId);
  if (node === undefined) {
    const reply = apiError(KafkaError.BROKER_ID_NOT_REGISTERED, `Broker ID ${nodeId} is not currently registered`);
    return { records: [], reply };
  }
  const only = acceptDataLoss ? [] : yield* onlyReplicasOn(image, nodeId);
  if (only.length > 0) {
    const message =
      `Broker ${nodeId} has the only complete replica of ${only.length} partition(s), such as ${only.slice(0, 3).join(", ")}. ` +
      `While the broker runs, move them with "moldau rebalance apply --remove ${nodeId}". ` +
      `To give up their records, run "moldau kafka-cluster unregister" with --accept-data-loss.`;
    return { records: [], reply: apiError(KafkaError.POLICY_VIOLATION, message) };
  }
  const records = [
    ...(yield* partitionChangesAfterInSteps(image, settings, { kind: "unclean-shutdown", nodeId })),
    record("UnregisterBrokerRecord", { brokerId: nodeId, brokerEpoch: node.epoch }),
  ];
  return { records, reply: noError };
}

/** The partitions for which no other registered broker is known to have all committed records (KIP-966). */
function* onlyReplicasOn(image: MetadataImage, nodeId: NodeId): Steps<string[]> {
  const names: string[] = [];
  for (const topic of image.topicsById.values()) {
    for (const [index, { replicas, isr, elr }] of topic.partitions.entries()) {
      if (!replicas.includes(nodeId)) continue;
      yield;
      const complete = [...isr, ...elr].filter((id) => image.brokers.has(id));
      if (complete.every((id) => id === nodeId)) names.push(`${topic.name}-${index}`);
    }
  }
  return names;
}

export function unregisterNode(...node: Parameters<typeof unregisterNodeInSteps>): Decision<ApiError> {
  return atOnce(unregisterNodeInSteps(...node));
}

/** `NONE`, or the error for a request of a node that is not registered with this epoch. */
export function checkNodeEpoch(image: MetadataImage, nodeId: NodeId, nodeEpoch: number): KafkaErrorCode {
  const node = image.brokers.get(nodeId);
  if (node === undefined) return KafkaError.BROKER_ID_NOT_REGISTERED;
  return node.epoch === nodeEpoch ? KafkaError.NONE : KafkaError.STALE_BROKER_EPOCH;
}
