import type { NodeDefinition } from "@moldau/contracts";
import { noContext, type Service } from "@moldau/rpc";
import { type FinishedSpan, querySpans, type SpanQuery, type Tracing } from "@moldau/telemetry";

const RESPONSE_MS = 3_000;

/** The spans of this process and of others. A node that does not respond, or whose release has no traces, is left out. */
export async function clusterSpans(
  tracing: Tracing,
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
  const found = await Promise.all([querySpans(tracing, query), ...others.map(ask)]);
  // Several nodes may share a process.
  return [...new Map(found.flat().map((span) => [span.spanId, span])).values()];
}
