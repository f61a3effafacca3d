import type { FileRange, Piece } from "@moldau/base";
import type { ReadResult } from "./generated/moldau/v1/broker";

/**
 * The response of a partition's leader to a caller that accepts file ranges (`CallContext.acceptsFileRanges`): the
 * records may still lie in a file. The file stays open and unchanged until the caller frees the lent memory.
 */
export interface LocalReadResult extends ReadResult {
  /** Replaces `records`, which are empty then. */
  recordsInFile?: FileRange;
  /** Replaces `records` that came from another process and were left in the kernel. They can be sent once. */
  recordsPassedOn?: readonly Piece[];
}
