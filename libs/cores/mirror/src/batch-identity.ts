// A mirror must tell whether a batch in one log is the same as a batch elsewhere. The CRC alone cannot decide that, because a
// broker may have recompressed the batch, set its timestamps, or compacted it. So the header fields that survive those changes
// are compared, and the CRC only if the batch was not rewritten.

import { type BatchHeader, isControl } from "@moldau/record-batch";

function haveSameOrigin(a: BatchHeader, b: BatchHeader): boolean {
  return (
    a.lastOffsetDelta === b.lastOffsetDelta &&
    a.producerId === b.producerId &&
    a.producerEpoch === b.producerEpoch &&
    a.baseSequence === b.baseSequence &&
    isControl(a.attributes) === isControl(b.attributes)
  );
}

function isRewritten(a: BatchHeader, b: BatchHeader): boolean {
  return a.attributes !== b.attributes || a.recordCount !== b.recordCount;
}

/** Whether a batch of the local log is a copy of the source's batch. */
export function isCopyOf(local: BatchHeader, source: BatchHeader): boolean {
  if (local.baseOffset !== source.baseOffset || !haveSameOrigin(local, source)) return false;
  // A local epoch is higher than the source's if the source's epochs were absent or have decreased.
  if (local.partitionLeaderEpoch < source.partitionLeaderEpoch) return false;
  // Each cluster's log cleaner compresses in its own way.
  const isCompacted = local.recordCount <= local.lastOffsetDelta;
  return isCompacted || isRewritten(local, source) || local.crc === source.crc;
}

/** Whether a batch of the local log is the one that a producer has sent. */
export function isStoredAs(sent: BatchHeader, stored: BatchHeader): boolean {
  if (!haveSameOrigin(sent, stored)) return false;
  if (sent.producerId >= 0 || sent.crc === stored.crc || isRewritten(sent, stored)) return true;
  // A broker corrects the maximum timestamp of some clients.
  return sent.baseTimestamp === stored.baseTimestamp && sent.maxTimestamp !== stored.maxTimestamp;
}
