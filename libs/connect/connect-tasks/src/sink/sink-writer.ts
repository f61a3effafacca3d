// The path of a sink's records: converters, transforms, `put`. After an error the writer keeps what is left, so `drain` can be repeated.
import { setImmediate } from "node:timers/promises";
import type { IncomingRecord } from "@moldau/client";
import {
  errorKindOf,
  type ReportTopic,
  type SinkConnector,
  type SinkContext,
  type SinkRecord,
  type SinkTask,
  type TopicPartition,
} from "@moldau/connect";
import type { Span } from "@moldau/telemetry";
import { withinOrThrow } from "@moldau/timers";
import type { Connector } from "../connector/connector";
import { BadRecord, placeOfIncoming, type Step, unlessForbidden } from "../connector/failures";
import { isPromise } from "../connector/record-codec";
import type { Task } from "../connector/task";
import { partitionName } from "../connector/topics";
import { MovedKeyReader } from "./moved-keys";
import { openReportTopic } from "./reports";
import { writingClusterOf } from "./writing-cluster";

interface Entry {
  readonly incoming: IncomingRecord;
  readonly record: SinkRecord;
  readonly span: Span | undefined;
}

/** The record needs no further `put`. Unless the sink has accepted it, it is a dead letter or has been skipped. */
type OnPut = (incoming: IncomingRecord, isAccepted: boolean) => void;

export const BATCH_RECORDS = 1_000;

/** Returns null if a transform drops the record. It throws, or rejects with, `BadRecord` or the registry's error. */
export function convert(
  connector: Connector,
  incoming: IncomingRecord,
): SinkRecord | null | Promise<SinkRecord | null> {
  const record = connector.codec.deserialize(incoming);
  return isPromise(record) ? record.then((each) => transform(connector, each)) : transform(connector, record);
}

/** Applies the transforms, and restores the record's position if a transform has dropped it, because the sink depends on it. */
function transform(connector: Connector, record: SinkRecord): SinkRecord | null {
  const result = connector.transform(record) as SinkRecord | null;
  const { originalTopic, partition, offset } = record;
  if (result === null) return null;
  const isIntact = result.originalTopic === originalTopic && result.partition === partition && result.offset === offset;
  return isIntact ? result : { ...result, key: result.key ?? null, originalTopic, partition, offset };
}

export class SinkWriter {
  sink!: SinkTask;
  private readonly step: Step;
  private unconverted: readonly IncomingRecord[] = [];
  private batches: Entry[][] = [];
  /** What the sink has rejected during the current `put`. */
  private rejected = new Map<SinkRecord, Error>();

  constructor(
    private readonly task: Task<SinkConnector>,
    private readonly onPut: OnPut,
  ) {
    this.step = { stage: "TASK_PUT", className: task.connector.plugin.name, label: "The sink" };
  }

  /** The first record that still has to be written. */
  get oldest(): IncomingRecord | undefined {
    return this.batches[0]?.[0]?.incoming ?? this.unconverted[0];
  }

  get size(): number {
    return this.batches.reduce((sum, batch) => sum + batch.length, this.unconverted.length);
  }

  async start({ isReplay } = { isReplay: false }): Promise<void> {
    const { connector, place, isTolerant, tracer } = this.task;
    const reject = (record: SinkRecord, error: Error): void => {
      this.rejected.set(record, error);
      if (!isTolerant) throw error;
    };
    // The sink's signal outlasts the task's, because a stopping task must still finish its batch and flush.
    const closing = new AbortController();
    connector.scope.own({
      close: () => {
        closing.abort();
        for (const { span } of this.batches.flat()) span?.end("the task has stopped");
        return (this.sink as SinkTask | undefined)?.close?.();
      },
    });
    const openReports = (topic: ReportTopic) => openReportTopic(connector, topic);
    const traceRequest: SinkContext<unknown>["traceRequest"] =
      tracer && ((records, request) => tracer.startRequest(this.entriesOf(records), request));
    const endOffsetOf = async (partition: TopicPartition) =>
      (await unlessForbidden(connector.admin.listOffsets([partition], "latest")))?.get(partitionName(partition));
    const moved = new MovedKeyReader(connector, closing.signal);
    const context = {
      ...connector.context,
      ...place,
      signal: closing.signal,
      reject,
      openReports,
      traceRequest,
      endOffsetOf,
      readAfterMove: (records: readonly SinkRecord[]) => this.readAfterMove(moved, records),
      writingCluster: () => writingClusterOf(connector.scope.worker),
      isReplay,
    };
    this.sink = await this.call("start", () => connector.plugin.start(context));
  }

  /** Fails the task if a method of the sink does not return. */
  async call<T>(method: string, work: () => T | Promise<T>): Promise<T> {
    const { scope } = this.task.connector;
    const limitMs = scope.worker.config["task.hang.timeout.ms"];
    const late = () => new Error(`The sink's ${method} did not return within ${limitMs} ms (task.hang.timeout.ms).`);
    return withinOrThrow(limitMs, Promise.resolve(work()), late);
  }

  add(records: readonly IncomingRecord[]): void {
    this.unconverted = this.unconverted.concat(records);
  }

