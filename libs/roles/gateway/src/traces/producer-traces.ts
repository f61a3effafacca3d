import type { SampledRecord } from "@moldau/contracts";
import type { RoleContext } from "@moldau/host";
import type { Cell, Span } from "@moldau/telemetry";
import type { Call } from "../requests/call";
import type { ProducedBatch } from "../requests/examine-batches";
import { ContextSearch } from "./context-search";
import { skippedCell } from "./skipped";

/** A request with thousands of records in one trace must not fill that trace, or the brokers' memory. */
const RECORDS_OF_TRACE_MAX = 20;

/** A trace beyond the limit has no span. */
interface AdmittedTrace {
  readonly span: Span | undefined;
  records: number;
}

/**
 * Follows the sampling decisions of producers, like OpenTelemetry's parent-based sampler. A span has one parent, so a request is
 * recorded below its first sampled record, and appears in every other sampled trace as a span of its own.
 */
export class ProducerTraces {
  readonly #skipped: Record<"batches" | "records", Cell>;

  constructor(private readonly context: Pick<RoleContext, "nodeId" | "telemetry">) {
    const { metrics } = context.telemetry;
    this.#skipped = {
      batches: skippedCell(metrics, "traced_batch"),
      records: skippedCell(metrics, "record"),
    };
  }

  /** Returns undefined if the contexts in the records of this request do not matter. */
  searchOf(call: Call): ContextSearch | undefined {
    const isWanted = call.span !== undefined || this.context.telemetry.tracing.parentBudget !== undefined;
    return isWanted ? new ContextSearch() : undefined;
  }

  /**
   * Sets the spans of the call, and the sampled records of its batches. A request whose producer traces, but has sampled none of its
   * records, is not recorded.
   */
  joinTraces(call: Call, batches: readonly ProducedBatch[]): void {
    const { parentBudget, isParentBased } = this.context.telemetry.tracing;
    const skipped = this.#skipped;
    const skippedBefore = skipped.batches.value + skipped.records.value;
    let hasContext = false;
    let hasSampled = false;
    for (const { contexts, isTooLarge } of batches) {
      if (isTooLarge || contexts?.isComplete === false) skipped.batches.value++;
      if (contexts === undefined) continue;
      hasContext = true;
      hasSampled ||= contexts.sampled.length > 0;
    }
    if (hasSampled) this.#admit(call, batches);
    else if (hasContext && isParentBased && !call.namesTrace) call.span = undefined;
    const hasSkipped = skipped.batches.value + skipped.records.value > skippedBefore;
    if (parentBudget && hasContext && hasSkipped) parentBudget.limited.value++;
  }

  /** Selects the records within the limits, and opens the spans of their traces. */
  #admit(call: Call, batches: readonly ProducedBatch[]): void {
    const traces = new Map<string, AdmittedTrace>();
    for (const { append, contexts, topic = "" } of batches) {
      if (contexts === undefined) continue;
      const caller = [call.requester.principal, call.requester.host, call.clientId ?? "", topic];
      let isLimited = false;
      const records: SampledRecord[] = [];
      for (const { offset, traceparent } of contexts.sampled) {
        if (traces.size === 0) call.span?.moveBelow(traceparent);
        else call.span?.link(traceparent);
        const trace: AdmittedTrace = traces.get(traceIdOf(traceparent)) ?? {
          span: isLimited ? undefined : this.#spanIn(call, traceparent, caller),
          records: 0,
        };
        // Once the budget has denied a trace, the further traces of this batch are not tried.
        isLimited ||= !traces.has(traceIdOf(traceparent)) && trace.span === undefined;
        traces.set(traceIdOf(traceparent), trace);
        const { span } = trace;
        if (span === undefined || ++trace.records > RECORDS_OF_TRACE_MAX) this.#skipped.records.value++;
        else records.push({ offset, traceparent, appendParent: span === call.span ? "" : span.traceparent, ageUs: 0 });
      }
      if (records.length > 0) append.sampled = { records };
    }
    call.otherSpans = [...traces.values()].flatMap(({ span }) => (span === call.span ? [] : (span ?? [])));
  }

  /** The request's span in the trace of a record; undefined beyond the limit. */
  #spanIn(call: Call, parent: string, caller: readonly string[]): Span | undefined {
    const { tracing } = this.context.telemetry;
    const { span: request, startedMs: startMs } = call;
    if (request && traceIdOf(request.traceparent) === traceIdOf(parent)) return request;
    tracing.parentBudget?.refill(startMs);
    if (tracing.parentBudget?.takeTrace(caller) !== true) return undefined;
    const attributes = {
      "messaging.system": "kafka",
      "moldau.node.id": this.context.nodeId,
      "messaging.client.id": call.clientId ?? "",
    };
    if (!request) {
      call.span = tracing.open("kafka.Produce", parent, { kind: "server", startMs: call.arrivedMs });
      return call.span;
    }
    const span = tracing.open("produce", parent, { startMs, attributes });
    span.link(request.traceparent);
    return span;
  }
}

/** A traceparent is `00-TRACE_ID-SPAN_ID-FLAGS`, and its trace id has 32 digits. */
function traceIdOf(traceparent: string): string {
  return traceparent.slice(3, 35);
}
