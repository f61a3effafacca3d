import type { NodeId } from "@moldau/base";
import type { SampledRecord } from "@moldau/contracts";
import type { BrokerCore } from "../broker-core";
import type { HostedPartition } from "../partitions/hosted-partition";
import { SampledOffsets } from "../partitions/sampled-offsets";
import { TracedAppends } from "../partitions/traced-appends";

interface WrittenBatch {
  baseOffset: number;
  endOffset: number;
  /** Undefined if the write is over already. */
  written: Promise<void> | undefined;
}

/**
 * Follows a sampled batch beyond its request, which the gateway records: notes the offsets of its sampled records for their
 * deliveries, and records its replication to each in-sync follower, which may end after the response.
 */
export function traceAppend(
  { tracing, clock, nodeId }: Pick<BrokerCore, "nodeId" | "tracing" | "clock">,
  hosted: HostedPartition,
  { traceparent = "", sampled = [] }: { traceparent?: string; sampled?: readonly SampledRecord[] | undefined },
  append: WrittenBatch,
): void {
  const { baseOffset, endOffset, written } = append;
  if (sampled.length > 0) (hosted.sampled ??= new SampledOffsets(tracing, clock)).add(sampled, append);
  // A sampled record from another trace than the request's names its parent span there in `appendParent`.
  const parents = new Set([traceparent, ...sampled.map(({ appendParent }) => appendParent)]);
  parents.delete("");
  const replicate = (parent: string, followerId: NodeId) =>
    tracing.open("replicate to follower", parent, {
      kind: "client",
      attributes: {
        "moldau.node.id": nodeId,
        "moldau.peer.node.id": followerId,
        "messaging.destination.name": hosted.topic,
        "messaging.destination.partition.id": String(hosted.partition),
      },
    });
  const onWritten = (): void => {
    const followers = [...hosted.replica.isr].filter((id) => id !== nodeId);
    if (followers.length === 0) return;
    for (const parent of parents) {
      const waits = new Map(followers.map((id) => [id, replicate(parent, id)]));
      (hosted.traced ??= new TracedAppends()).add({ baseOffset, endOffset, waits });
    }
  };
  if (written === undefined) onWritten();
  // The append itself reports a failed write.
  else written.then(onWritten, () => undefined);
}
