import type { FileRange } from "@moldau/base";

export interface ReadResult {
  /** Whole batches, in order. Views: valid until `release`. */
  chunks: Uint8Array[];
  sizeBytes: number;
  /** The batches as a range of a file, instead of `chunks`. The file stays open until `release`. */
  inFile?: FileRange;
  /** Base offset of the first batch; the fetch offset if there is none. */
  baseOffset: number;
  /** The offset after the last batch; the fetch offset if there is none. */
  nextOffset: number;
  /** Frees the memory for other reads. If it is not called, the garbage collector frees it. Must be called if `inFile` is set. */
  release: () => void;
}

const nothingToRelease = (): void => undefined;

export function emptyRead(fetchOffset: number): ReadResult {
  return { chunks: [], sizeBytes: 0, baseOffset: fetchOffset, nextOffset: fetchOffset, release: nothingToRelease };
}
