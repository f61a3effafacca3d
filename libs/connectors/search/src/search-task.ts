/**
 * The task of the Elasticsearch and OpenSearch sink. By default, a record's offset is the external version of its document, so
 * the cluster rejects repeated and older records as conflicts. Offsets of different partitions are not comparable, however,
 * and a key can move to another partition. The task therefore *holds* a conflicting operation, and may write it later over the
 * higher version (`HeldConflicts`). It also looks for a newer record of the key in other partitions (`Successors`).
 */
import { isDeepStrictEqual } from "node:util";
import { DataError, errorKindOf, reportIncident } from "@moldau/connect";
import type {
  Context,
  PartitionOffset,
  SinkContext,
  SinkRecord,
  SinkTask,
  TargetRow,
  TopicPartition,
} from "@moldau/connect";
import { incident } from "@moldau/problems";
import { BulkWriter, type Outcome } from "./bulk-writer";
import type { SearchConfig } from "./config";
import { describe, type Failure } from "./failures";
import { HeldConflicts } from "./held-conflicts";
import { Indices } from "./indices";
import { MovedKeys } from "./moved-keys";
import { type Operation, type OperationOf, operationsOf, positionOf } from "./operations";
import { errorOf, notSearch, SearchClient } from "./search-client";
import { Successors } from "./successors";
import { reviewTakenIds } from "./taken-ids";
import { mappedNames, targetsOf } from "./targets";

const CONFLICT_WARNING_INTERVAL_MS = 60_000;
/** Limits the rounds of `followMovedKeys`. A key that changes during each round will soon be written again anyway. */
const REWRITE_ROUNDS_MAX = 10;
const CONFLICT_WARNINGS = {
  Skipped: "That is expected for repeated records, and for older records of a key that has moved to another partition.",
  Wrote:
    "Their keys have moved to another partition, or the topic was recreated or restored. Kafka does not order partitions, so use external.version.header if a key has unread records in two.",
};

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
    const indices = new Indices(client, log);
    const targetOf = targetsOf(config);
    for (const topic of mappedNames(config).keys()) await indices.read(targetOf(topic));
  } finally {
    client.close();
  }
}

/** `put` returns when the cluster has responded for each record, and the worker reads no faster. Only conflicts are held longer. */
export class SearchTask implements SinkTask {
  readonly batchSizeMax: number;
  private readonly indices: Indices;
  private readonly writer: BulkWriter;
  private readonly operationOf: OperationOf;
  private readonly moved = new MovedKeys();
  private readonly successors: Successors;
  /** The writer for the records of other partitions, whose own tasks report their outcomes. */
  private readonly rewriter: BulkWriter;
  private readonly held = new HeldConflicts();
  /** A batch that is retried sends only the records that have no outcome. */
  private readonly settled = new WeakMap<SinkRecord, { operation: Operation; outcome: Outcome }>();
  private readonly conflicts = new Map<keyof typeof CONFLICT_WARNINGS, { count: number; example: string }>();
  /** The last index that was reported to have versions other than offsets. */
  private foreignIndex: string | undefined;
  private conflictsWarnedMs = -Infinity;

  private constructor(
    private readonly context: SinkContext<SearchConfig>,
    private readonly client: SearchClient,
  ) {
    const { config, log } = context;
    this.batchSizeMax = config["batch.size"] * config["max.in.flight.requests"];
    this.indices = new Indices(client, log);
    this.operationOf = operationsOf(config, log, (target) => this.indices.mappingOf(target));
    this.successors = new Successors(context, this.operationOf);
    this.rewriter = new BulkWriter(client, config, {
      settled() {},
      lostIndex: ({ target }) => this.indices.forget(target),
    });
    this.writer = new BulkWriter(client, config, {
      settled: (operation, outcome) => {
        this.settled.set(operation.record, { operation, outcome });
        if (outcome.kind === "applied") this.indices.reportLosses(operation);
        if (outcome.kind !== "document") this.held.settle(operation, this.versionToHold(operation, outcome));
      },
      lostIndex: ({ target }) => this.indices.forget(target),
    });
  }

  static async start(context: SinkContext<SearchConfig>): Promise<SearchTask> {
    return new SearchTask(context, await SearchClient.open(context));
  }

