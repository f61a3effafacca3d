/**
 * When partitions are added, a key can move to another partition. Another task may then write its newer record first, and this
 * task would overwrite that with an older one. A task therefore reads ahead in the other partition for newer records of its
 * documents, their *successors*. It does so before it writes, to skip outdated records, and again afterwards, to find the
 * successors that it may have *overtaken* and must write again. *Paths* are the fields that a record writes.
 */
import { errorKindOf, reportIncident, type SinkContext, type SinkRecord } from "@moldau/connect";
import { incident } from "@moldau/problems";
import type { Operation, OperationOf } from "./operations";
import { overlapOf, type Paths, writtenPaths } from "./written-fields";

/** A record, and the operation of an older one that may have been written after it. */
export interface Overtaken {
  readonly record: SinkRecord;
  readonly by: Operation;
}

interface Successor {
  readonly partition: number;
  readonly timestampMs: number;
  /** The paths of all records that were read ahead. */
  readonly paths: Paths;
}

const DOCUMENTS_MAX = 200_000;
/** The characters of all paths that are kept. */
const PATHS_LENGTH_MAX = 8 << 20;
/** The most records that are read ahead at once, so that `put` ends in time. */
const RECORDS_MAX = 1_000_000;

export class Successors {
  /** The overtaken records, by document. The task clears it when it has written them again. */
  readonly overtaken: Map<string, Overtaken> = new Map();
  private readonly latest = new Map<string, Successor>();
  /** Most documents have the same fields, and share one set. */
  private readonly sharedPaths = new Map<string, Paths>();
  private pathsLength = 0;
  private reportedTopic: string | undefined;
  private hasGivenUp = false;

  constructor(
    private readonly context: Pick<SinkContext<unknown>, "log" | "readAfterMove">,
    private readonly operationOf: OperationOf,
  ) {}

  /** Whether newer records replace all that the operation writes. If they replace only a part, that is an incident. */
  has(operation: Operation, latest: Successor | undefined = this.latest.get(operation.document)): boolean {
    const { partition, timestampMs = -1 } = operation.record;
    if (!latest || latest.partition === partition || timestampMs < 0 || timestampMs >= latest.timestampMs) return false;
    const overlap = overlapOf({ older: writtenPaths(operation), newer: latest.paths });
    if (overlap === "part") this.report(operation.record, "the sink cannot order upserts that share only some fields");
    return overlap === "all";
  }

  /** Reads ahead for the successors of these operations. Those that replace a `sent` operation are added to `overtaken`. */
  async read({ unsent, sent }: Record<"unsent" | "sent", readonly Operation[]>): Promise<void> {
    const { readAfterMove } = this.context;
    if (!readAfterMove || this.hasGivenUp) return;
    let written: Map<string, Operation> | undefined;
    let count = 0;
    for await (const records of readAfterMove([...sent, ...unsent].map(({ record }) => record))) {
      written ??= new Map(sent.map((each) => [each.document, each]));
      for (const record of records) {
        const [operation, { partition, timestampMs = -1 }] = [this.validOperationOf(record), record];
        const known = operation && this.latest.get(operation.document);
        if (operation === undefined || timestampMs < (known?.timestampMs ?? 0)) continue;
        const [{ document }, paths] = [operation, writtenPaths(operation)];
        this.latest.set(document, { partition, timestampMs, paths: this.unionOf(known?.paths ?? paths, paths) });
        const by = written.get(document);
        if (by && this.has(by, { partition, timestampMs, paths })) this.overtaken.set(document, { record, by });
        if (++count > RECORDS_MAX || this.latest.size > DOCUMENTS_MAX || this.pathsLength > PATHS_LENGTH_MAX)
          return this.giveUp(record);
      }
    }
  }

  private unionOf(...all: readonly Paths[]): Paths {
    const union = new Set(all.flatMap((paths) => [...paths]));
    const text = JSON.stringify([...union]);
    if (!this.sharedPaths.has(text)) {
      this.sharedPaths.set(text, union);
      this.pathsLength += text.length;
    }
    return this.sharedPaths.get(text)!;
  }

  /** A record that is ignored or bad replaces nothing. */
  private validOperationOf(record: SinkRecord): Operation | undefined {
    try {
      return this.operationOf(record);
    } catch (error) {
      if (errorKindOf(error) !== "data") throw error;
      return undefined;
    }
  }

  private giveUp(record: SinkRecord): void {
    this.hasGivenUp = true;
    this.report(record, "the sink is too far behind to order their records");
  }

  private report({ originalTopic: topic }: SinkRecord, cause: string): void {
    if (this.reportedTopic === topic && !this.hasGivenUp) return;
    this.reportedTopic = topic;
    reportIncident(this.context.log, incident("moved-keys", { subject: topic, reason: cause }));
  }
}
