import type { SampledRecords } from "@moldau/contracts";
import type { RoleContext } from "@moldau/host";
import type { Span } from "@moldau/telemetry";
import type { HostedPartition } from "../partitions/hosted-partition";
import { SampledOffsets } from "../partitions/sampled-offsets";

/** Starts a span for each sampled append among a leader's batches. */
export function startFollowerSpans(
  { nodeId, telemetry: { tracing } }: Pick<RoleContext, "nodeId" | "telemetry">,
  traceparents: string,
): Span[] {
  return traceparents
    .split(",")
    .flatMap((parent) => tracing.start("follower write", parent, { "moldau.node.id": nodeId }) ?? []);
}

/** Ends the spans when the write is reported; at once if `reported` is undefined. */
export function endFollowerSpans(spans: readonly Span[], reported: Promise<void> | undefined): void {
  if (reported === undefined) for (const span of spans) span.end();
  else void reported.then(() => endFollowerSpans(spans, undefined));
}

/** A follower keeps the sampled offsets too, since it may serve consumers or become the leader. */
export function keepSampled(
  { clock, telemetry: { tracing } }: Pick<RoleContext, "clock" | "telemetry">,
  hosted: HostedPartition,
  { records }: SampledRecords,
): void {
  hosted.sampled ??= new SampledOffsets(tracing, clock);
  hosted.sampled.add(records, { baseOffset: 0, endOffset: hosted.replica.assignedEndOffset });
}
