import { randomUUID } from "node:crypto";
import type { NodeId } from "@moldau/base";
import type { NodeDefinition } from "@moldau/contracts";
import { hasRole, type MetadataImage } from "@moldau/metadata";
import { noContext, type Service } from "@moldau/rpc";
import { type FinishedSpan, querySpans, type SpanQuery, type Tracing } from "@moldau/telemetry";

const RESPONSE_MS = 3_000;

/** The spans of this process, whose nodes are `ownIds`. */
export async function processSpans(
  tracing: Tracing,
  { image, ownIds }: { image: MetadataImage | undefined; ownIds: readonly NodeId[] },
  query: SpanQuery,
): Promise<FinishedSpan[]> {
  const spans = await querySpans(tracing, query);
  if (!query.listsGateways) return spans;
  const gateways = [...(image?.brokers.values() ?? [])].filter((node) => hasRole(node, "gateway") && !node.fenced);
  const attributes = {
    "moldau.gateways": gateways.map(({ nodeId }) => nodeId).join(),
    "moldau.nodes": ownIds.join(),
    "moldau.uptime_ms": Math.round(process.uptime() * 1_000),
  };
  const ids = { traceId: "", spanId: randomUUID(), parentSpanId: "", service: "", nodeId: -1 };
  const times = { startMs: 0, durationMs: 0 };
  return [...spans, { name: "gateways", kind: "internal", attributes, links: [], error: undefined, ...ids, ...times }];
}

/** The spans of this process and of others. A node that does not respond, or whose release has no traces, is left out. */
export async function clusterSpans(
  own: Promise<FinishedSpan[]>,
  others: readonly Pick<Service<typeof NodeDefinition>, "traces">[],
  query: SpanQuery,
): Promise<FinishedSpan[]> {
  const ask = async (node: Pick<Service<typeof NodeDefinition>, "traces">): Promise<FinishedSpan[]> => {
    try {
      const { spans } = await node.traces(query, { ...noContext, deadlineMs: query.sampleMs + RESPONSE_MS });
      return JSON.parse(spans) as FinishedSpan[];
    } catch {
      return [];
    }
  };
  const found = await Promise.all([own, ...others.map(ask)]);
  // Several nodes may share a process.
  return [...new Map(found.flat().map((span) => [span.spanId, span])).values()];
}
