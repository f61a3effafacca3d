// A mirror copies the topics of another cluster, its source, with the same offsets. A fetcher in a gateway reads the source's
// batches, and sends them to the local leader with this request.
import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import { type AppendPartition, type AppendReply, type AppendRequest, newAppendResult } from "@moldau/contracts";
import { isOwnProducerId, mirrorsOf } from "@moldau/metadata";
import { HEADER_BYTES, isControl, isTransactional, lastOffset, patchBatch } from "@moldau/record-batch";
import type { CallContext } from "@moldau/rpc";
import type { BrokerCore } from "../broker-core";
import { hasSpaceFor } from "../directories/disk-space";
import type { ReplicatedBatch } from "../partitions/append-unchanged";
import { readIntact } from "../replication/append-replicated";
import { type LedMirror, ledMirror, untilCommitted } from "./led-mirror";
import { writeUnchanged } from "./write-unchanged";

/** The wait for the followers slows the fetcher down to their pace. It is short, since the fetcher has other partitions. */
const COMMIT_WAIT_MS = 500;

type Rejection = [KafkaErrorCode, string];

/**
 * Appends a source's batches with their offsets, epochs and producer ids. The request names the log end that it
 * continues, so two fetchers of one partition cannot interleave. Success means that the leader has written the batches.
 */
export function createAppendMirrored(
  core: BrokerCore,
): (request: AppendRequest, call: CallContext) => Promise<AppendReply> {
  return async (request, call) => {
    const partitions = await Promise.all(
      request.partitions.map(async (asked) => {
        await core.partitions.whenReadyToLead(asked, core.nodeId, request.metadataOffset ?? -1);
        const [errorCode, errorMessage] = (await appendOne(core, asked)) ?? [KafkaError.NONE, ""];
        return { ...newAppendResult(asked, errorCode), errorMessage };
      }),
    );
    if (partitions.every(({ errorCode }) => errorCode === KafkaError.NONE)) call.requestIsFree?.();
    return { partitions };
  };
}

async function appendOne(core: BrokerCore, asked: AppendPartition): Promise<Rejection | undefined> {
  const hosted = ledMirror(core, asked);
  if (typeof hosted === "number") return [hosted, ""];
  const batches: ReplicatedBatch[] = [];
  const rejection = stateRejection(core, hosted, asked) ?? readBatches(hosted, asked.records, batches);
  if (rejection) return rejection;
  noteCopied(core, hosted, batches);
  const { replica } = hosted;
  const endOffset = lastOffset(batches.at(-1)!.header) + 1;
  await writeUnchanged(core, hosted, { bytes: asked.records, batches });
  await untilCommitted(core, hosted, { isDone: () => replica.highWatermark >= endOffset, waitMs: COMMIT_WAIT_MS });
  const error = replica.checkLeader(-1);
  return error === KafkaError.NONE ? undefined : [error, ""];
}

function stateRejection(core: BrokerCore, hosted: LedMirror, asked: AppendPartition): Rejection | undefined {
  const { replica, mirror, log } = hosted;
  if (mirror.topic.state !== "copying" || asked.expectedEndOffset !== replica.assignedEndOffset) {
    return [KafkaError.OFFSET_OUT_OF_RANGE, ""];
  }
  if (replica.isUnderMinIsr) {
    const inSync = `${replica.isr.size} of ${replica.effectiveMinIsr}`;
    return [
      KafkaError.NOT_ENOUGH_REPLICAS,
      `Only ${inSync} required replicas are in sync here. Start the other brokers.`,
    ];
  }
  if (hasSpaceFor(log, "client", core.schemaTopic)) return undefined;
  return [
    KafkaError.KAFKA_STORAGE_ERROR,
    `The disk of broker ${core.nodeId} is full. Copying resumes when it has space.`,
  ];
}

/**
 * Parses and checks `records` into `batches`. A leader epoch that is missing or lower than the previous one is raised in place,
 * which is possible because the CRC does not cover it.
 */
function readBatches(
  { replica, log }: LedMirror,
  records: Uint8Array,
  batches: ReplicatedBatch[],
): Rejection | undefined {
  readIntact([records], batches);
  let endOffset = replica.assignedEndOffset;
  let epoch = log.epochForOffset(endOffset - 1) ?? 0;
  let sizeBytes = 0;
  for (const { bytes, header } of batches) {
    const { baseOffset } = header;
    if (baseOffset < endOffset || header.lastOffsetDelta < 0) break;
    if (header.partitionLeaderEpoch < epoch) patchBatch(bytes, 0, { baseOffset, partitionLeaderEpoch: epoch }, header);
    epoch = header.partitionLeaderEpoch;
    endOffset = lastOffset(header) + 1;
    sizeBytes += bytes.length;
  }
  if (sizeBytes === 0 || sizeBytes < records.length) {
    return [KafkaError.CORRUPT_MESSAGE, `The source's batch at or after offset ${endOffset} is damaged.`];
  }
  // The source's epochs must stay below the local leader epoch. Followers would drop batches of a later one, and when this
  // cluster takes the topic over, it needs an epoch that no copied batch has.
  return epoch < replica.leaderEpoch ? undefined : [KafkaError.UNKNOWN_LEADER_EPOCH, ""];
}

/**
 * Updates the metrics, and records which producers still write at the source. During a cut-over, gateways forward the
 * batches of local producers to the source, so a batch without a producer id may be from either side.
 */
function noteCopied(core: BrokerCore, hosted: LedMirror, batches: readonly ReplicatedBatch[]): void {
  const { mirror, cells } = hosted;
  const { image } = core.observer;
  const atMs = core.clock.monotonicMs();
  const watch = mirror.watch(atMs);
  const mayBeForwarded = mirrorsOf(image).get(mirror.topic.mirror)?.phase !== "mirroring";
  let sizeBytes = 0;
  let notedId: number | undefined;
  for (const { header } of batches) {
    const { producerId, attributes, recordCount } = header;
    sizeBytes += header.sizeBytes;
    if (isControl(attributes) || recordCount === 0) continue;
    cells.messagesIn.value += recordCount;
    if (producerId < 0 && mayBeForwarded) watch.noteAnonymous(header.baseOffset, atMs);
    else if (producerId !== notedId && !isOwnProducerId(image, producerId))
      watch.noteForeign({ producerId, isTransactional: isTransactional(attributes), atMs });
    notedId = producerId;
  }
  const { header, bytes } = batches.at(-1)!;
  mirror.lastCopied = { header, bytes: new Uint8Array(bytes.subarray(0, HEADER_BYTES)) };
  watch.noteBytes(sizeBytes, atMs);
  cells.bytesIn.value += sizeBytes;
  core.metrics.mirroredBytes(mirror.topic.mirror).value += sizeBytes;
  core.load.noteProduced(hosted, sizeBytes);
}
