import type { NodeId } from "@moldau/base";
import type { AppendRequest, SampledRecord } from "@moldau/contracts";
import type { Span } from "@moldau/telemetry";
import type { BrokerCore } from "../broker-core";
import type { HostedPartition } from "../partitions/hosted-partition";
import { SampledOffsets } from "../partitions/sampled-offsets";
import { TracedAppends } from "../partitions/traced-appends";

interface WrittenBatch {
  baseOffset: number;
  endOffset: number;
  sizeBytes: number;
  /** When the write began. Monotonic. */
  startMs: number;
  /** Undefined if the write is over already. */
  written: Promise<void> | undefined;
  /** The producer waits for the high watermark. */
  waits: boolean;
}

/**
 * Records the append of a batch in the request's trace, and in the traces of its other sampled records. Their offsets are kept for
 * the deliveries. Call the returned function when the append is over.
 */
export function traceAppend(
  core: Pick<BrokerCore, "nodeId" | "observer" | "tracing" | "clock">,
  hosted: HostedPartition,
  { span, sampled = [] }: { span?: Span | undefined; sampled?: readonly SampledRecord[] | undefined },
  append: WrittenBatch,
): (error?: string) => void {
  const { tracing, clock, nodeId } = core;
  if (sampled.length > 0) (hosted.sampled ??= new SampledOffsets(tracing, clock)).add(sampled, append);
  // A sampled record from another trace than the request's names its parent span there in `appendParent`.
  const others = [...new Set(sampled.map(({ appendParent }) => appendParent))]
    .filter((parent) => parent !== "")
    .map((parent) => tracing.open("broker append", parent, { attributes: { "moldau.node.id": nodeId } }));
  const ends = (span ? [span, ...others] : others).map((each) => traceParts(core, hosted, each, append));
  return (error) => {
    for (const end of ends) end();
    for (const other of others) other.end(error);
  };
}

/**
 * Records the parts of an append below `span`: the write, the wait for each in-sync follower and, if the producer waits for them, that
 * for the high watermark. Call the returned function when the append is over.
 */
function traceParts(
  { nodeId, observer }: Pick<BrokerCore, "nodeId" | "observer">,
  hosted: HostedPartition,
  span: Span,
  append: WrittenBatch,
): () => void {
  const { baseOffset, endOffset, sizeBytes, startMs, written, waits } = append;
  const writing = span.child("write", {
    startMs,
    attributes: {
      "messaging.destination.name": hosted.topic,
      "messaging.destination.partition.id": String(hosted.partition),
      "messaging.kafka.offset": baseOffset,
      "messaging.batch.message_count": endOffset - baseOffset,
      "moldau.batch.bytes": sizeBytes,
    },
  });
  let committing: Span | undefined;
  const onWritten = (): void => {
    writing.end();
    const isr = observer.image.partition(hosted.topicId, hosted.partition)?.isr ?? [];
    const followers = [...isr].filter((id) => id !== nodeId);
    if (followers.length === 0) return;
    if (waits) committing = span.child("high watermark");
    const above = committing ?? span;
    const waitFor = (id: NodeId) =>
      above.child("wait for follower", { kind: "client", attributes: { "moldau.peer.node.id": id } });
    (hosted.traced ??= new TracedAppends()).add({
      baseOffset,
      endOffset,
      waits: new Map(followers.map((id) => [id, waitFor(id)])),
    });
  };
  if (written === undefined) onWritten();
  else written.then(onWritten, (error: unknown) => writing.end(String(error)));
  return () => committing?.end();
}

/**
 * Records an append that was not sampled and took long, as a trace of its own: the caller's has only its duration. Some of the next
 * ones are sampled by the gateway, and show the wait for each follower.
 */
export function recordSlowAppend(
  { nodeId, observer, tracing }: Pick<BrokerCore, "nodeId" | "observer" | "tracing">,
  { partitions }: AppendRequest,
  arrivedMs: number,
  begunMs: number,
): void {
  const span = tracing.openLate("broker append", { startMs: arrivedMs });
  if (span === undefined) return;
  span.setAttribute("moldau.node.id", nodeId);
  span.setAttribute("partitions", partitions.length);
  const first = partitions[0];
  const topic = first && observer.image.topicsById.get(first.topicId)?.name;
  if (topic !== undefined) span.setAttribute("messaging.destination.name", topic);
  if (begunMs > arrivedMs) span.child("queue", { startMs: arrivedMs }).end(undefined, begunMs);
  span.child("write and high watermark", { startMs: begunMs }).end();
  span.end();
}
