import type { NodeId, Piece } from "@moldau/base";
import type { LocalReadResult } from "@moldau/contracts";
import type { WantedPartition } from "./fetch-sessions";

/** One partition of a fetch, and the broker's result for it. */
export interface PartitionRead {
  wanted: WantedPartition;
  topicId: string;
  /** The broker to ask: the leader, or the replica that the consumer has chosen. */
  nodeId: NodeId;
  result: LocalReadResult | undefined;
}

/** The bytes of a partition's records. */
export function bytesOf({ records, recordsInFile, recordsPassedOn }: LocalReadResult): number {
  const pieces: readonly Piece[] = recordsPassedOn ?? records;
  let bytes = recordsInFile?.length ?? 0;
  for (const piece of pieces) bytes += piece.length;
  return bytes;
}

/** The bytes of reads that all have a result. */
export function bytesOfAll(reads: readonly PartitionRead[]): number {
  return reads.reduce((sum, { result }) => sum + bytesOf(result!), 0);
}
