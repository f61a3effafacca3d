/** The trace contexts that OpenTelemetry's instrumentations write into the headers of records. Source: W3C Trace Context. */
import { CompressionError, decompress } from "@moldau/compression";
import type { RoleContext } from "@moldau/host";
import type { ProduceRequest } from "@moldau/protocol";
import { batchesOf, Codec, compressionCodec, CorruptBatchError, HEADER_BYTES, Layout } from "@moldau/record-batch";
import { type ParentBudget, parseTraceparent, type Span } from "@moldau/telemetry";
import type { Call } from "./call";
import { ContextCursor, TRACEPARENT_BYTES } from "./context-cursor";

/** Sampled contexts that one Produce request follows. */
const PARENTS_MAX = 64;
/** Batches of one Fetch response whose first record is searched. */
const FETCHED_BATCHES_MAX = 32;
/** Compressed batches of one request are opened up to this size before, and up to this size in total after decompression: less than a millisecond's work. */
const PACKED_BYTES_MAX = 32 * 1024;
const UNPACKED_BYTES_MAX = 128 * 1024;
/** Each costs a call of the decompressor, however small it is. */
const PACKED_BATCHES_MAX = 32;
/** What parsing a sampled context costs, in searched records. */
const PARSE_COST = 100;

type Context = Pick<RoleContext, "nodeId" | "telemetry">;

/** What may still be decompressed for a request's trace. */
interface UnpackBudget {
  bytes: number;
  batches: number;
}

/**
 * Follows the decision of the producer, like OpenTelemetry's parent-based sampler. The request is recorded below the first sampled
 * context of its records, and every other sampled trace gets a span that links to it. A request whose producer has sampled nothing is
 * not recorded. Compressed batches are searched only if the ratio has already chosen the request.
 */
export function joinProducerTrace(call: Call, context: Context, request: ProduceRequest): void {
  const { tracing } = context.telemetry;
  const budget = tracing.parentBudget;
  if (call.span === undefined && budget === undefined) return;
  budget?.refill(call.startedMs);
  const search = new ParentSearch(budget, call.span !== undefined);
  search.run(request);
  const [first] = search.sampled;
  if (first === undefined) {
    if (search.hasUnsampled && tracing.isParentBased && !call.namesTrace) call.span = undefined;
  } else if (call.span !== undefined || budget?.takeTrace() === true) {
    const attributes = { "moldau.node.id": context.nodeId };
    call.span ??= tracing.open("kafka.Produce", first, { kind: "server", startMs: call.startedMs, attributes });
    call.span.moveBelow(first);
    call.deliveries = joinOtherTraces(call, call.span, context, search);
  } else search.isLimited = true;
  if (search.isLimited && budget !== undefined) budget.limited.value++;
}

/** A span has one parent, so the request appears in the other traces as a span of its own. */
function joinOtherTraces(call: Call, span: Span, { nodeId, telemetry }: Context, search: ParentSearch): Span[] {
  const { tracing } = telemetry;
  const joined = new Set([traceIdOf(span.traceparent)]);
  const spans: Span[] = [];
  for (const [i, parent] of search.sampled.entries()) {
    if (i > 0) span.link(parent);
    if (joined.has(traceIdOf(parent))) continue;
    if (tracing.parentBudget?.takeTrace() !== true) {
      search.isLimited = true;
      continue;
    }
    joined.add(traceIdOf(parent));
    const attributes = {
      "messaging.system": "kafka",
      "moldau.node.id": nodeId,
      "messaging.client.id": call.clientId ?? "",
    };
    const own = tracing.open("produce", parent, { startMs: call.startedMs, attributes });
    own.link(span.traceparent);
    spans.push(own);
  }
  return spans;
}

function traceIdOf(traceparent: string): string {
  return traceparent.slice(3, 35);
}

/** Searches the first record of every batch of a Produce request, and the other records as far as the budget allows. */
class ParentSearch {
  readonly sampled: string[] = [];
  hasUnsampled = false;
  /** A sampled context may have been missed. */
  isLimited = false;
  readonly #unpack: UnpackBudget | undefined;

  constructor(
    private readonly budget: ParentBudget | undefined,
    private readonly isRecorded: boolean,
  ) {
    this.#unpack = isRecorded ? { bytes: UNPACKED_BYTES_MAX, batches: PACKED_BATCHES_MAX } : undefined;
  }

  run({ topicData }: ProduceRequest): void {
    for (const { partitionData } of topicData) {
      for (const { records } of partitionData) if (records !== null) this.#searchBatch(records);
    }
  }

