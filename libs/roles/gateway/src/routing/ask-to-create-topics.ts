import {
  ApiKey,
  type CreateTopicsRequest,
  type CreateTopicsResponse,
  type Draft,
  Reader,
  readCreateTopicsResponse,
  Writer,
  writeCreateTopicsRequest,
} from "@moldau/protocol";
import type { Gateway } from "../gateway";
import type { Call } from "../requests/call";
import { askController, changeRecoveryMs, kafkaCall } from "./forward";

const NEWEST_VERSION = 7;

/** Sends CreateTopics to the controller on behalf of the client of `call`, so that its ACLs and its mutation quota apply. */
export async function askToCreateTopics(
  call: Call,
  gateway: Gateway,
  request: CreateTopicsRequest,
): Promise<readonly Draft<CreateTopicsResponse["topics"][number]>[]> {
  const isExplicit = call.apiKey === ApiKey.CreateTopics;
  // Version 0 cannot validate.
  const version = isExplicit ? Math.max(1, call.version) : NEWEST_VERSION;
  const writer = new Writer();
  writeCreateTopicsRequest(writer, request, version);
  const limits = { timeoutMs: request.timeoutMs, recoveryMs: isExplicit ? changeRecoveryMs : 0 };
  const reply = await askController(call, gateway, limits, {
    ...kafkaCall(call, writer.toBytes(), version),
    apiKey: ApiKey.CreateTopics,
  });
  if (reply.error !== undefined) return request.topics.map(({ name }) => ({ name, errorCode: reply.error }));
  return readCreateTopicsResponse(new Reader(reply.body), version).topics;
}
