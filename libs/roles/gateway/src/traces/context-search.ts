// Finds the trace contexts that OpenTelemetry's instrumentations write into the headers of records. Source: W3C Trace Context.
import { parseTraceparent } from "@moldau/telemetry";
import { ContextCursor, TRACEPARENT_BYTES } from "./context-cursor";

/** This bounds the memory and the time for the sampled records of one request. */
const SAMPLED_MAX = 1_000;

export interface BatchContexts {
  /** `offset` is relative to the batch. */
  readonly sampled: { offset: number; traceparent: string }[];
  /** False if the request has too many sampled records. */
  isComplete: boolean;
}

/** The search in the batches of one request. */
export class ContextSearch {
  #sampledLeft = SAMPLED_MAX;

  /** Searches the decompressed records from `start` on. Returns undefined if none has a context, sampled or not. */
  find(records: Uint8Array, start: number): BatchContexts | undefined {
    let found: BatchContexts | undefined;
    const cursor = new ContextCursor(records, start, records.length);
    for (let offset = 0; cursor.next(); offset++) {
      const at = cursor.contextAt;
      if (at < 0) continue;
      found ??= { sampled: [], isComplete: true };
      if (!claimsSampled(records, at)) continue;
      found.isComplete = this.#sampledLeft-- > 0;
      if (!found.isComplete) break;
      const traceparent = Buffer.from(records.buffer, records.byteOffset + at, TRACEPARENT_BYTES).toString("latin1");
      if (parseTraceparent(traceparent)?.sampled === true) found.sampled.push({ offset, traceparent });
    }
    return found;
  }
}

/**
 * Reads the sampled flag, the lowest bit of the last hexadecimal digit, without creating a string. The codes of the letters
 * a to f have the opposite lowest bit of their values. `digit >> 6` is 1 only for letters, and corrects that.
 */
function claimsSampled(bytes: Uint8Array, at: number): boolean {
  const digit = bytes[at + TRACEPARENT_BYTES - 1]!;
  return ((digit + (digit >> 6)) & 1) === 1;
}
