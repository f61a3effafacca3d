// The topic of a shared view, as the leader knows it. The leader loads the topic's rows once, and then keeps them in step with
// what it commits, so that it writes only the rows that differ. The changes for the next transaction are the view's "stage".
import { setTimeout as delay } from "node:timers/promises";
import { hasCode, KafkaError, timerMs } from "@moldau/base";
import type { Admin, Header, IncomingRecord } from "@moldau/client";
import { type Cut, INHERITED_CUT, type Standing, STANDINGS } from "@moldau/sql";
import type { RegistryPort } from "@moldau/sql-engine";
import type { StoredQuery } from "../commands/service-state";
import type { Pace } from "./pace";
import { binaryOf, type PublishedRows, type ViewRecord } from "./published-rows";
import { ViewCodec } from "./view-codec";

/** The standing is stored as the metadata of the query's offsets. */
export const metadataOf = (standing: Standing): string => `moldau-view-${standing}`;

const READ = { bytesMax: 1 << 20, isolation: "read_committed" } as const;
const OPEN_TRANSACTION_POLL_MS = 100;

export interface StagedRecord extends ViewRecord {
  /** Whether the topic has a row with this key before the record. */
  readonly isPresent: boolean;
}

/** The part of the next transaction that belongs to one view. */
export interface Stage {
  readonly records: StagedRecord[];
  bytes: number;
  readonly headers: readonly Header[];
  /** The offsets of the view's sources. */
  readonly positions: ReadonlyMap<string, number>;
  /** The commit that the topic has after these records. Undefined while more records follow. */
  cut: Cut | undefined;
  /** The view is no longer computed, so the records must not be written. */
  isWithdrawn(): boolean;
  onRejected(error: Error): void;
}

export interface OutputServices {
  readonly admin: Admin;
  readonly registry: RegistryPort | undefined;
  readonly pace: Pace;
}

export class ViewOutput {
  readonly topic: string;
  /** Undefined until the rows are loaded. */
  current: { readonly query: StoredQuery; readonly codec: ViewCodec } | undefined;
  topicId: string | undefined;
  /** The offset after the last record. */
  end = 0;
  /** Undefined before the view's first result. */
  standing: Standing | undefined;
  /** Undefined if it is unknown, or if the rows are not those of a commit. */
  cut: Cut | undefined;
  /** Whether the rows are still those of the query that the current one has replaced. */
  hasFormerRows = false;
  positions: ReadonlyMap<string, number> = new Map();
  /** The standing and the positions that are committed in the query's consumer group. */
  stored: Pick<ViewOutput, "standing" | "positions"> = { standing: undefined, positions: new Map() };
  stage: Stage | undefined;
  /** The beginning of a first result that takes several rounds. It is not published until it is complete or too large. */
  held: Stage | undefined;
  /** The latest timestamp of the view's input. */
  timestampMs = 0;

  constructor(
    readonly firstQuery: StoredQuery,
    readonly rows: PublishedRows,
    private readonly services: OutputServices,
  ) {
    this.topic = firstQuery.sink.topic;
  }

  /** Whether the rows are the result of the current query at a commit. */
  get isWhole(): boolean {
    return (this.standing === "current" || this.standing === "behind") && !this.hasFormerRows;
  }

  /** The commit that the view's dependents have been given, if this owner has computed it. */
  get latestCut(): Cut | undefined {
    const { cut } = this.stage ?? this;
    return cut === INHERITED_CUT || this.held ? undefined : cut;
  }

  /** Loads the rows, or passes them on to a query that has replaced the view's query. The former writer must have stopped. */
  async open(query: StoredQuery): Promise<void> {
    const codec = await ViewCodec.open(query.sink, this.services.registry, this.current?.codec);
    if (this.current === undefined) await this.load(query, codec);
    else {
      this.hasFormerRows = true;
      this.positions = new Map(query.sources.map(({ topic }) => [topic, 0]));
      this.stored = { standing: undefined, positions: new Map() };
    }
    this.current = { query, codec };
  }

  /** The records of the stage have been committed, and end before `end`. */
  settle(end: number): void {
    const { records, cut, positions } = this.stage!;
    for (const record of records) this.rows.apply(record, record.isPresent);
    this.stage = undefined;
    this.cut = cut;
    this.hasFormerRows = false;
    this.positions = positions;
    this.end = Math.max(this.end, end);
  }

  /** The offset of the last committed record, if it is after `end`. */
  async lastUnknownOffset(): Promise<number | undefined> {
    let last: number | undefined;
    try {
      for await (const records of this.unknownRecords()) last = records.at(-1)?.offset ?? last;
    } catch (error) {
      // The view fails when its topics are checked.
      if (!hasCode(error, KafkaError.UNKNOWN_TOPIC_OR_PARTITION, KafkaError.TOPIC_AUTHORIZATION_FAILED)) throw error;
    }
    return last;
  }

  /** The committed records after `end`. It waits for open transactions, such as that of a server that was killed. */
  private async *unknownRecords(): AsyncIterable<readonly IncomingRecord[]> {
    const { admin, pace } = this.services;
    const at = { topic: this.topic, partition: 0 };
    const offsetOf = async (end: "earliest" | "latest") => (await admin.listOffsets([at], end)).get(`${at.topic}-0`)!;
    const highWatermark = await offsetOf("latest");
    for (let offset = Math.max(this.end, await offsetOf("earliest")); offset < highWatermark;) {
      const { records, nextOffset } = await admin.readRecords({ ...at, offset }, READ);
      pace.signal.throwIfAborted();
      yield [...records];
      if (nextOffset <= offset) await delay(timerMs(OPEN_TRANSACTION_POLL_MS), undefined, { signal: pace.signal });
      offset = Math.max(offset, nextOffset);
    }
  }

  private async load({ applicationId, sink, hasMoved }: StoredQuery, codec: ViewCodec): Promise<void> {
    const { admin, pace } = this.services;
    const { rows } = this;
    this.topicId = (await admin.describeTopics([this.topic]))[0]!.topicId;
    for await (const records of this.unknownRecords()) {
      for (const { key, value, timestampMs, offset } of records) {
        this.end = offset + 1;
        if (key === null) continue;
        const record = { key: binaryOf(key), value: value && binaryOf(value), timestampMs };
        const learning = codec.learn(record);
        if (learning) await learning;
        rows.apply(record, rows.get(record.key) !== undefined);
      }
      await pace.pause();
    }
    const offsets = (await admin.committedOffsets(applicationId, { requireStable: true })).filter(
      ({ offset }) => offset >= 0,
    );
    const standing = STANDINGS.find((each) => offsets.some(({ metadata }) => metadata === metadataOf(each)));
    this.positions = new Map(offsets.map(({ topic, offset }) => [topic, offset]));
    this.stored = { standing, positions: this.positions };
    // The rows are otherwise those of a query with changelogs, or of the query that this one has replaced.
    this.standing = standing ?? (this.end > 0 ? "behind" : undefined);
    this.hasFormerRows = standing === undefined && sink.view!.generation !== undefined && !hasMoved;
    this.cut = standing === "current" ? INHERITED_CUT : undefined;
  }
}