  /** A request has one batch for each partition. */
  #searchBatch(batch: Uint8Array): void {
    const cursor = batch.length > HEADER_BYTES ? cursorAt(batch, 0, batch.length, this.#unpack) : undefined;
    if (cursor?.next() !== true) return;
    const hasContext = cursor.contextAt >= 0;
    if (hasContext) this.#inspect(cursor);
    const { budget } = this;
    if (budget === undefined || !cursor.hasMore) return;
    const allowed = this.isRecorded || budget.hasTrace ? budget.records(hasContext) : 0;
    cursor.cost = 0;
    while (cursor.cost < allowed && cursor.next()) if (cursor.contextAt >= 0) this.#inspect(cursor);
    budget.spendRecords(cursor.cost);
    if (hasContext && cursor.hasMore) this.isLimited = true;
  }

  #inspect(cursor: ContextCursor): void {
    const at = cursor.contextAt;
    if (!claimsSampled(cursor.bytes, at)) this.hasUnsampled = true;
    else if (this.sampled.length >= PARENTS_MAX || !(this.isRecorded || this.budget!.hasTrace)) this.isLimited = true;
    else {
      const traceparent = sampledContext(cursor.bytes, at);
      if (traceparent !== undefined) this.sampled.push(traceparent);
      cursor.cost += PARSE_COST;
    }
  }
}

/** What a fetch returns of one partition. */
export interface FetchedPartition {
  topic: string;
  partition: number;
  records: readonly Uint8Array[];
}

/**
 * Links a fetch to the traces of the records that it returns, and adds a span to each of these traces, so that they reach from the
 * producer to the consumer. Returns these spans; they end when the response has left.
 */
export function linkProducers(
  call: Call,
  { nodeId, telemetry }: Context,
  handedOut: Iterable<FetchedPartition>,
): Span[] {
  const { span } = call;
  const deliveries: Span[] = [];
  const seen = new Set<string>();
  if (span === undefined) return deliveries;
  const unpack = { bytes: UNPACKED_BYTES_MAX, batches: Infinity };
  for (const { topic, partition, records } of handedOut) {
    for (const chunk of records) {
      if (seen.size >= FETCHED_BATCHES_MAX) return deliveries;
      for (const { traceparent, offset } of firstContexts(chunk, FETCHED_BATCHES_MAX - seen.size, unpack)) {
        if (seen.has(traceparent)) continue;
        seen.add(traceparent);
        span.link(traceparent);
        const delivery = telemetry.tracing.open("deliver", traceparent, {
          kind: "consumer",
          attributes: {
            "messaging.system": "kafka",
            "moldau.node.id": nodeId,
            "messaging.client.id": call.clientId ?? "",
            "messaging.destination.name": topic,
            "messaging.destination.partition.id": String(partition),
            "messaging.kafka.offset": offset,
          },
        });
        delivery.link(span.traceparent);
        deliveries.push(delivery);
      }
    }
  }
  return deliveries;
}

/** The sampled context of the first record of each batch. Large compressed batches are left out. */
function firstContexts(
  bytes: Uint8Array,
  max: number,
  unpack: UnpackBudget,
): { traceparent: string; offset: number }[] {
  const found: { traceparent: string; offset: number }[] = [];
  try {
    let searched = 0;
    for (const { header, position } of batchesOf(bytes)) {
      if (++searched > max) break;
      const cursor = cursorAt(bytes, position, position + header.sizeBytes, unpack);
      const at = cursor?.next() === true ? cursor.contextAt : -1;
      const traceparent = at < 0 ? undefined : sampledContext(cursor!.bytes, at);
      if (traceparent !== undefined) found.push({ traceparent, offset: header.baseOffset });
    }
  } catch (error) {
    // The consumer reports such a batch.
    if (!(error instanceof CorruptBatchError)) throw error;
  }
  return found;
}

/** Reads the lowest bit of the last hexadecimal digit, so that no string is created for a context that is not sampled. */
function claimsSampled(bytes: Uint8Array, at: number): boolean {
  const digit = bytes[at + TRACEPARENT_BYTES - 1]!;
  return ((digit + (digit >> 6)) & 1) === 1;
}

function sampledContext(bytes: Uint8Array, at: number): string | undefined {
  const text = Buffer.from(bytes.buffer, bytes.byteOffset + at, TRACEPARENT_BYTES).toString("latin1");
  return parseTraceparent(text)?.sampled === true ? text : undefined;
}

/** Undefined for a compressed batch that is malformed, or exceeds the budget. */
function cursorAt(
  bytes: Uint8Array,
  position: number,
  end: number,
  unpack: UnpackBudget | undefined,
): ContextCursor | undefined {
  const start = position + Layout.records;
  const codec = compressionCodec(bytes[position + Layout.attributes + 1]!);
  if (codec === Codec.none) return new ContextCursor(bytes, start, end);
  if (unpack === undefined || end - start > Math.min(PACKED_BYTES_MAX, unpack.bytes)) return undefined;
  if (--unpack.batches < 0) return undefined;
  try {
    const records = decompress(codec, bytes.subarray(start, end), unpack.bytes);
    unpack.bytes -= records.length;
    return new ContextCursor(records, 0, records.length);
  } catch (error) {
    if (!(error instanceof CompressionError)) throw error;
    unpack.bytes = 0;
    return undefined;
  }
}
