// A capture is a source connector that keeps one compacted topic equal to each table of a database. This is the worker's part
// of its task: it creates the topics, notices when one has lost records, and writes the commit marks.
//
// A commit mark is a record in the capture's marks topic. It lists the end offsets of all table topics after one commit of the
// database (a cut), and the tables that are stale, which means that their topics do not match them. A review checks the topics
// and their settings, at an interval and when the tables change. It reports a table as suspect if its topic may be incomplete,
// and the connector then compares and repairs it.
import { isDeepStrictEqual } from "node:util";
import { timerMs } from "@moldau/base";
import type { CapturedTables, Position, SourceConnector, SourceState, TableReader, TableTopics } from "@moldau/connect";
import type { CommitMark } from "@moldau/extensions";
import { messageOf, unlessForbidden } from "../connector/failures";
import type { Task } from "../connector/task";
import { type Range, rangesOf } from "../connector/topics";
import type { Commits } from "../source/commits";
import { openQuietly } from "../verify/compare-in-task";
import { createMarksTopic, lastMark, marksTopicOf, prepareTopics } from "./capture-topics";
import { warnOfFixedSettings, warnOfMissingMarks } from "./capture-topics";
import { CommitCuts } from "./commit-cuts";
import { MarkWriter } from "./mark-writer";
import { findDifference } from "./topic-difference";

interface Options {
  readonly commits: Commits;
  readonly state: SourceState;
  /** Returns the task's last stored source offset. */
  stored(this: void): Position | undefined;
}

/**
 * The key in the source's state that holds each table's origin: the cluster id, the topic id and the topic's first offsets. If
 * one of them changes, records may be missing.
 */
const ORIGINS = "topic-origins";
const REVIEW_MS = 15_000;

export class CaptureTask implements TableTopics {
  readonly cuts = new CommitCuts();
  private tables: CapturedTables | undefined;
  private marks: MarkWriter | undefined;
  /** The topic of each table at the last review, as the connector names it. */
  private reviewed: ReadonlyMap<string, string> | undefined;
  /** The topic of each table after the transforms. */
  private topics: ReadonlyMap<string, string> = new Map();
  private reviewDueMs = 0;
  private registering: Promise<unknown> = Promise.resolve();
  private readonly isFirstStart: boolean;

  constructor(
    private readonly task: Task<SourceConnector>,
    private readonly options: Options,
  ) {
    this.isFirstStart = options.stored() === undefined;
    task.onBadRecord = ({ record, message }) => this.noteBadRow(record?.topic, message);
  }

  /** Until the first review of the topics, a table may seem to be in sync although it is not. */
  get isStarting(): boolean {
    return this.reviewed === undefined;
  }

  watch(tables: CapturedTables): void {
    this.tables = tables;
  }

  compare(name: string, known: Parameters<TableTopics["compare"]>[1]): ReturnType<TableTopics["compare"]> {
    const { commits, stored } = this.options;
    return findDifference(this.task.connector, { ...known, name, stored, flush: () => commits.flush() });
  }

  /**
   * Reports a bad row to the table that the topic belongs to, and returns false unless exactly one table matches. The topic
   * may be the name before or after the transforms.
   */
  private noteBadRow(topic: string | undefined, message: string): boolean {
    const tablesIn = (topics: Iterable<[string, string]>) => [...topics].filter(([, each]) => each === topic);
    const tables = new Map([...tablesIn(this.tables?.topics() ?? []), ...tablesIn(this.topics)]);
    if (tables.size === 1) this.tables!.noteBadRow([...tables.keys()][0]!, message);
    return tables.size === 1;
  }

  /** Call it before each batch, and await the promise if there is one. */
  beforeBatch(): Promise<void> | undefined {
    const wanted = this.tables!.topics();
    const isKnown = wanted === this.reviewed || isDeepStrictEqual(wanted, this.reviewed);
    if (!isKnown || performance.now() >= this.reviewDueMs) return this.review(wanted);
    this.reviewed = wanted;
    return undefined;
  }

  /** Call it when the last record of a commit has been passed to the writer. */
  atCommit(): void {
    const stale = this.tables!.stale();
    if (stale) this.cuts.cut(stale);
    this.onAcknowledged();
  }

  onAcknowledged(): void {
    if (!this.task.connector.scope.isExactlyOnce) this.onCommitted();
  }

  onCommitted(): void {
    if (this.marks) this.marks.publish();
    else if (!this.isStarting) this.cuts.advance();
  }

