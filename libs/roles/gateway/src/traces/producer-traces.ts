import type { SampledRecord } from "@moldau/contracts";
import type { RoleContext } from "@moldau/host";
import type { ProduceRequest } from "@moldau/protocol";
import { HEADER_BYTES } from "@moldau/record-batch";
import type { Cell, Span } from "@moldau/telemetry";
import type { Call } from "../requests/call";
import { beginsWithContext, type Inspection, inspectBatch, isCompressed } from "./inspect-batch";
import { InspectionBudget, TopicWriter } from "./inspection-budget";
import { skippedCell } from "./skipped";

/** A request with thousands of records in one trace must not fill that trace, or the brokers' memory. */
const RECORDS_OF_TRACE_MAX = 20;
/** The further topics of a connection, and names that are too long for a topic, count as one writer. */
const WRITERS_MAX = 256;
const TOPIC_LENGTH_MAX = 249;

/** The sampled records of a request, by their batch. */
type SampledBatches = ReadonlyMap<Uint8Array, SampledRecord[]>;

/** A trace beyond the limit has no span. */
interface AdmittedTrace {
  readonly span: Span | undefined;
  records: number;
}

type InspectedBatch = readonly [batch: Uint8Array, found: Inspection, topic: string];

/**
 * Follows the sampling decisions of producers, like OpenTelemetry's parent-based sampler. A span has one parent, so a request is
 * recorded below its first sampled record, and appears in every other sampled trace as a span of its own.
 */
export class ProducerTraces {
  readonly #budget = new InspectionBudget();
  readonly #skipped: Record<"traced" | "untraced" | "records", Cell>;

  constructor(private readonly context: Pick<RoleContext, "nodeId" | "telemetry">) {
    const { metrics } = context.telemetry;
    this.#skipped = {
      traced: skippedCell(metrics, "traced_batch"),
      untraced: skippedCell(metrics, "untraced_batch"),
      records: skippedCell(metrics, "record"),
    };
  }

  /** Sets the spans of the call. A request whose producer traces, but has sampled none of its records, is not recorded. */
  joinTraces(call: Call, request: ProduceRequest): SampledBatches | undefined {
    const { parentBudget, isParentBased } = this.context.telemetry.tracing;
    if (call.span === undefined && parentBudget === undefined) return undefined;
    const { traced, records } = this.#skipped;
    const skippedBefore = traced.value + records.value;
    const inspected = this.#inspect(call, request);
    const sampled = inspected?.some(([, found]) => found.sampled.length > 0) ? this.#admit(call, inspected) : undefined;
    if (inspected && !sampled && isParentBased && !call.namesTrace) call.span = undefined;
    if (parentBudget && traced.value + records.value > skippedBefore) parentBudget.limited.value++;
    return sampled;
  }

  /** Returns the batches that have contexts, if any. A request has one batch for each partition. */
  #inspect(call: Call, { topicData }: ProduceRequest): InspectedBatch[] | undefined {
    const nowMs = call.startedMs;
    let inspected: InspectedBatch[] | undefined;
    for (const { name, topicId, partitionData } of topicData) {
      const writer = writerOf(call, name || topicId);
      for (const { records: batch } of partitionData) {
        if (batch === null || batch.length <= HEADER_BYTES) continue;
        if (!writer.isTracing(nowMs) && (call.namesTrace || beginsWithContext(batch))) writer.noteContext(nowMs);
        writer.compresses = isCompressed(batch);
        const found = this.#budget.admits(writer, batch.length, nowMs) ? inspectBatch(batch) : undefined;
        if (found?.hasContext) {
          writer.noteContext(nowMs);
          (inspected ??= []).push([batch, found, name || topicId]);
        }
        if (found) this.#budget.spend(writer, found.costUs);
        if (!found?.isComplete) (writer.isTracing(nowMs) ? this.#skipped.traced : this.#skipped.untraced).value++;
      }
    }
    return inspected;
  }

  /** Selects the records within the limits, and opens the spans of their traces. */
  #admit(call: Call, inspected: readonly InspectedBatch[]): SampledBatches {
    const batches = new Map<Uint8Array, SampledRecord[]>();
    const traces = new Map<string, AdmittedTrace>();
    for (const [batch, { sampled }, topic] of inspected) {
      const caller = [call.requester.principal, call.requester.host, call.clientId ?? "", topic];
      let isLimited = false;
      const records: SampledRecord[] = [];
      for (const { offset, traceparent } of sampled) {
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
      if (records.length > 0) batches.set(batch, records);
    }
    call.otherSpans = [...traces.values()].flatMap(({ span }) => (span === call.span ? [] : (span ?? [])));
    return batches;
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

/** Returns the inspection state of this connection's writes to a topic. */
function writerOf({ client }: Call, topic: string): TopicWriter {
  const writers = (client.writers ??= new Map<string, TopicWriter>());
  const known = writers.get(topic);
  if (known !== undefined) return known;
  const key = writers.size < WRITERS_MAX && topic.length <= TOPIC_LENGTH_MAX ? topic : "";
  if (!writers.has(key)) writers.set(key, new TopicWriter());
  return writers.get(key)!;
}

/** A traceparent is `00-TRACE_ID-SPAN_ID-FLAGS`, and its trace id has 32 digits. */
function traceIdOf(traceparent: string): string {
  return traceparent.slice(3, 35);
}
