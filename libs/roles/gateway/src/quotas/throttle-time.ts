import type { Piece } from "@moldau/base";
import { ApiKey, apis, chunksOf, Reader, readResponseHeader, writeResponseHeader, Writer } from "@moldau/protocol";
import type { ResponseFrame, Call } from "../requests/call";

/** APIs whose responses begin with the throttle time, from this version on. */
const beginsWithThrottleTime = new Map<number, number>([
  [ApiKey.CreateTopics, 2],
  [ApiKey.DeleteTopics, 1],
  [ApiKey.CreatePartitions, 0],
]);
/** The most bytes that a response header and the throttle time take together. */
const BEGIN_BYTES = 16;

/** The throttle time that the controller put into the response to one of these APIs; 0 if there is none. Unit: ms. */
export function throttleTimeIn(call: Call, answer: readonly Piece[]): number {
  if (call.version < (beginsWithThrottleTime.get(call.apiKey) ?? Infinity)) return 0;
  const reader = new Reader(Buffer.concat(chunksOf(answer), BEGIN_BYTES));
  readResponseHeader(reader, call.apiKey, call.version);
  return reader.int32();
}

/**
 * Replaces the throttle time of a response, if its API and version have one. The response is decoded and encoded again. That is
 * rare, and the client is throttled anyway, so it needs no table of the field's position by API and version.
 */
export function withThrottleTime(call: Call, answer: ResponseFrame, throttleTimeMs: number): ResponseFrame {
  if (answer === null || throttleTimeMs === 0) return answer;
  const { response, header } = decode(call, answer);
  if (response?.throttleTimeMs === undefined) return answer;
  const writer = new Writer();
  writeResponseHeader(writer, call.apiKey, call.version, header);
  apis.get(call.apiKey)!.writeResponse(writer, { ...response, throttleTimeMs }, call.version);
  return writer.chunks();
}

/** Decodes a response. Fetch responses are throttled elsewhere, so no piece of it is a range of a file. */
function decode(call: Call, answer: readonly Piece[]) {
  const chunks = chunksOf(answer);
  const reader = new Reader(chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks));
  const header = readResponseHeader(reader, call.apiKey, call.version);
  const response = apis.get(call.apiKey)?.readResponse(reader, call.version);
  return { header, response: response as { throttleTimeMs?: number } | undefined };
}
