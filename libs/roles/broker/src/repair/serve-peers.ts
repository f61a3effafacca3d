// Serves `Broker.InspectLog` and `Broker.ReadForRepair`, with which other brokers repair their replicas. Both methods also serve
// a log that is no longer assigned here, until it is deleted.
import { KafkaError } from "@moldau/base";
import type { InspectLogReply, InspectLogRequest, ReadForRepairReply, ReadForRepairRequest } from "@moldau/contracts";
import { type OffsetRange, type PartitionLog, type RepairPiece, StorageError } from "@moldau/segment-store";
import type { BrokerCore } from "../broker-core";

const PIECE_BYTES = 1024 * 1024;

/**
 * Reports how far a log is compacted, and whether it is damaged. With a `checkId`, every batch is verified first. If the log
 * is damaged, the caller is noted as a source for its repair.
 */
export function createInspectLog(core: BrokerCore): (request: InspectLogRequest) => Promise<InspectLogReply> {
  return async ({ brokerId, topicId, partition, checkId }) => {
    const log = core.store.log(topicId, partition);
    if (!log) return { cleanOffset: 0, isChecked: false, isDamaged: false };
    const isChecked = checkId !== "" && (await core.checker.checkFor({ brokerId, checkId }, log));
    const isDamaged = log.damagedRanges.length > 0;
    if (isDamaged) core.repairs.offer(log, brokerId);
    return { cleanOffset: Math.max(log.cleanOffset ?? 0, log.logStartOffset), isChecked, isDamaged };
  };
}

/**
 * Returns verified batches from the start of a range, with the leader epochs by which the caller checks that both logs agree
 * there.
 */
export function createReadForRepair(core: BrokerCore): (request: ReadForRepairRequest) => Promise<ReadForRepairReply> {
  return async ({ topicId, partition, from, to }) => {
    const failure = (errorCode: number) => ({ errorCode, to, epochs: [], logEndOffset: -1, purgedOffset: 0 });
    const log = core.store.log(topicId, partition);
    const hosted = core.partitions.get(topicId, partition);
    if (!log) return failure(KafkaError.REPLICA_NOT_AVAILABLE);
    const generation = hosted?.generation;
    const replacements = log.replacements;
    try {
      const piece = await readPiece(log, { from, to });
      const hasChanged = hosted?.isBusy || hosted?.generation !== generation || log.replacements !== replacements;
      if (hasChanged) return failure(KafkaError.REPLICA_NOT_AVAILABLE);
      const { writtenOffset: logEndOffset, purgedOffset } = log;
      return {
        errorCode: KafkaError.NONE,
        epochs: [...log.leaderEpochs.entries],
        logEndOffset,
        purgedOffset,
        ...piece,
      };
    } catch (error) {
      if (error instanceof StorageError) return failure(error.code);
      throw error;
    }
  };
}

/**
 * Reads up to the next range that this log lacks. If it lacks `from` itself, the piece has no records, and says where that
 * range ends.
 */
async function readPiece(log: PartitionLog, { from, to }: OffsetRange): Promise<RepairPiece> {
  const lacking = [
    { from: -Infinity, to: log.logStartOffset },
    ...log.damagedRanges,
    { from: log.writtenOffset, to: Infinity },
  ];
  const next = lacking.find((range) => range.to > from)!;
  if (next.from <= from) return { to: Math.min(to, next.to), records: undefined };
  const upToOffset = Math.min(to, next.from);
  const read = await log.read({ fetchOffset: from, upToOffset, maxBytes: PIECE_BYTES, atLeastOne: true, verify: true });
  const records = Buffer.concat(read.chunks);
  read.release();
  return { to: records.length > 0 ? read.nextOffset : upToOffset, records };
}
