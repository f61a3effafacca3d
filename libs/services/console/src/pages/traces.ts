import { withNodeNames } from "@moldau/base";
import type { TraceRow } from "@moldau/console-api";
import { HttpError, validateInput, visibleSpans } from "@moldau/services-kit";
import {
  isWait,
  labelOf,
  missingGatewaysOf,
  passesThrough,
  placeOf,
  serviceTracesPath,
  slowGroupsOf,
  type Span,
  subjectsOf,
  type Trace,
  tracesOf,
  workMs,
} from "@moldau/inspect";
import { Type } from "@moldau/validation";
import type { UserContext } from "../access/user-context";
import { ClusterReports } from "../cluster-reports";
import { flag, text } from "../input";
import { pageOf, type Readers } from "./page";
import { textsOf } from "./row-texts";

const SAMPLE_MS = 3_000;
const RESPONSE_MS = 5_000;
const PARTS_MAX = 400;
const GONE = "this trace is gone or was not recorded: each process keeps only its last 4,096 spans";

const name = Type.Optional(text);
const tracesInput = Type.Object({ sample: flag, topic: name, query: name, connector: name });
const traceInput = Type.Object({ id: text });

export const traceReads: Readers<"traces" | "trace"> = {
  async traces(input, ctx) {
    const { sample, ...filter } = validateInput(tracesInput, input);
    const { spans, problems, named } = await readSpans(ctx, {
      sampleMs: sample === "true" ? SAMPLE_MS : 0,
      listsGateways: true,
    });
    const traces = tracesOf(spans).filter((trace) => passesThrough(trace, filter));
    const rows = traces.map((trace) => rowOf(trace, named)).sort((a, b) => b.workMs - a.workMs);
    const causes = slowGroupsOf(traces).map((group) => ({ ...group, text: named(group.text) }));
    const page = pageOf(input, rows, textsOf.traces);
    return { ...page, problems, causes };
  },

  async trace(input, ctx) {
    const { id } = validateInput(traceInput, input);
    const { spans, problems, named } = await readSpans(ctx, { traceId: id });
    const [trace] = tracesOf(spans);
    if (trace === undefined) throw new HttpError(404, [GONE, ...problems].join("; "));
    if (trace.parts.length > PARTS_MAX)
      problems.push(`only ${PARTS_MAX} of ${trace.parts.length} steps are shown; moldau trace --id ${id} shows all`);
    const parts = trace.parts.slice(0, PARTS_MAX).map((part) => ({
      label: named(labelOf(part)),
      place: named(placeOf(part)),
      depth: part.depth,
      atMs: part.startMs - trace.startMs,
      durationMs: part.durationMs,
      isSlowest: part === trace.slowest,
      isWait: isWait(part),
      error: part.error ?? null,
      attributes: part.attributes,
    }));
    return { ...rowOf(trace, named), durationMs: trace.durationMs, parts, problems };
  },
};

/**
 * Collects the spans that the user may see from the nodes and the services. `named` replaces node ids in a text with their
 * names.
 */
async function readSpans(ctx: UserContext, query: { sampleMs?: number; traceId?: string; listsGateways?: boolean }) {
  const reports = (await ctx.reportsIfAllowed()) ?? (await ctx.clusterReports());
  // The cluster's services have no spans for a tenant.
  const services = "nodes" in reports ? ctx.traceSources : ctx.tenantTraceSources;
  const problems: string[] = [];
  const signal = AbortSignal.timeout(query.sampleMs ? SAMPLE_MS + RESPONSE_MS : RESPONSE_MS);
  const ofServices = services.map((service) =>
    service.json<Span[]>(serviceTracesPath(query), { signal }).catch((error: HttpError) => {
      // The servers of other vendors have no spans.
      if (error.status !== 404) problems.push(`spans may be missing: ${error.message}`);
      return [];
    }),
  );
  const found = await Promise.all([reports.spans(query), ...ofServices]);
  const { spans, warning } = missingGatewaysOf(found.filter((each) => Array.isArray(each)).flat());
  const nodes = reports instanceof ClusterReports ? await reports.nodes() : [];
  const named = (text: string) => withNodeNames(text, nodes);
  if (warning !== undefined) problems.push(named(warning));
  return { named, spans: (await ctx.isSecured()) ? await visibleSpans(spans, ctx.admin) : spans, problems };
}

function rowOf(trace: Trace, named: (text: string) => string): TraceRow {
  const { traceId, parts, startMs, slowest } = trace;
  const subjects = parts.map(
    ({ attributes }) => attributes["messaging.destination.name"] ?? attributes["messaging.consumer.group.name"],
  );
  return {
    id: traceId,
    request: labelOf(parts[0]!).replace(/^kafka\./, ""),
    subject: String(subjects.find((each) => each !== undefined) ?? ""),
    topics: subjectsOf(trace, "topic"),
    queries: subjectsOf(trace, "query"),
    connectors: subjectsOf(trace, "connector"),
    clientId: String(parts[0]!.attributes["messaging.client.id"] ?? ""),
    startMs,
    // A fetch may wait at several brokers at once.
    workMs: Math.max(0, workMs(trace)),
    slowest: named(isWait(slowest) ? labelOf(slowest) : `${labelOf(slowest)}, ${placeOf(slowest)}`),
    error: parts.find(({ error }) => error !== undefined)?.error ?? null,
  };
}
