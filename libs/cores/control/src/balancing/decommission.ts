/**
 * The life of a decommission:
 * - none -> draining: the request passes its check. The broker is cordoned, and the planner moves its replicas.
 * - draining -> drained: no partition lists the broker.
 * - drained -> removed: the broker has stopped, and is unregistered.
 * - draining, drained -> none: the request is cancelled. Replicas that have moved stay where they are.
 * The first node of `moldau server --processes` cannot stop without the others, so its decommission includes them.
 */
import { checkDrain, type ClusterState } from "@moldau/balancer";
import { KafkaError, type NodeId, type Steps } from "@moldau/base";
import type { DecommissionRequest, DecommissionResult } from "@moldau/extensions";
import {
  cordonRecord,
  decommissionedRecord,
  hasRole,
  isCordoned,
  type MetadataImage,
  record,
  siblingBrokersOf,
} from "@moldau/metadata";
import { type ApiError, apiError, type Decision } from "../decision";
import { partitionsOf } from "../replicas/leadership";

/** Starting a running decommission again changes nothing and succeeds, so that a client can repeat the request. */
export function* decommissionBroker(
  image: MetadataImage,
  cluster: ClusterState,
  { brokerId, action }: DecommissionRequest,
): Steps<Decision<DecommissionResult | ApiError>> {
  const reject = (...error: Parameters<typeof apiError>) => ({ records: [], reply: apiError(...error) });
  const node = image.brokers.get(brokerId);
  // Siblings are the other brokers of the same service. Its first node has the lowest id. A cordoned broker gets no new
  // replicas.
  const siblings = siblingBrokersOf(image, brokerId);
  const included = siblings.every((id) => id > brokerId) ? siblings : [];
  const ids = [brokerId, ...included];
  const cordoned = ids.filter((id) => isCordoned(image, id));
  if (action === "cancel" && cordoned.length === 0) {
    return reject(KafkaError.NO_REASSIGNMENT_IN_PROGRESS, `Broker ${brokerId} is not being decommissioned.`);
  }
  const { problems, ...reply } = yield* checkDrain(cluster, ...ids);
  if (included.length > 0) reply.siblings = included;
  if (action === "cancel")
    return { records: cordoned.map((id) => cordonRecord(id, false)), reply: { ...reply, warnings: [] } };
  if (siblings.length > 0) {
    const effect =
      included.length > 0 ? "the decommission includes them all" : `decommission ${siblings[0]} to remove them all`;
    reply.warnings.push(`brokers ${[brokerId, ...siblings].join(", ")} are processes of one service; ${effect}`);
  }
  if (cordoned.length === ids.length) return { records: [], reply };
  if (reply.replicas === 0 && !(node && hasRole(node, "broker"))) {
    const known = cluster.brokers.map(({ nodeId }) => nodeId).sort((a, b) => a - b);
    return reject(
      KafkaError.BROKER_ID_NOT_REGISTERED,
      `There is no broker ${brokerId}. The brokers are ${known.join(", ")}.`,
    );
  }
  if (problems.length > 0) {
    return reject(KafkaError.POLICY_VIOLATION, `Broker ${brokerId} cannot be drained: ${problems.join("; ")}.`);
  }
  return { records: action === "start" ? ids.map((id) => cordonRecord(id, true)) : [], reply };
}

/** Unregisters a decommissioned broker if it is empty and has stopped. Replies whether it did. */
export function* removeDrainedBroker(image: MetadataImage, brokerId: NodeId): Steps<Decision<boolean>> {
  const node = image.brokers.get(brokerId);
  if (!isCordoned(image, brokerId) || node?.fenced === false) return { records: [], reply: false };
  for (const [, { replicas }] of partitionsOf(image)) {
    if (replicas.includes(brokerId)) return { records: [], reply: false };
    yield;
  }
  if (node === undefined) return { records: [cordonRecord(brokerId, false)], reply: true };
  const unregistration = record("UnregisterBrokerRecord", { brokerId, brokerEpoch: node.epoch });
  return { records: [unregistration, decommissionedRecord(node)], reply: true };
}
