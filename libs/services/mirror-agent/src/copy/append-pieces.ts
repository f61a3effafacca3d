import { KafkaError } from "@moldau/base";
import { type AppendResult, newAppendResult } from "@moldau/contracts";
import type { Piece } from "@moldau/mirror";
import type { LocalCluster, PartitionRef } from "../local-cluster";
import { messageOf } from "../mirror-error";

/** The size of one call to a leader, unless a batch is larger. */
export const APPEND_BYTES_MAX = 4 * 1024 * 1024;

export type PartitionPiece = PartitionRef & Piece;

/**
 * Appends pieces (runs of fetched batches) at their local leaders, in order. The results have that order too. After a failure,
 * the partition's later pieces fail too, because the log does not end at their `expectedEndOffset`. Never rejects.
 */
export async function appendPieces(
  local: LocalCluster,
  name: string,
  pieces: readonly PartitionPiece[],
): Promise<AppendResult[]> {
  const unavailable = (piece: PartitionRef) => newAppendResult(piece, KafkaError.LEADER_NOT_AVAILABLE);
  try {
    await raiseEpochs(local, name, pieces);
  } catch (error) {
    return pieces.map((piece) => ({ ...unavailable(piece), errorMessage: messageOf(error) }));
  }
  const append = async (leaderId: number, own: PartitionPiece[]) => {
    const results: AppendResult[] = [];
    for (const some of callsOf(own)) {
      const partitions = some.map(({ topicId, partition, records, expectedEndOffset }) => {
        return { topicId, partition, records, expectedEndOffset, leaderEpoch: -1, ownerEpoch: -1, claimOffset: -1 };
      });
      const terms = { acks: -1, timeoutMs: 0, transactionalId: "", produceVersion: 0, internal: true };
      const request = { ...terms, partitions, metadataOffset: local.image.offset };
      results.push(...(await local.context.peers.broker(leaderId).appendMirrored(request, local.call())).partitions);
    }
    return results;
  };
  return local.atLeaders(pieces, append, unavailable);
}

async function raiseEpochs(local: LocalCluster, name: string, pieces: readonly PartitionPiece[]): Promise<void> {
  const partitions = pieces
    .map(({ topicId, partition, highestEpoch }) => ({ topicId, partition, epoch: highestEpoch }))
    .filter(
      ({ topicId, partition, epoch }) => epoch >= (local.image.partition(topicId, partition)?.leaderEpoch ?? Infinity),
    )
    .sort((a, b) => a.epoch - b.epoch);
  if (partitions.length > 0) await local.change(name, { kind: "raise-epochs", partitions });
}

/** Divides pieces into calls of a limited size. A call has at most one piece of each partition. */
function* callsOf(pieces: readonly PartitionPiece[]): Generator<PartitionPiece[], void> {
  let call: PartitionPiece[] = [];
  let sizeBytes = 0;
  for (const piece of pieces) {
    const last = call.at(-1);
    const isSamePartition = last?.topicId === piece.topicId && last.partition === piece.partition;
    if (last !== undefined && (isSamePartition || sizeBytes + piece.records.length > APPEND_BYTES_MAX)) {
      yield call;
      call = [];
      sizeBytes = 0;
    }
    call.push(piece);
    sizeBytes += piece.records.length;
  }
  if (call.length > 0) yield call;
}
