import { KafkaError } from "@moldau/base";
import { GROUP_METADATA_TOPIC } from "@moldau/metadata";
import {
  callTag,
  type CreateTopicsRequest,
  type Draft,
  Reader,
  readResponseTag,
  readStreamsGroupHeartbeatResponse,
  type StreamsGroupHeartbeatRequest,
  type StreamsGroupHeartbeatResponse,
  Writer,
  writeStreamsGroupHeartbeatRequest,
} from "@moldau/protocol";
import type { Gateway } from "../gateway";
import type { Call } from "../requests/call";
import { askCoordinator, groupCall } from "../routing/forward";
import { routeToOwner } from "../routing/routes";
import { createTopicsInCutover } from "./create-topics";

const CREATE_MS = 5_000;
const MISSING_INTERNAL_TOPICS = 3;

/** A coordinator creates the internal topics of a streams group (KIP-1071), but only a gateway reaches a mirror's source. */
export async function streamsHeartbeatInCutover(
  call: Call,
  gateway: Gateway,
  request: StreamsGroupHeartbeatRequest,
): Promise<Draft<StreamsGroupHeartbeatResponse>> {
  const route = routeToOwner(gateway.image, GROUP_METADATA_TOPIC, request.groupId);
  if (route.error !== undefined) return { errorCode: route.error, status: [] };
  const writer = new Writer();
  writeStreamsGroupHeartbeatRequest(
    writer,
    { ...request, unknownTags: [callTag("missingTopics", true)] },
    call.version,
  );
  const heartbeat = groupCall(call, gateway, request.groupId, writer.toBytes());
  const reply = await askCoordinator(call, gateway, route.ownerId, heartbeat);
  if (reply.error !== undefined) return { errorCode: reply.error, status: [] };
  const { unknownTags, ...response } = readStreamsGroupHeartbeatResponse(new Reader(reply.body), call.version);
  const topics = readResponseTag("missingTopics", unknownTags) as CreateTopicsRequest["topics"] | undefined;
  if (!topics) return response;
  const created = await createTopicsInCutover(call, gateway, { topics, timeoutMs: CREATE_MS, validateOnly: false });
  const failure = created.topics?.find(({ errorCode }) => errorCode && errorCode !== KafkaError.TOPIC_ALREADY_EXISTS);
  const status = response.status?.find(({ statusCode }) => statusCode === MISSING_INTERNAL_TOPICS);
  if (status && failure) status.statusDetail = `Topic ${failure.name} was not created. ${failure.errorMessage ?? ""}`;
  return response;
}
