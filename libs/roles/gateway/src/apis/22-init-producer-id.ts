/**
 * InitProducerId, versions 0–5. An idempotent producer gets a unique id and epoch 0. For a transactional id, the owner of its
 * shard responds. Without a transactional id, a client that may write to any topic gets an id (KIP-679). KIPs: 98, 360, 890.
 */
import { KafkaError } from "@moldau/base";
import { TRANSACTION_STATE_TOPIC } from "@moldau/metadata";
import { readInitProducerIdRequest, writeInitProducerIdResponse } from "@moldau/protocol";
import { rateLimited } from "@moldau/telemetry";
import { AclOperation } from "@moldau/security";
import { type ResponseFrame, encodeResponse, type Call, decode } from "../requests/call";
import { CLUSTER_DENIED, mayUseCluster, TOPIC } from "../requests/authorization";
import { relayToOwner } from "../routing/forward";
import type { Gateway } from "../gateway";

export async function initProducerId(call: Call, gateway: Gateway): Promise<ResponseFrame> {
  const request = decode(call, readInitProducerIdRequest);
  if (request.transactionalId !== null) {
    const shard = { shardTopic: TRANSACTION_STATE_TOPIC, id: request.transactionalId };
    return relayToOwner(call, gateway, shard, (errorCode) =>
      encodeResponse(call, writeInitProducerIdResponse, { errorCode, producerId: -1, producerEpoch: -1 }),
    );
  }
  const { access } = gateway;
  const mayProduce =
    !access.isOn ||
    access.allowsAny(call.requester, AclOperation.WRITE, TOPIC) ||
    mayUseCluster(call, gateway, AclOperation.IDEMPOTENT_WRITE);
  if (!mayProduce) {
    return encodeResponse(call, writeInitProducerIdResponse, {
      errorCode: CLUSTER_DENIED,
      producerId: -1,
      producerEpoch: -1,
    });
  }
  try {
    return encodeResponse(call, writeInitProducerIdResponse, {
      errorCode: 0,
      producerId: await gateway.producerIds.take(),
      producerEpoch: 0,
    });
  } catch (error) {
    rateLimited(gateway.context.telemetry.log).warn(
      { err: error },
      "no producer id: the controller did not return a block of ids",
    );
    return encodeResponse(call, writeInitProducerIdResponse, {
      errorCode: KafkaError.COORDINATOR_NOT_AVAILABLE,
      producerId: -1,
      producerEpoch: -1,
    });
  }
}
