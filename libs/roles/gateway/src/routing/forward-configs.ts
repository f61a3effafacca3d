import { KafkaError } from "@moldau/base";
import { Reader, Writer } from "@moldau/protocol";
import type { Gateway } from "../gateway";
import { type ResponseFrame, encodeResponse, type Call, relay } from "../requests/call";
import type { ConfigOutcome, ConfigResource } from "./broker-config-checks";
import { askController } from "./forward";

const TIMEOUT_MS = 30_000;
const unreachable = "the active controller cannot be reached; try again";

interface Request<R> {
  resources: R[];
  validateOnly: boolean;
}

interface Response {
  responses: (ConfigOutcome & Omit<ConfigResource, "configs">)[];
}

/**
 * Completes an AlterConfigs or IncrementalAlterConfigs request. `settled` has the resources whose outcome the gateway has
 * already decided. The others are sent to the controller, and the response has all outcomes in the order of the request. If
 * nothing is settled, the request and response are relayed unchanged.
 */
export async function forwardConfigs<R extends ConfigResource>(
  call: Call,
  gateway: Gateway,
  parts: {
    request: Request<R>;
    settled: ReadonlyMap<R, ConfigOutcome>;
    writeRequest(writer: Writer, request: Request<R>, version: number): void;
    readResponse(reader: Reader, version: number): Response;
    writeResponse(writer: Writer, response: Response, version: number): void;
  },
): Promise<ResponseFrame> {
  const { request, settled } = parts;
  const outcomes = new Map(settled);
  const rest = request.resources.filter((resource) => !settled.has(resource));
  if (rest.length > 0 || settled.size === 0) {
    let { body } = call;
    if (settled.size > 0) {
      const writer = new Writer();
      parts.writeRequest(writer, { ...request, resources: rest }, call.version);
      body = writer.toBytes();
    }
    const reply = await askController(settled.size > 0 ? { ...call, body } : call, gateway, { timeoutMs: TIMEOUT_MS });
    if (reply.error === undefined && settled.size === 0) return relay(call, reply.body);
    const answered =
      reply.error === undefined ? parts.readResponse(new Reader(reply.body), call.version).responses : [];
    const failure = { errorCode: reply.error ?? KafkaError.UNKNOWN_SERVER_ERROR, errorMessage: unreachable };
    rest.forEach((resource, i) => outcomes.set(resource, answered[i] ?? failure));
  }
  return encodeResponse(call, parts.writeResponse, {
    responses: request.resources.map((resource) => {
      const { errorCode, errorMessage } = outcomes.get(resource)!;
      return { resourceType: resource.resourceType, resourceName: resource.resourceName, errorCode, errorMessage };
    }),
  });
}