  /** The version of a document protects it from other writes, but an update has none. */
  rowOf(record: SinkRecord): TargetRow | undefined {
    const operation = this.context.config["write.method"] === "UPSERT" ? this.operationOf(record) : undefined;
    return operation && !operation.hasOwnId ? { table: operation.target.name, key: operation.id } : undefined;
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    const { config, log } = this.context;
    if (this.held.isFull) await this.flush();
    this.held.receive(records, performance.now());
    const invalid = new Map<SinkRecord, Error>();
    const prepared: Operation[] = [];
    for (const record of records) {
      try {
        const operation = this.settled.has(record) ? undefined : await this.prepare(record);
        if (operation) prepared.push(operation);
      } catch (error) {
        if (errorKindOf(error) !== "data") throw error;
        invalid.set(record, error as Error);
      }
    }
    await this.followMovedKeys(records, prepared);
    const operations: Operation[] = [];
    for (const operation of prepared) {
      if (this.isOutdated(operation)) this.countConflict("Skipped", operation.record);
      else operations.push(operation);
    }
    if (operations.length > 0) await this.writer.write(operations);
    await this.followMovedKeys(records, []);
    await this.reviewInferred(operations.filter(({ fit }) => fit.missing.length > 0));
    await reviewTakenIds(this.client, this.withTakenIds(records), log);

    // Records are rejected only when the batch cannot be retried any more, so that each is rejected once.
    for (const record of records) {
      const error = invalid.get(record);
      if (error) this.reject(record, error, config["drop.invalid.message"] ? "WARN" : "FAIL");
      else this.report(record);
    }
    this.held.advance(records, performance.now());
  }

  /**
   * Writes the held operations that are due. The end offsets are requested each time, so a task that is cut off from Kafka
   * overwrites nothing.
   */
  async flush(): Promise<PartitionOffset[]> {
    const endOffsets = new Map<TopicPartition, number | undefined>();
    const nowMs = performance.now();
    for (const each of this.held.waiting())
      endOffsets.set(each, await this.context.endOffsetOf?.({ topic: each.topic, partition: each.partition }));
    const isLongReplay = this.held.isFull;
    const due = this.held
      .due(endOffsets, nowMs)
      .map(({ operation, version }) => this.operationOf(operation.record, version)!);
    if (due.length > 0) await this.writer.write(due);
    for (const { record } of due) {
      const { outcome } = this.settled.get(record)!;
      if (outcome.kind === "document") throw new Error(rejectionOf(outcome.failure));
      if (outcome.kind === "applied" && !isLongReplay) this.countConflict("Wrote", record);
    }
    if (nowMs - this.conflictsWarnedMs >= CONFLICT_WARNING_INTERVAL_MS) this.warnOfConflicts();
    return this.held.offsets();
  }

  revoked(partitions: readonly TopicPartition[]): void {
    this.held.revoke(partitions);
  }

  close(): void {
    this.warnOfConflicts();
    this.client.close();
  }

  /** Learns of newer records in other partitions, and writes those again that this batch may have overwritten. */
  private async followMovedKeys(records: readonly SinkRecord[], prepared: readonly Operation[]): Promise<void> {
    const { successors } = this;
    const isOrdered = (operation: Operation): boolean => this.isOrderedByTask(operation);
    const sent = records.flatMap((record) => this.settled.get(record)?.operation ?? []).filter(isOrdered);
    for (let round = 0; round < REWRITE_ROUNDS_MAX; round++) {
      await successors.read({ sent, unsent: prepared.filter(isOrdered) });
      if (successors.overtaken.size === 0) return;
      const operations: Operation[] = [];
      for (const { record, by } of successors.overtaken.values()) {
        await this.prepare(record);
        operations.push(this.operationOf(record, Math.max(record.offset, by.record.offset))!);
        this.held.settle(by);
      }
      await this.rewriter.write(operations);
      successors.overtaken.clear();
    }
  }

  /** A document depends on the mapping, so it is built again when that has changed. */
  private async prepare(record: SinkRecord): Promise<Operation | undefined> {
    let operation = this.operationOf(record);
    if (operation && !this.indices.isReady(operation)) {
      await this.indices.open(operation.target);
      operation = this.operationOf(record);
    }
    if (!operation?.fit.missing.length) return operation;
    await this.indices.reviewDefaults(operation);
    return (await this.indices.extend(operation)) ? this.operationOf(record) : operation;
  }

