// Writes and reads the calls in `extensionCalls`. A call is a request of Moldau's own that travels in a tagged field of a
// Kafka request. That Kafka request is the call's carrier.

import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import {
  type CallName,
  type CallRequest,
  type CallResponse,
  type ExtensionCall,
  extensionCalls,
  type NeededAcl,
} from "@moldau/extensions";
import type { TaggedField } from "./reader";

type Tags = readonly TaggedField[] | undefined;

/** An admitted request, or the error for the carrier's response. */
export type ReceivedCall<Request> =
  | { readonly request: Request; readonly error?: undefined }
  | { readonly request?: undefined; readonly error: { errorCode: KafkaErrorCode; errorMessage: string } };

const DENIED = { CLUSTER: KafkaError.CLUSTER_AUTHORIZATION_FAILED, GROUP: KafkaError.GROUP_AUTHORIZATION_FAILED };
const encoder = new TextEncoder();
const decoder = new TextDecoder();

function rowOf<Name extends CallName>(name: Name) {
  return extensionCalls[name] as unknown as ExtensionCall<CallRequest<Name>, CallResponse<Name>>;
}

export function callTag<Name extends CallName>(name: Name, request: CallRequest<Name>): TaggedField {
  const { tag, encoding } = rowOf(name);
  let text = "";
  if (encoding === "json") text = JSON.stringify(request);
  if (encoding === "text") text = request as string;
  return { tag, data: encoder.encode(text) };
}

/**
 * Enforces the size limit, the schema and the permission of a call. Undefined if the carrier is to be handled without it.
 * @param hasAcl by default the caller has none, which suffices for a call with the permission of its carrier
 */
export function receiveCall<Name extends CallName>(
  name: Name,
  tags: Tags,
  hasAcl: (acl: NeededAcl) => boolean = () => false,
): ReceivedCall<CallRequest<Name>> | undefined {
  const { tag, encoding, bytesMax, read, permission } = rowOf(name);
  const data = tags?.find((each) => each.tag === tag)?.data;
  if (data === undefined) return undefined;
  let content: unknown = null;
  if (data.length <= bytesMax) content = encoding === "json" ? parse(data) : decoder.decode(data);
  const received = read(content);
  if (received === undefined) return undefined;
  if ("problem" in received)
    return { error: { errorCode: KafkaError.INVALID_REQUEST, errorMessage: received.problem } };
  const needed = permission(received.request);
  if (typeof needed === "string" || needed.anyOf.some((acl) => hasAcl(acl))) return received;
  if (needed.denial === undefined) return undefined;
  return { error: { errorCode: DENIED[needed.anyOf.at(-1)!.type], errorMessage: needed.denial } };
}

export function responseTag<Name extends CallName>(name: Name, response: CallResponse<Name>): TaggedField {
  return { tag: rowOf(name).tag, data: encoder.encode(JSON.stringify(response)) };
}

/** Returns undefined if the server does not know the call. */
export function readResponseTag<Name extends CallName>(name: Name, tags: Tags): CallResponse<Name> | undefined {
  const { tag, readResponse } = rowOf(name);
  const data = tags?.find((each) => each.tag === tag)?.data;
  return data && readResponse(parse(data));
}

/** Returns the tag for a request's header. */
export function traceTag(traceparent: string): TaggedField {
  return callTag("trace", traceparent);
}

/** The client's trace context; empty if the request has none. */
export function readTraceTag(tags: Tags): string {
  return receiveCall("trace", tags)?.request ?? "";
}

function parse(data: Uint8Array): unknown {
  try {
    return JSON.parse(decoder.decode(data));
  } catch {
    return null;
  }
}
