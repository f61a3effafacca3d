// A member is a view that the shared graph is computing. It produces the records that bring the view's topic up to date with
// its result. Its inputs are feeds, which read topics, and other shared views. A "cut" is the end offsets of the source topics
// at one database commit, and a view is published only when all its inputs are at the same cut.
import type { Header, IncomingRecord } from "@moldau/client";
import { schemaHeaderName } from "@moldau/schema-codecs";
import type { GraphView } from "@moldau/sql";
import type { ScratchStore } from "@moldau/state-store";
import type { SharedView } from "./shared-view";
import type { TopicFeed } from "./topic-feed";
import type { Cut, StagedRecord, ViewOutput } from "./view-output";

/** These headers describe one record, or its writer. */
const OWN_HEADERS = new Set(["__writer", "__view", schemaHeaderName(true), schemaHeaderName(false)]);
/** The number of published rows that are checked for deletion before the caller can pause. */
const SWEPT_IN_STEP = 512;

export interface MemberInputs {
  readonly feeds: readonly TopicFeed[];
  /** The shared views that this view reads. */
  readonly upstream: readonly ViewOutput[];
}

export class Member {
  /** A member is "computed" once its first result has been produced, and "published" once that has been committed. */
  phase: "new" | "computed" | "published" = "new";
  /** The headers of the view's latest input record, which carry a trace to its results. */
  headers: readonly Header[] = [];

  constructor(
    readonly view: SharedView,
    readonly computed: GraphView,
    readonly output: ViewOutput,
    readonly inputs: MemberInputs,
  ) {
    for (const { count } of inputs.feeds) view.processed += count;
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

  /** The newest cut that all inputs of the view have reached. */
  reachedCut(current: Cut): Cut | undefined {
    const { feeds, upstream } = this.inputs;
    const candidates = upstream.length > 0 ? [upstream[0]!.latestCut] : [current, ...feeds.map(({ target }) => target)];
    const isReached = (cut: Cut | undefined): cut is Cut =>
      cut !== undefined &&
      cut.number >= (this.output.cut?.number ?? 0) &&
      upstream.every(({ latestCut }) => latestCut === cut) &&
      feeds.every((feed) => feed.isAt(cut, this.phase === "new"));
    return candidates.filter(isReached).sort((a, b) => b.number - a.number)[0];
  }

  /** The view's position in each source topic. For an upstream view, it includes the transaction marker after the last record. */
  positions(): Map<string, number> {
    const { feeds, upstream } = this.inputs;
    return new Map([
      ...feeds.map(({ topic, position }) => [topic, position] as const),
      ...upstream.map(({ topic, end }) => [topic, end && end + 1] as const),
    ]);
  }

  /**
   * The records that turn the published rows into the current result. Its first result has all rows, so the published keys that it
   * lacks are deleted. `scratch` provides the space for the keys. @throws the error that has stopped the view
   */
  *differences(nowMs: number, scratch: () => ScratchStore): Iterable<readonly StagedRecord[]> {
    const { output, inputs } = this;
    const { rows } = output;
    const { keys, values } = output.current!.codec;
    const timestampMs = Math.max(0, ...[...inputs.feeds, ...inputs.upstream].map((each) => each.timestampMs)) || nowMs;
    output.timestampMs = timestampMs;
    let unmatchedPublished = this.phase === "new" ? rows.count : 0;
    const resultKeys = unmatchedPublished > 0 ? scratch() : undefined;
    for (const feed of inputs.feeds) feed.isUsed = true;
    try {
      for (const changes of this.computed.commit(nowMs)) {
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
      if (resultKeys && unmatchedPublished > 0) yield* this.deletions(resultKeys, timestampMs);
      if (this.phase === "new") this.phase = "computed";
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
