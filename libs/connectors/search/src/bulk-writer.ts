// Sends operations in bulk requests, and adapts their size and number to the cluster's load.
import { forEachLimited } from "@moldau/connectors-kit";
import type { SearchConfig } from "./config";
import { type Failure, failureOf, verdictOf } from "./failures";
import type { Operation } from "./operations";
import { errorOf, notSearch, type SearchClient } from "./search-client";

/** The outcome of an operation that needs no further attempt. `document` means that the cluster has rejected the document. */
export type Outcome =
  | { readonly kind: "applied" }
  | { readonly kind: "document" | "conflict"; readonly failure: Failure };

export interface BulkListener {
  settled(operation: Operation, outcome: Outcome): void;
  lostIndex(operation: Operation): void;
}

interface BulkResponse {
  readonly items?: readonly Record<string, { readonly status: number; readonly error?: unknown } | undefined>[];
}

const PATH = "_bulk?filter_path=items.*.status,items.*.error";
/** The default of http.max_content_length. */
const BYTES_MAX = 100 << 20;
/** A smaller request costs the cluster more than concurrency gains. */
const LANE_OPERATIONS_MIN = 250;
const SHARE_MIN = 1 / 64;
const SHARE_GROWTH = 1.25;
const APPLIED: Outcome = { kind: "applied" };

/** Divides operations into *lanes*, which run concurrently. Each lane sends its requests one after another. */
export class BulkWriter {
  /** The part of the configured size and concurrency that is used. It halves when the cluster pushes back. */
  private share = 1;

  constructor(
    private readonly client: SearchClient,
    private readonly config: SearchConfig,
    private readonly listener: BulkListener,
  ) {}

  /** @throws RetriableError, ConfigError; the operations that were not settled must then be passed again */
  async write(operations: readonly Operation[]): Promise<void> {
    const {
      "max.in.flight.requests": inFlightMax,
      "batch.size": countMax,
      "bulk.size.bytes": configured,
    } = this.config;
    const { share } = this;
    const perLane = Math.min(countMax, LANE_OPERATIONS_MIN);
    const lanes = lanesOf(operations, Math.min(Math.ceil(inFlightMax * share), Math.ceil(operations.length / perLane)));
    const limits = { count: Math.ceil(countMax * share), bytes: (configured > 0 ? configured : BYTES_MAX) * share };
    await forEachLimited(lanes, lanes.length, async (lane) => {
      for (const request of requestsOf(lane, limits)) await this.send(request);
    }).catch((error: unknown) => {
      this.share = Math.max(SHARE_MIN, share / 2);
      throw error;
    });
    this.share = Math.min(1, share * SHARE_GROWTH);
  }

  private async send(operations: readonly Operation[]): Promise<void> {
    const body = operations.map(({ lines }) => lines).join("");
    const response = await this.client.send<BulkResponse>({
      method: "POST",
      path: PATH,
      body,
      records: operations.map(({ record }) => record),
      contentType: "application/x-ndjson",
    });
    if (!response.failure) return this.settle(operations, response.body);
    if (verdictOf(response.failure) !== "document") throw errorOf("A bulk request", response);
    // The request is too large, or one of its actions cannot be parsed.
    if (operations.length === 1) {
      return this.listener.settled(operations[0]!, { kind: "document", failure: response.failure });
    }
    const middle = operations.length >> 1;
    await this.send(operations.slice(0, middle));
    await this.send(operations.slice(middle));
  }

  private settle(operations: readonly Operation[], { items }: BulkResponse): void {
    if (items?.length !== operations.length) throw notSearch();
    // The documents with an operation that must be repeated. Their later operations must be repeated too, to keep the order.
    const unsettled = new Set<string>();
    let error: Error | undefined;
    operations.forEach((operation, index) => {
      const { action, document, target } = operation;
      const item = items[index]![action];
      if (!item) throw notSearch();
      const failure = item.error === undefined ? undefined : failureOf(item.status, item.error);
      const outcome = failure ? outcomeOf(operation, failure) : APPLIED;
      if (outcome && !unsettled.has(document)) return this.listener.settled(operation, outcome);
      unsettled.add(document);
      if (outcome || !failure) return;
      const isLost = failure.type === "index_not_found_exception";
      if (isLost) this.listener.lostIndex(operation);
      const isTransient = isLost || verdictOf(failure) === "conflict";
      error ??= errorOf(`Writing to ${target.name}`, { failure }, { isRetriable: isTransient });
    });
    if (error) throw error;
  }
}

/** Returns undefined if the operation needs another attempt. */
function outcomeOf({ action }: Operation, failure: Failure): Outcome | undefined {
  if (action === "delete" && failure.type === "index_not_found_exception") return APPLIED;
  switch (verdictOf(failure)) {
    case "document":
      return { kind: "document", failure };
    case "conflict":
      // An update has lost a race, and dropping it would lose its fields.
      if (action === "update") return undefined;
      return { kind: "conflict", failure };
    case "retry":
    case "setup":
      return undefined;
  }
}

/** Divides the operations into lanes. Lanes run concurrently, so all operations on one document are in the same lane. */
function lanesOf(operations: readonly Operation[], count: number): (readonly Operation[])[] {
  if (count <= 1) return [operations];
  const lanes = Array.from({ length: count }, (): Operation[] => []);
  const laneOf = new Map<string, Operation[]>();
  for (const operation of operations) {
    const lane = laneOf.get(operation.document) ?? lanes[laneOf.size % count]!;
    laneOf.set(operation.document, lane);
    lane.push(operation);
  }
  return lanes;
}

function* requestsOf(lane: readonly Operation[], limits: { count: number; bytes: number }): Generator<Operation[]> {
  let [request, bytes]: [Operation[], number] = [[], 0];
  for (const operation of lane) {
    const size = Buffer.byteLength(operation.lines);
    if (request.length > 0 && (request.length >= limits.count || bytes + size > limits.bytes)) {
      yield request;
      [request, bytes] = [[], 0];
    }
    request.push(operation);
    bytes += size;
  }
  if (request.length > 0) yield request;
}
