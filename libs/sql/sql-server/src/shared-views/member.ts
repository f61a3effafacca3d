// A member is a view that the shared graph is computing. It produces the records that bring the view's topic up to date with
// its result. Its inputs are feeds, which read topics, and other shared views.
import type { Header, IncomingRecord } from "@moldau/client";
import { schemaHeaderName } from "@moldau/schema-codecs";
import type { Cut, GraphView, Phase, ScheduledView, TableProgress } from "@moldau/sql";
import type { ScratchStore } from "@moldau/state-store";
import type { SharedView } from "./shared-view";
import type { TopicFeed } from "./topic-feed";
import type { StagedRecord, ViewOutput } from "./view-output";

/** These headers describe one record, or its writer. */
const OWN_HEADERS = new Set(["__writer", "__view", schemaHeaderName(true), schemaHeaderName(false)]);
/** The number of published rows that are checked for deletion before the caller can pause. */
const SWEPT_IN_STEP = 512;

export interface MemberInputs {
  readonly feeds: readonly TopicFeed[];
  /** The shared views that this view reads. */
  readonly upstream: readonly ViewOutput[];
}

export class Member implements ScheduledView {
  phase: Phase = "new";
  readonly tables: readonly TableProgress[];
  readonly upstream: readonly ViewOutput[];
  /** The records of a result that is being staged. */
  pending: Iterator<readonly StagedRecord[]> | undefined;
  /** Whether the pending result no longer depends on the tables, so that they can change before the rest is staged. */
  isDetached = false;
  /** The positions at which the pending result is computed. */
  pendingPositions: ReadonlyMap<string, number> = new Map();
  /** The headers of the view's latest input record, which carry a trace to its results. */
  headers: readonly Header[] = [];

  constructor(
    readonly view: SharedView,
    readonly computed: GraphView,
    readonly output: ViewOutput,
    readonly inputs: MemberInputs,
  ) {
    this.tables = inputs.feeds.map(({ progress }) => progress);
    this.upstream = inputs.upstream;
    for (const { count } of inputs.feeds) view.processed += count;
  }

  get publishedCut(): Cut | undefined {
    return this.output.cut;
  }

  onRecords(records: readonly Pick<IncomingRecord, "headers">[], count = records.length): void {
    this.view.processed += count;
    const { traceRecord } = this.view.options;
    let headers: readonly Header[] = [];
    for (const record of records) {
      const trace = record.headers.length > 0 ? traceRecord?.(record as IncomingRecord) : undefined;
      headers = (trace ?? record).headers;
      trace?.end();
    }
    this.headers = headers.filter(({ name }) => !OWN_HEADERS.has(name));
  }

  /**
   * The view's position in each source topic. For an upstream view, it includes the transaction marker after the last record. A view
   * without sources has a position in its own topic, because its standing is stored with an offset.
   */
  private positions(): Map<string, number> {
    const { feeds, upstream } = this.inputs;
    const views = feeds.length + upstream.length > 0 ? upstream : [this.output];
    return new Map([
      ...feeds.map(({ topic, position }) => [topic, position] as const),
      ...views.map(({ topic, end }) => [topic, end && end + 1] as const),
    ]);
  }

  /** Begins the next result. `scratch` provides the space for the keys of the first one. */
  begin(nowMs: number, scratch: () => ScratchStore): void {
    this.pending = this.differences(nowMs, scratch);
    this.pendingPositions = this.positions();
    this.isDetached = false;
  }

  /** Frees the pending result, whether or not all of it has been taken. */
  end(): void {
    this.pending?.return?.();
    this.pending = this.output.held = undefined;
  }

  /**
   * The records that turn the published rows into the current result. Its first result has all rows, so the published keys that it
   * lacks are deleted. @throws the error that has stopped the view
   */
  private *differences(nowMs: number, scratch: () => ScratchStore): Generator<readonly StagedRecord[]> {
    const { output, inputs } = this;
    const { rows } = output;
    const { keys, values } = output.current!.codec;
    const timestampMs = Math.max(0, ...[...inputs.feeds, ...inputs.upstream].map((each) => each.timestampMs)) || nowMs;
    output.timestampMs = timestampMs;
    let unmatchedPublished = this.phase === "published" ? 0 : rows.count;
    const resultKeys = unmatchedPublished > 0 ? scratch() : undefined;
    try {
      for (const changes of this.computed.commit(nowMs)) {
        this.isDetached ||= changes.length > 0;
        const records: StagedRecord[] = [];
        for (const change of changes) {
          const [key, value] = [keys.encode(change.key), change.value && values.encode(change.value)];
          const published = rows.get(key)?.value ?? null;
          if (published !== value) records.push({ key, value, timestampMs, isPresent: published !== null });
          if (published !== null) unmatchedPublished--;
          resultKeys?.put(key, "");
        }
        yield records;
      }
      this.isDetached = true;
      if (resultKeys && unmatchedPublished > 0) yield* this.deletions(resultKeys, timestampMs);
    } finally {
      resultKeys?.close();
    }
  }

  private *deletions(resultKeys: ScratchStore, timestampMs: number): Iterable<readonly StagedRecord[]> {
    let [records, count] = [[] as StagedRecord[], 0];
    for (const { key } of this.output.rows.all()) {
      if (resultKeys.get(key) === null) records.push({ key, value: null, timestampMs, isPresent: true });
      if (++count % SWEPT_IN_STEP > 0) continue;
      yield records;
      records = [];
    }
    yield records;
  }
}
