// A mirror copies the topics of another cluster, its source, with the same offsets. In a takeover, this cluster stops copying
// and writes a seal, a control record that marks the end of the source's records.
import { KafkaError } from "@moldau/base";
import type { AwaitMirroredReply, AwaitMirroredRequest, ForwardedBatch } from "@moldau/contracts";
import { isReadOnly } from "@moldau/metadata";
import { isStoredAs } from "@moldau/mirror";
import { readBatchHeader } from "@moldau/record-batch";
import { StorageError } from "@moldau/segment-store";
import type { BrokerCore } from "../broker-core";
import { type LedMirror, ledMirror, readHeaderAt, untilCommitted } from "./led-mirror";
import { ownSeal } from "./mirrored-partition";

/**
 * A forwarded batch is one that a gateway has sent to the mirror's source for a local producer. This confirms such batches when
 * their copies are committed here. The source's acknowledgement is not enough: a takeover may have ended the mirror before the
 * batch, and the source may have lost it.
 */
export function createAwaitMirrored(core: BrokerCore): (request: AwaitMirroredRequest) => Promise<AwaitMirroredReply> {
  return async ({ batches, timeoutMs }) => {
    await core.partitions.whenReady(batches);
    return { errorCodes: await Promise.all(batches.map((batch) => awaitOne(core, batch, timeoutMs))) };
  };
}

async function awaitOne(core: BrokerCore, batch: ForwardedBatch, waitMs: number): Promise<number> {
  const hosted = ledMirror(core, batch);
  if (typeof hosted === "number") return hosted;
  const { baseOffset } = batch;
  const watch = hosted.mirror.watch(core.clock.monotonicMs());
  const isCommitted = () => hosted.replica.highWatermark > baseOffset;
  // The claim marks the batch as a local producer's. It is repeated, because the batch may be copied before or during the wait.
  watch.claim(baseOffset);
  await untilCommitted(core, hosted, { isDone: () => isCommitted() || hasEndedBefore(hosted, baseOffset), waitMs });
  watch.claim(baseOffset);
  if (ledMirror(core, batch) !== hosted) return KafkaError.NOT_LEADER_OR_FOLLOWER;
  if (hasEndedBefore(hosted, baseOffset)) return KafkaError.OFFSET_OUT_OF_RANGE;
  if (!isCommitted()) return KafkaError.REQUEST_TIMED_OUT;
  try {
    return (await hasBatch(hosted, batch)) ? KafkaError.NONE : KafkaError.OFFSET_OUT_OF_RANGE;
  } catch (error) {
    if (error instanceof StorageError) return KafkaError.NOT_LEADER_OR_FOLLOWER;
    throw error;
  }
}

/** Whether a takeover has ended the copying before this offset, so that the source's batch will never arrive. */
function hasEndedBefore(hosted: LedMirror, offset: number): boolean {
  // The mirror may have been deleted during a wait.
  const { mirror } = hosted as Partial<LedMirror>;
  return !isReadOnly(mirror?.topic) && offset >= (ownSeal(hosted)?.endOffset ?? 0);
}

/** Whether the batch that was copied to this offset is the forwarded one. */
async function hasBatch(hosted: LedMirror, { baseOffset, header }: ForwardedBatch): Promise<boolean> {
  const { lastCopied } = hosted.mirror;
  // The batch was deleted or compacted away after it had been written.
  if (baseOffset < hosted.logStartOffset) return true;
  const bytes =
    lastCopied?.header.baseOffset === baseOffset
      ? lastCopied.bytes
      : await readHeaderAt(hosted, baseOffset, hosted.replica.highWatermark);
  const stored = bytes.length === 0 ? undefined : readBatchHeader(bytes, 0);
  if (stored === undefined || stored.baseOffset > baseOffset) return hosted.settings.compacted;
  return stored.baseOffset === baseOffset && isStoredAs(readBatchHeader(header, 0), stored);
}
