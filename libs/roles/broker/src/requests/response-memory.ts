import type { CallContext } from "@moldau/rpc";
import type { ReadResult } from "@moldau/segment-store";

/**
 * How much memory the responses to consumers may hold together. Without a limit, ten groups of three consumers that fetch 4 MB at a time
 * permanently doubled the process's memory, without a gain in speed.
 */
const LIMIT_BYTES = 48 * 1024 * 1024;
/** Each response may have at least this much, whatever is left. A single larger batch is always returned whole (KIP-74). */
const LEAST_BYTES = 64 * 1024;
/** One response may take a quarter of what is left, so that the next ones get something too. */
const RESPONSES_SHARING = 4;

/**
 * Counts the bytes of responses that have not been sent yet. Consumers choose how much they fetch at once (50 MB by default) and how fast
 * they read it. The more their responses hold together, the shorter the next ones are.
 */
export class ResponseMemory {
  #lentBytes = 0;

  get lentBytes(): number {
    return this.#lentBytes;
  }

  /** The most that the next response may hold. Unit: bytes. */
  share(): number {
    return Math.max(LEAST_BYTES, Math.floor((LIMIT_BYTES - this.#lentBytes) / RESPONSES_SHARING));
  }

  /** Counts a read until the caller gives it back. Callers that keep the bytes, and ranges of files, are not counted. */
  lend(
    call: Pick<CallContext, "lend">,
    { sizeBytes, release, inFile }: Pick<ReadResult, "sizeBytes" | "release" | "inFile">,
  ): void {
    if (call.lend === undefined || sizeBytes === 0) return;
    if (inFile !== undefined) return call.lend(release);
    this.#lentBytes += sizeBytes;
    call.lend(() => {
      this.#lentBytes -= sizeBytes;
      release();
    });
  }
}
