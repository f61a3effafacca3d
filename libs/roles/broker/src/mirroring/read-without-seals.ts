// A seal is the control records that end a mirror's copied records at a takeover. Consumers must not receive it, because kafka-go
// and kafka-python 2.0 deliver control records as messages. An empty batch is no substitute: kafka-python raises an IndexError if
// a response has no other, and kafka-go goes back to offset 1. Both accept a gap in the offsets.
import { batchesOf, isControl } from "@moldau/record-batch";
import { emptyRead } from "@moldau/segment-store";
import type { HostedPartition } from "../partitions/hosted-partition";
import type { LogRead, LogReadRequest } from "../partitions/log-read";
import { readLog } from "../partitions/read-log";

/**
 * Works like `readLog`, without the control records up to the last takeover. A `read_committed` consumer still gets the markers
 * of transactions. If nothing else is left to read, `bounds` are lowered so that the consumer is at the log's end.
 */
export async function readWithoutSeals(
  hosted: HostedPartition,
  wanted: LogReadRequest,
  isCommitted: boolean,
  bounds: { highWatermark: number; lastStableOffset: number },
): Promise<LogRead> {
  const { seal } = hosted.replica;
  if (seal === undefined || (seal.lastOffset >= 0 && wanted.fetchOffset > seal.lastOffset))
    return readLog(hosted, wanted, isCommitted);
  for (let { fetchOffset } = wanted; fetchOffset < wanted.upToOffset;) {
    const found = await readLog(
      hosted,
      Object.assign({}, wanted, { fetchOffset, acceptsFileRanges: false }),
      isCommitted,
    );
    const { read } = found;
    if (read.sizeBytes === 0) return found;
    const bytes = read.chunks.length === 1 ? read.chunks[0]! : Buffer.concat(read.chunks);
    const chunks = withoutControlBatches(bytes, isCommitted);
    const sizeBytes = chunks.reduce((sum, { length }) => sum + length, 0);
    if (sizeBytes > 0) return { read: Object.assign(read, { chunks, sizeBytes }), skipped: found.skipped };
    fetchOffset = read.nextOffset;
    read.release();
  }
  if (bounds.highWatermark === wanted.upToOffset) bounds.highWatermark = wanted.fetchOffset;
  bounds.lastStableOffset = Math.min(bounds.lastStableOffset, wanted.fetchOffset);
  return { read: emptyRead(wanted.fetchOffset), skipped: [] };
}

function withoutControlBatches(bytes: Uint8Array, keepsMarkers: boolean): Uint8Array[] {
  const chunks: Uint8Array[] = [];
  let from = 0;
  for (const { header, position } of batchesOf(bytes)) {
    if (!isControl(header.attributes) || (keepsMarkers && header.producerId >= 0)) continue;
    chunks.push(bytes.subarray(from, position));
    from = position + header.sizeBytes;
  }
  return [...chunks, bytes.subarray(from)].filter(({ length }) => length > 0);
}
