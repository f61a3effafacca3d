/**
 * FindCoordinator, versions 0–6: one key up to v3, a batch from v4 (KIP-699). A key's coordinator is the node that owns its
 * shard; for a node that is not a broker, a broker is named, since gateways route by the key at any address.
 * The first request makes the controller create the shards' topic; until it exists, the response is
 * COORDINATOR_NOT_AVAILABLE, after which every client tries again. Key types: 0 groups, 1 transactional ids, and from v6 on
 * 2 for the state of share-partitions (KIP-932), which needs ClusterAction.
 */
import { KafkaError, type NodeId } from "@moldau/base";
import {
  GROUP_METADATA_TOPIC,
  type MetadataImage,
  SHARE_GROUP_STATE_TOPIC,
  TRANSACTION_STATE_TOPIC,
} from "@moldau/metadata";
import { readFindCoordinatorRequest, writeFindCoordinatorResponse } from "@moldau/protocol";
import { AclOperation, denialFor } from "@moldau/security";
import type { AdvertisedEndpoint } from "../advertise";
import { type ResponseFrame, encodeResponse, type Call, decode } from "../requests/call";
import { CLUSTER, GROUP, mayUseCluster, TRANSACTIONAL_ID } from "../requests/authorization";
import type { Gateway } from "../gateway";
import { ensureShardTopic } from "../internal-topics";
import { keepsAddresses } from "../handover/client-families";
import { substitutesFor } from "../shared-addresses";
import { routeToOwner } from "../routing/routes";
import { respondInSlices } from "../slices";
import { waitForController } from "../requests/waits";

const batchVersion = 4;
const GROUP_KEY = 0;
const TRANSACTION_KEY = 1;
const SHARE_KEY = 2;
const shareVersion = 6;
/** `group:topicId:partition`; the group id may contain colons. */
const shareKeyPattern = /.:[\w-]{22}:\d+$/s;
const isValidKey = (keyType: number, key: string) => keyType !== SHARE_KEY || shareKeyPattern.test(key);
/** The topic whose partitions are the shards, and what the client must be allowed to describe, by key type. */
const kinds = new Map([
  [GROUP_KEY, { shardTopic: GROUP_METADATA_TOPIC, resource: GROUP }],
  [TRANSACTION_KEY, { shardTopic: TRANSACTION_STATE_TOPIC, resource: TRANSACTIONAL_ID }],
  [SHARE_KEY, { shardTopic: SHARE_GROUP_STATE_TOPIC, resource: CLUSTER }],
]);

interface Found {
  key: string;
  nodeId: number;
  host: string;
  port: number;
  errorCode: number;
  errorMessage: string | null;
}

export async function findCoordinator(call: Call, gateway: Gateway): Promise<ResponseFrame> {
  const request = decode(call, readFindCoordinatorRequest);
  const isTooOldForShare = request.keyType === SHARE_KEY && call.version < shareVersion;
  const { shardTopic, resource } = (isTooOldForShare ? undefined : kinds.get(request.keyType)) ?? {};
  const mayFind = (key: string) =>
    resource === CLUSTER
      ? mayUseCluster(call, gateway, AclOperation.CLUSTER_ACTION)
      : resource === undefined || gateway.access.allows(call.requester, AclOperation.DESCRIBE, resource, key);
  const isMissing = shardTopic !== undefined && !gateway.image.topicsByName.has(shardTopic);
  const keys = call.version < batchVersion ? [request.key] : request.coordinatorKeys;
  if (isMissing && keys.some((key) => mayFind(key) && isValidKey(request.keyType, key))) {
    await waitForController(call, gateway.context, ensureShardTopic(gateway, shardTopic));
  }
  const { image } = gateway;
  const endpoints = gateway.endpointsForClient(call);
  // After a gateway has left, librdkafka gets one error, without which it would keep its coordinator's old address.
  const isReset = shardTopic !== undefined && gateway.coordinatorResets.takes(call.client, request.keyType);
  if (isReset) call.routineError = KafkaError.COORDINATOR_NOT_AVAILABLE;
  // Some clients cannot handle several brokers at one address. For them, one broker is named in place of the others there.
  const substitutes = substitutesFor(call, endpoints, gateway.policyOf(call.listener));
  const endpointOf = (ownerId: NodeId) => {
    if (isReset) return undefined;
    // kafkajs takes only the node id from the response, so it gets a broker whose cached address is still valid.
    const endpoint = keepsAddresses(call.client) ? endpoints.unmovedStandInFor(ownerId) : endpoints.standInFor(ownerId);
    return endpoint && (substitutes.get(endpoint.nodeId) ?? endpoint);
  };
  const describe = (key: string) =>
    resource === undefined || mayFind(key)
      ? find({ image, endpointOf, shardTopic, keyType: request.keyType }, key)
      : notFound(
          key,
          denialFor[resource].errorCode,
          call.version < batchVersion ? denialFor[resource].errorMessage : null,
        );
  if (call.version < batchVersion) {
    return encodeResponse(call, writeFindCoordinatorResponse, { throttleTimeMs: 0, ...describe(request.key) });
  }
  return respondInSlices(call, gateway.clock, writeFindCoordinatorResponse, {
    items: request.coordinatorKeys,
    describe,
    messageWith: (coordinators) => ({ throttleTimeMs: 0, coordinators }),
  });
}

interface Where {
  image: MetadataImage;
  endpointOf(ownerId: NodeId): AdvertisedEndpoint | undefined;
  /** undefined if there are no coordinators of this type. */
  shardTopic: string | undefined;
  keyType: number;
}

function notFound(key: string, errorCode: number, errorMessage: string | null = null): Found {
  return { key, nodeId: -1, host: "", port: -1, errorCode, errorMessage };
}

function find({ image, endpointOf, shardTopic, keyType }: Where, key: string): Found {
  if (shardTopic === undefined) {
    return notFound(
      key,
      KafkaError.INVALID_REQUEST,
      `unsupported coordinator key type ${keyType} in this version of the request`,
    );
  }
  if (!isValidKey(keyType, key)) return notFound(key, KafkaError.INVALID_REQUEST);
  const route = routeToOwner(image, shardTopic, key);
  if (route.error !== undefined) return notFound(key, route.error);
  const endpoint = endpointOf(route.ownerId);
  if (!endpoint) return notFound(key, KafkaError.COORDINATOR_NOT_AVAILABLE);
  return { key, nodeId: endpoint.nodeId, host: endpoint.host, port: endpoint.port, errorCode: 0, errorMessage: null };
}
