/**
 * ListGroups, versions 0–5. A client asks every node, and each responds for the shards that it owns. A bootstrap port stands for
 * no node; there the gateway responds for all coordinators, so that no client gets a group twice. KIPs: 518 (states filter, v4),
 * 848 (types filter, v5).
 */
import { KafkaError } from "@moldau/base";
import { Reader, readListGroupsResponse, writeListGroupsResponse } from "@moldau/protocol";
import { type ResponseFrame, encodeResponse, type Call, relay } from "../requests/call";
import { coordinatorsAtPort } from "../routing/coordinators-at-port";
import { askCoordinator, kafkaCall } from "../routing/forward";
import type { Gateway } from "../gateway";

export async function listGroups(call: Call, gateway: Gateway): Promise<ResponseFrame> {
  const owners = coordinatorsAtPort(call, gateway);
  const replies = await Promise.all(owners.map((ownerId) => askCoordinator(call, gateway, ownerId, kafkaCall(call))));
  // A single response is passed on as it is: the coordinator wrote it in the client's version.
  const [first, ...others] = replies;
  if (first?.error === undefined && first !== undefined && others.length === 0) return relay(call, first.body);
  let errorCode: number = KafkaError.NONE;
  const groups = replies.flatMap((reply) => {
    if (reply.error !== undefined) {
      errorCode = reply.error;
      return [];
    }
    const answered = readListGroupsResponse(new Reader(reply.body), call.version);
    if (answered.errorCode !== 0) errorCode = answered.errorCode;
    return answered.groups;
  });
  return encodeResponse(call, writeListGroupsResponse, { errorCode, groups });
}