  /** Checks the types that the cluster has chosen for the fields that were left to it. */
  private async reviewInferred(operations: readonly Operation[]): Promise<void> {
    const changed = new Set<string>();
    for (const [name, target] of new Map(operations.map(({ target }) => [target.name, target]))) {
      const before = this.indices.mappingOf(target);
      await this.indices.read(target);
      if (!isDeepStrictEqual(before, this.indices.mappingOf(target))) changed.add(name);
    }
    for (const { record, target } of operations) {
      if (changed.has(target.name) && this.settled.get(record)?.outcome.kind === "applied")
        this.indices.reportLosses(this.operationOf(record)!);
    }
  }

  private isOutdated(operation: Operation): boolean {
    if (this.isOrderedByTask(operation) && this.successors.has(operation)) return true;
    return this.isOrderedByOffset(operation) && this.moved.isOutdated(operation);
  }

  /** Whether the offset is the document's version. */
  private isOrderedByOffset(operation: Operation): boolean {
    return this.isOrderedByTask(operation) && this.context.config["write.method"] !== "UPSERT";
  }

  /** Whether the user has left the order of a document's records to the task. */
  private isOrderedByTask({ action, hasOwnId }: Operation): boolean {
    const { config, isReplay } = this.context;
    if (action === "create" || hasOwnId || isReplay || config["external.version.header"]) return false;
    return config["behavior.on.version.conflict"] === "WARN";
  }

  private versionToHold(operation: Operation, outcome: Outcome): number | undefined {
    return outcome.kind === "conflict" && this.isOrderedByOffset(operation) ? outcome.failure.version : undefined;
  }

  /** Returns the `create` operations that failed because a document with their id exists, if they are to be examined. */
  private withTakenIds(records: readonly SinkRecord[]): Operation[] {
    const examines = this.context.config["behavior.on.version.conflict"] === "WARN";
    return records.flatMap((record) => {
      const { operation, outcome } = this.settled.get(record) ?? {};
      if (outcome?.kind !== "conflict" || operation?.action !== "create") return [];
      return examines || operation.hasOwnId ? operation : [];
    });
  }

  private report(record: SinkRecord): void {
    const { operation, outcome } = this.settled.get(record) ?? {};
    if (!operation || !outcome || outcome.kind === "applied") return;
    const { config, log } = this.context;
    const message = rejectionOf(outcome.failure);
    if (outcome.kind === "document") {
      return this.reject(record, new DataError(message), config["behavior.on.malformed.documents"]);
    }
    const behavior = config["behavior.on.version.conflict"];
    if (behavior === "IGNORE" || operation.hasOwnId || this.versionToHold(operation, outcome) !== undefined) return;
    if (behavior !== "WARN") return this.context.reject(record, new DataError(message));
    if (this.isOrderedByOffset(operation) && this.foreignIndex !== operation.target.name) {
      this.foreignIndex = operation.target.name;
      const subject = operation.target.name;
      reportIncident(log, incident("skipped-documents", { subject, position: positionOf(record), error: message }));
    }
    this.countConflict("Skipped", record);
  }

  /** The dead-letter topic takes precedence over skipping. */
  private reject(record: SinkRecord, error: Error, behavior: SearchConfig["behavior.on.malformed.documents"]): void {
    const { properties, log } = this.context;
    const isTolerated = properties["errors.tolerance"]?.trim().toLowerCase() === "all";
    if (isTolerated || behavior === "FAIL" || behavior === "REPORT") return this.context.reject(record, error);
    log[behavior === "WARN" ? "warn" : "debug"](`Skipped ${positionOf(record)}. ${error.message}`);
  }

  private countConflict(verb: keyof typeof CONFLICT_WARNINGS, record: SinkRecord): void {
    const { count = 0, example = positionOf(record) } = this.conflicts.get(verb) ?? {};
    this.conflicts.set(verb, { count: count + 1, example });
  }

  private warnOfConflicts(): void {
    for (const [verb, { count, example }] of this.conflicts) {
      this.context.log.warn(
        `${verb} ${count} records whose documents have a later version, starting with ${example}. ${CONFLICT_WARNINGS[verb]}`,
      );
      this.conflictsWarnedMs = performance.now();
    }
    this.conflicts.clear();
  }
}

function rejectionOf(failure: Failure): string {
  return `The cluster rejected the document with ${describe(failure)}.`;
}
