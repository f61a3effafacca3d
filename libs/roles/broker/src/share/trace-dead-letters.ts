import type { RoleContext } from "@moldau/host";
import type { RecordDraft } from "@moldau/record-batch";
import { parseTraceparent, type Span } from "@moldau/telemetry";

/** When all jobs of a queue fail, their spans must not displace all other spans. */
const SPANS_OF_BATCH_MAX = 20;

/** Starts a span in the trace of each sampled job that becomes a dead letter. */
export function traceDeadLetters(
  { nodeId, telemetry: { tracing } }: Pick<RoleContext, "nodeId" | "telemetry">,
  letters: readonly RecordDraft[],
  { topic, groupId }: { topic: string; groupId: string },
): Span[] {
  const spans: Span[] = [];
  for (const { headers } of letters) {
    const value = headers?.find(({ key }) => key === "traceparent")?.value;
    const parent = value ? Buffer.from(value).toString("latin1") : "";
    if (!parseTraceparent(parent)?.sampled || !tracing.isParentBased) continue;
    const attributes = {
      "messaging.system": "kafka",
      "messaging.destination.name": topic,
      "messaging.consumer.group.name": groupId,
      "moldau.node.id": nodeId,
    };
    spans.push(tracing.open("dead letter", parent, { kind: "producer", attributes }));
    if (spans.length >= SPANS_OF_BATCH_MAX) break;
  }
  return spans;
}
