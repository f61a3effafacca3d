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
import { askController, kafkaCall } from "./forward";

const NEWEST_VERSION = 7;

/** Sends CreateTopics to the controller on behalf of the client of `call`, so that its ACLs and its mutation quota apply. */
export async function askToCreateTopics(
  call: Call,
  gateway: Gateway,
  request: CreateTopicsRequest,
): Promise<readonly Draft<CreateTopicsResponse["topics"][number]>[]> {
  // Version 0 cannot validate.
  const version = call.apiKey === ApiKey.CreateTopics ? Math.max(1, call.version) : NEWEST_VERSION;
  const writer = new Writer();
  writeCreateTopicsRequest(writer, request, version);
  const reply = await askController(call, gateway, request.timeoutMs, {
    ...kafkaCall(call, writer.toBytes(), version),
    apiKey: ApiKey.CreateTopics,
  });
  if (reply.error !== undefined) return request.topics.map(({ name }) => ({ name, errorCode: reply.error }));
  return readCreateTopicsResponse(new Reader(reply.body), version).topics;
}