  discard(isDiscarded: (record: IncomingRecord) => boolean): void {
    this.unconverted = this.unconverted.filter((record) => !isDiscarded(record));
    for (const { incoming, span } of this.batches.flat()) if (span && isDiscarded(incoming)) span.end("not written");
    this.batches = this.batches
      .map((batch) => batch.filter(({ incoming }) => !isDiscarded(incoming)))
      .filter((batch) => batch.length > 0);
  }

  /**
   * Passes the buffered records to the sink. The records before a bad one are written first, so that a restart continues at
   * that record. It ends early if the task stops, and starts no `put` after `limitMs`.
   */
  async drain(limitMs = Infinity): Promise<void> {
    const endMs = performance.now() + limitMs;
    const { scope } = this.task.connector;
    while (this.oldest !== undefined && !scope.isStopping && performance.now() < endMs) {
      if (this.batches.length > 0) await this.putFirst();
      else await this.convertBatch();
      // Neither a sink that only computes nor a poll of fetched records waits for I/O, and the heartbeats need this thread.
      await setImmediate();
    }
  }

  /**
   * Returns the entries of these records of the current `put`. A record without headers or a span adds nothing to the
   * trace of a request.
   */
  private entriesOf(records: readonly SinkRecord[]): Entry[] {
    const traced = this.batches[0]?.filter(({ span, incoming }) => span ?? incoming.headers.length > 0) ?? [];
    if (traced.length === 0) return traced;
    const wanted = new Set(records);
    return traced.filter(({ record }) => wanted.has(record));
  }

  private async *readAfterMove(reader: MovedKeyReader, records: readonly SinkRecord[]): AsyncGenerator<SinkRecord[]> {
    const wanted = new Set(records);
    const own = this.batches[0]?.flatMap(({ record, incoming }) => (wanted.has(record) ? incoming : [])) ?? [];
    for await (const batch of reader.read(own)) {
      const converted: SinkRecord[] = [];
      for (const incoming of batch) {
        try {
          const record = await convert(this.task.connector, incoming);
          if (record) converted.push(record);
        } catch (error) {
          // The task of that partition reports it.
          if (!(error instanceof BadRecord)) throw error;
        }
      }
      yield converted;
    }
  }

  /**
   * Converts the next records into one batch. An error that is not tolerated ends the batch, and is thrown only once its record
   * is the first, so that the records before it are written.
   */
  private async convertBatch(): Promise<void> {
    const { task, unconverted } = this;
    const sizeMax = Math.max(1, this.sink.batchSizeMax ?? BATCH_RECORDS);
    const batch: Entry[] = [];
    let index = 0;
    try {
      for (; index < unconverted.length && batch.length < sizeMax; index++) {
        const incoming = unconverted[index]!;
        try {
          let record = convert(task.connector, incoming);
          if (isPromise(record)) record = await record;
          if (record === null) task.counters.filtered++;
          else
            batch.push({
              incoming,
              record,
              span: task.tracer?.startSink(incoming),
            });
        } catch (error) {
          if (error instanceof BadRecord && (task.isTolerant || batch.length === 0))
            task.tracer?.startSink(incoming)?.end(`failed in ${error.step.stage}`);
          if (error instanceof BadRecord && task.isTolerant) this.skip(incoming, error);
          else if (batch.length > 0) break;
          else throw error instanceof BadRecord ? error.at(placeOfIncoming(incoming)) : error;
        }
      }
    } finally {
      this.unconverted = unconverted.slice(index);
      if (batch.length > 0) this.batches.push(batch);
    }
  }

  /** Passes the first batch to the sink. If the sink rejects its data, the batch is halved, until the bad record is alone. */
  private async putFirst(): Promise<void> {
    const batch = this.batches[0]!;
    this.rejected = new Map();
    try {
      await this.call("put", () => this.sink.put(batch.map(({ record }) => record)));
    } catch (error) {
      const isRejection = errorKindOf(error) === "data" || [...this.rejected.values()].includes(error as Error);
      if (!isRejection) throw error;
      if (batch.length > 1) {
        const middle = batch.length >> 1;
        return void this.batches.splice(0, 1, batch.slice(0, middle), batch.slice(middle));
      }
      this.rejected = new Map([[batch[0]!.record, error as Error]]);
    }
    this.batches.shift();
    for (const entry of batch) this.settle(entry);
  }

  private settle({ incoming, record, span }: Entry): void {
    const { counters } = this.task;
    const isAccepted = this.rejected.size === 0 || !this.rejected.has(record);
    if (isAccepted) {
      span?.end();
      counters.records++;
      counters.bytes += (incoming.key?.length ?? 0) + (incoming.value?.length ?? 0);
    } else {
      const error = this.rejected.get(record);
      // The error may quote the record, and reading traces needs no ACL on its topic.
      span?.end("rejected by the sink");
      this.reject(incoming, error);
    }
    this.onPut(incoming, isAccepted);
  }

  /** Treats a record as one that the sink has rejected. */
  reject(incoming: IncomingRecord, cause: unknown): void {
    this.skip(incoming, new BadRecord(this.step, cause));
  }

  private skip(incoming: IncomingRecord, error: BadRecord): void {
    this.task.skip(error.at(placeOfIncoming(incoming)), () => incoming);
  }
}
