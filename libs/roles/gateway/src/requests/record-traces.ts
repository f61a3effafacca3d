/** The trace contexts that OpenTelemetry's instrumentations write into the headers of records. Source: W3C Trace Context. */
import { CompressionError, decompress } from "@moldau/compression";
import type { RoleContext } from "@moldau/host";
import type { ProduceRequest } from "@moldau/protocol";
import {
  type BatchHeader,
  batchesOf,
  Codec,
  compressionCodec,
  CorruptBatchError,
  HEADER_BYTES,
  Layout,
  readBatchHeader,
  RecordCursor,
} from "@moldau/record-batch";
import { type ParentBudget, parseTraceparent, type Span } from "@moldau/telemetry";
import type { Call } from "./call";

/** Sampled contexts that one Produce request follows. */
const PARENTS_MAX = 64;
/** Batches of one Fetch response whose first record is searched. */
const FETCHED_BATCHES_MAX = 32;
/** A record with more headers is not searched: it may have half a million. */
const HEADERS_MAX = 64;
/** Compressed batches of one request are opened up to this size before, and up to this size in total after decompression: less than a millisecond's work. */
const PACKED_BYTES_MAX = 32 * 1024;
const UNPACKED_BYTES_MAX = 128 * 1024;
/** Each costs a call of the decompressor, however small it is. */
const PACKED_BATCHES_MAX = 32;
/** What parsing a sampled context costs, in searched records. */
const PARSE_COST = 10;

const TRACEPARENT = Buffer.from("traceparent");
/** Of version 00, which ends with the flags. Later versions may append fields. */
const TRACEPARENT_BYTES = 55;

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
    if (search.hasUnsampled && tracing.isParentBased) call.span = undefined;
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
    try {
      for (const { partitionData } of topicData) {
        for (const { records } of partitionData) if (records !== null) this.#searchBatch(records);
      }
    } catch (error) {
      // The broker rejects such a batch and reports why.
      if (!(error instanceof CorruptBatchError)) throw error;
    }
  }

  #searchBatch(bytes: Uint8Array): void {
    if (bytes.length < HEADER_BYTES) return;
    const header = readBatchHeader(bytes, 0);
    const cursor = header.sizeBytes > bytes.length ? undefined : cursorAt(bytes, 0, header, this.#unpack);
    if (cursor?.next() !== true) return;
    const hasContext = this.#inspect(cursor);
    const { budget } = this;
    if (budget === undefined || header.recordCount === 1) return;
    const allowed = this.isRecorded || budget.hasTrace ? budget.records(hasContext) : 0;
    let spent = 0;
    while (spent < allowed && cursor.next()) {
      const before = this.sampled.length;
      this.#inspect(cursor);
      spent += 1 + (Math.min(cursor.headerCount, HEADERS_MAX) >> 1) + (this.sampled.length - before) * PARSE_COST;
    }
    budget.spendRecords(spent);
    if (hasContext && cursor.index + 1 < header.recordCount) this.isLimited = true;
  }

  /** Returns whether the record has a context. */
  #inspect(cursor: RecordCursor): boolean {
    const at = contextAt(cursor);
    if (at < 0) return false;
    if (!claimsSampled(cursor.bytes, at)) this.hasUnsampled = true;
    else if (this.sampled.length >= PARENTS_MAX || !(this.isRecorded || this.budget!.hasTrace)) this.isLimited = true;
    else {
      const traceparent = sampledContext(cursor.bytes, at);
      if (traceparent !== undefined) this.sampled.push(traceparent);
      else this.budget?.spendRecords(PARSE_COST);
    }
    return true;
  }
}

/** What a fetch returns of one partition. */
export interface HandedOut {
  topic: string;
  partition: number;
  records: readonly Uint8Array[];
}

/**
 * Links a fetch to the traces of the records that it returns, and adds a span to each of these traces, so that they reach from the
 * producer to the consumer. Returns these spans; they end when the response has left.
 */
export function linkProducers(call: Call, { nodeId, telemetry }: Context, handedOut: Iterable<HandedOut>): Span[] {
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
      const cursor = cursorAt(bytes, position, header, unpack);
      const at = cursor?.next() === true ? contextAt(cursor) : -1;
      const traceparent = at < 0 ? undefined : sampledContext(cursor!.bytes, at);
      if (traceparent !== undefined) found.push({ traceparent, offset: header.baseOffset });
    }
  } catch (error) {
    // The consumer reports such a batch.
    if (!(error instanceof CorruptBatchError)) throw error;
  }
  return found;
}

/** Where the value of the record's `traceparent` begins; -1 if it has none. */
function contextAt(cursor: RecordCursor): number {
  const { headerCount } = cursor;
  return headerCount === 0 || headerCount > HEADERS_MAX ? -1 : cursor.findHeader(TRACEPARENT, TRACEPARENT_BYTES);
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
  header: BatchHeader,
  unpack: UnpackBudget | undefined,
): RecordCursor | undefined {
  const start = position + Layout.records;
  const end = position + header.sizeBytes;
  const codec = compressionCodec(header.attributes);
  if (codec === Codec.none) return new RecordCursor(header, bytes, start, end);
  if (unpack === undefined || end - start > Math.min(PACKED_BYTES_MAX, unpack.bytes)) return undefined;
  if (--unpack.batches < 0) return undefined;
  try {
    const records = decompress(codec, bytes.subarray(start, end), unpack.bytes);
    unpack.bytes -= records.length;
    return new RecordCursor(header, records, 0, records.length);
  } catch (error) {
    if (!(error instanceof CompressionError)) throw error;
    unpack.bytes = 0;
    return undefined;
  }
}