  /**
   * Prepares the topics of the tables in `wanted`, and reports each table whose topic is new to the capture or has another
   * origin.
   */
  private async review(wanted: ReadonlyMap<string, string>): Promise<void> {
    const { connector } = this.task;
    const { state } = this.options;
    const isStart = this.isStarting;
    const topics = new Map(
      [...wanted].map(([name, topic]) => [name, connector.transform({ topic, value: null })!.topic]),
    );
    const storedOrigins = new Map(JSON.parse(state.get(ORIGINS) ?? "[]") as [string, string][]);
    const names = [...new Set(topics.values())];
    const hasMarks = await createMarksTopic(connector);
    if (hasMarks) connector.scope.usesTopic(marksTopicOf(connector));
    else if (isStart) warnOfMissingMarks(connector);
    const adopted = new Set([...topics].flatMap(([name, topic]) => (storedOrigins.has(name) ? [] : topic)));
    const unalterable = await prepareTopics(connector, { topics: names, adopted });
    for (const topic of unalterable) if (isStart || adopted.has(topic)) warnOfFixedSettings(connector, topic);
    const marked = isStart && hasMarks ? await unlessForbidden(lastMark(connector)) : undefined;
    const described = await this.describe(names);

    const origins = new Map<string, string>();
    const unregistered: string[] = [];
    for (const [name, topic] of topics) {
      const { origin, ranges } = described.get(topic)!;
      const isEmpty = ranges.every(({ end }) => end === 0);
      if (storedOrigins.has(name)) {
        const mayHaveLostRecords = storedOrigins.get(name) !== origin || endsBefore(ranges, marked);
        if (mayHaveLostRecords) this.tables!.suspect(name, `The topic ${topic} may have lost records`);
      } else if (isEmpty && isStart && this.isFirstStart) unregistered.push(name);
      else this.tables!.suspect(name, `${name} has not been compared with the topic ${topic} yet`);
      if (storedOrigins.get(name) !== origin || !this.cuts.ends.has(topic))
        this.cuts.ends.set(
          topic,
          ranges.map(({ end }) => end),
        );
      origins.set(name, origin);
    }
    state.set(ORIGINS, JSON.stringify([...origins]));
    this.reviewed = wanted;
    this.topics = topics;
    this.reviewDueMs = performance.now() + timerMs(REVIEW_MS);
    // Registrations run one after another, so that only one database connection is open for them.
    if (unregistered.length > 0)
      this.registering = this.registering.then(() => this.registerSchemas(unregistered)).catch(() => undefined);
    if (!hasMarks) return;
    this.marks ??= new MarkWriter(this.task, this.cuts, {
      stale: () => this.tables!.stale(),
      heirs: () => this.tables!.heirs?.() ?? new Map(),
      partitioned: () => this.tables!.partitioned?.() ?? [],
      topics: () => this.topics,
    });
  }

  private async describe(names: readonly string[]): Promise<Map<string, { origin: string; ranges: Range[] }>> {
    const { admin } = this.task.connector;
    const { clusterId } = await admin.describeCluster();
    const descriptions = names.length > 0 ? await admin.describeTopics(names) : [];
    const partitions = descriptions.flatMap(({ name, partitions }) =>
      partitions.map(({ partition }) => ({ topic: name, partition })),
    );
    const all = (await rangesOf(admin, partitions, "read_uncommitted")).sort((a, b) => a.partition - b.partition);
    return new Map(
      descriptions.map(({ name, topicId }) => {
        const ranges = all.filter(({ topic }) => topic === name);
        return [name, { ranges, origin: [clusterId, topicId, ...ranges.map(({ start }) => start)].join() }];
      }),
    );
  }

  /**
   * Registers the schemas of the tables whose topics are empty. A table without rows has no event, from which SQL could
   * learn its columns.
   */
  private async registerSchemas(names: readonly string[]): Promise<void> {
    const { connector } = this.task;
    if (!connector.codec.steps.value.config?.["auto.register.schemas"]) return;
    let reader: TableReader | undefined;
    for (const name of names) {
      const isUsed = this.cuts.ends.get(this.topics.get(name) ?? "")?.some((end) => end > 0);
      if (isUsed || connector.scope.isStopping) continue;
      try {
        if (!reader?.sibling) await reader?.close();
        const { example } = await (reader?.sibling?.(name) ??
          openQuietly(connector, name).then((own) => (reader = own)));
        await connector.codec.serialize(connector.transform(example!)!);
      } catch (error) {
        connector.scope.log.debug(`${name} has no schema yet. ${messageOf(error)}`);
        await reader?.close();
        reader = undefined;
      }
    }
    await reader?.close();
  }
}

function endsBefore(ranges: readonly Range[], mark: CommitMark | undefined): boolean {
  return ranges.some(({ topic, partition, end }) => end < (mark?.offsets[topic]?.[partition] ?? 0));
}
