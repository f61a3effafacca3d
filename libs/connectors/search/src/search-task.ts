import {
  type Context,
  DataError,
  errorKindOf,
  type SinkContext,
  type SinkRecord,
  type SinkTask,
} from "@moldau/connect";
import { BulkWriter, type Outcome } from "./bulk-writer";
import type { SearchConfig } from "./config";
import { describe } from "./failures";
import { Indices } from "./indices";
import { type Operation, operationsOf } from "./operations";
import { errorOf, notSearch, SearchClient } from "./search-client";
import { mappedNames, targetsOf } from "./targets";

const CONFLICT_WARNING_INTERVAL_MS = 60_000;

/** Checks the keys against each other, the connection, and the names that must exist. */
export async function validate(context: Context<SearchConfig>): Promise<void> {
  const { config, log } = context;
  operationsOf(config);
  const client = await SearchClient.open(context);
  try {
    const response = await client.send<{ version?: { number?: string } }>({ method: "GET", path: "" });
    // A user that can only write is authenticated, but may not read the cluster's version.
    const isForbidden = response.failure?.status === 403 && response.failure.type === "security_exception";
    if (response.failure && !isForbidden) throw errorOf("The connection test", response);
    if (!response.failure && response.body.version?.number === undefined) throw notSearch();
    const [indices, targetOf] = [new Indices(client, (message) => log.warn(message)), targetsOf(config)];
    for (const topic of mappedNames(config).keys()) await indices.mappingsOf(targetOf(topic));
  } finally {
    client.close();
  }
}

/** Buffers nothing: `put` returns when the cluster has confirmed each record, and the worker reads no faster. */
export class SearchTask implements SinkTask {
  readonly batchSizeMax: number;
  private readonly indices: Indices;
  private readonly writer: BulkWriter;
  /** A batch that is retried sends only the records that have no outcome. */
  private readonly outcomes = new WeakMap<SinkRecord, Outcome>();
  private conflicts: { count: number; example: string } | undefined;
  private conflictsWarnedMs = -Infinity;

  private constructor(
    private readonly context: SinkContext<SearchConfig>,
    private readonly client: SearchClient,
    private readonly operationOf: (record: SinkRecord) => Operation | undefined,
  ) {
    const { config, log } = context;
    this.batchSizeMax = config["batch.size"] * config["max.in.flight.requests"];
    this.indices = new Indices(client, (message) => log.warn(message));
    this.writer = new BulkWriter(client, config, {
      settled: ({ record }, outcome) => void this.outcomes.set(record, outcome),
      lostIndex: ({ target }) => this.indices.forget(target),
    });
  }

  static async start(context: SinkContext<SearchConfig>): Promise<SearchTask> {
    const operationOf = operationsOf(context.config, context.log);
    return new SearchTask(context, await SearchClient.open(context), operationOf);
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    const invalid = new Map<SinkRecord, Error>();
    const operations: Operation[] = [];
    for (const record of records) {
      try {
        const operation = this.outcomes.has(record) ? undefined : this.operationOf(record);
        if (operation) operations.push(operation);
      } catch (error) {
        if (errorKindOf(error) !== "data") throw error;
        invalid.set(record, error as Error);
      }
    }
    for (const operation of operations) await this.indices.prepare(operation);
    if (operations.length > 0) await this.writer.write(operations);

    // Records are rejected only when the batch cannot be retried any more, so that each is rejected once.
    for (const record of records) {
      const error = invalid.get(record);
      if (error) this.reject(record, error, this.context.config["drop.invalid.message"] ? "WARN" : "FAIL");
      else this.report(record, this.outcomes.get(record));
    }
    if (performance.now() - this.conflictsWarnedMs >= CONFLICT_WARNING_INTERVAL_MS) this.warnOfConflicts();
  }

  close(): void {
    this.warnOfConflicts();
    this.client.close();
  }

  private report(record: SinkRecord, outcome: Outcome | undefined): void {
    if (outcome === undefined || outcome.kind === "applied") return;
    const { config } = this.context;
    const message = `The cluster rejected the document with ${describe(outcome.failure)}.`;
    if (outcome.kind === "document") {
      return this.reject(record, new DataError(message), config["behavior.on.malformed.documents"]);
    }
    const behavior = config["behavior.on.version.conflict"];
    if (behavior === "FAIL" || behavior === "REPORT") this.context.reject(record, new DataError(message));
    else if (behavior === "WARN") (this.conflicts ??= { count: 0, example: positionOf(record) }).count++;
  }

  /** The dead-letter topic takes precedence over skipping. */
  private reject(record: SinkRecord, error: Error, behavior: SearchConfig["behavior.on.malformed.documents"]): void {
    const { properties, log } = this.context;
    const isTolerated = properties["errors.tolerance"]?.trim().toLowerCase() === "all";
    if (isTolerated || behavior === "FAIL" || behavior === "REPORT") return this.context.reject(record, error);
    log[behavior === "WARN" ? "warn" : "debug"](`Skipped ${positionOf(record)}. ${error.message}`);
  }

  private warnOfConflicts(): void {
    if (!this.conflicts) return;
    const { count, example } = this.conflicts;
    this.context.log.warn(
      `Skipped ${count} records whose documents have a later version, starting with ${example}. That is expected after a restart. Otherwise a key has moved to another partition, or the topic was recreated: use external.version.header, write.method=UPSERT or a new index.`,
    );
    this.conflicts = undefined;
    this.conflictsWarnedMs = performance.now();
  }
}

function positionOf({ originalTopic, partition, offset }: SinkRecord): string {
  return `offset ${offset} of ${originalTopic}-${partition}`;
}
