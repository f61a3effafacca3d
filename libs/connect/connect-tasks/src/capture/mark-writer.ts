// Writes the commit marks of a capture (a source connector with one topic for each table). A mark is a record with the end
// offsets of those topics after a commit of the database, so that readers can see a consistent state of all tables. It also
// lists the stale tables, whose topics do not match them. `cuts` tracks the end offsets.
//
// Only one mark is in flight at a time, and the next one describes the latest commit, so commits in between get no mark.
import { hasCode, KafkaError, timerMs } from "@moldau/base";
import { createProducer } from "@moldau/client";
import type { CapturedTables } from "@moldau/connect";
import { type CommitMark, MARK_INTERVAL_MS } from "@moldau/extensions";
import type { Task } from "../connector/task";
import { marksTopicOf, warnOfMissingMarks } from "./capture-topics";
import type { CommitCuts, Stale } from "./commit-cuts";

const PAUSE_MS = 20;
const STARTING = "The capture has started, and has not yet reached a commit at which its topics are complete.";

export class MarkWriter {
  private readonly producer;
  /** The stale tables as of the commit in `cuts.ends`. It is undefined before the first such commit. */
  private stale: Stale | undefined;
  private latestText = "";
  private unsentText: string | undefined;
  private isSending = false;

  constructor(
    private readonly task: Task,
    private readonly cuts: CommitCuts,
    private readonly tables: Pick<CapturedTables, "stale" | "heirs" | "partitioned" | "topics">,
  ) {
    const { scope, clients } = task.connector;
    this.producer = scope.own(createProducer({ ...clients.producer, lingerMs: 0, onEvent: task.onClientEvent }));
    const timer = setInterval(() => this.repeat(), timerMs(MARK_INTERVAL_MS / 2));
    scope.own({ close: () => clearInterval(timer) });
  }

  /** Call it when records have become readable. */
  publish(): void {
    const stale = this.cuts.advance();
    if (stale === undefined) return;
    this.stale = stale;
    const text = this.textOf(stale);
    if (text !== this.latestText) this.send(text);
  }

  /** Tells the readers that the capture runs, and which tables have become stale since the last commit. */
  private repeat(): void {
    const { scope } = this.task.connector;
    if (scope.isPaused || scope.isStopping) return;
    const { stale, tables } = this;
    const starting = () => new Map([...tables.topics().keys()].map((name) => [name, STARTING]));
    this.send(this.textOf(stale ? new Map([...stale, ...(tables.stale() ?? [])]) : starting()));
  }

  private textOf(stale: Stale): string {
    const topics = this.tables.topics();
    const heirs = [...(this.tables.heirs?.() ?? [])].flatMap(([name, tables]) =>
      topics.has(name) ? [[topics.get(name)!, tables.map((table) => topics.get(table) ?? table)] as const] : [],
    );
    const partitioned = (this.tables.partitioned?.() ?? []).flatMap((name) => topics.get(name) ?? []);
    const mark: CommitMark = {
      capture: this.task.connector.name,
      offsets: Object.fromEntries(
        [...topics.values()].map((topic) => [topic, Array.from(this.cuts.ends.get(topic) ?? [], (end = 0) => end)]),
      ),
      stale: Object.fromEntries(
        [...stale].flatMap(([name, cause]) => (topics.has(name) ? [[topics.get(name)!, cause]] : [])),
      ),
      heirs: heirs.length > 0 ? Object.fromEntries(heirs) : undefined,
      partitioned: partitioned.length > 0 ? partitioned : undefined,
    };
    return JSON.stringify(mark);
  }

  private send(text: string): void {
    this.unsentText = this.latestText = text;
    if (!this.isSending) this.sendAll().catch((error: unknown) => this.task.connector.scope.fail(error));
  }

  private async sendAll(): Promise<void> {
    const { connector } = this.task;
    this.isSending = true;
    while (this.unsentText !== undefined && !connector.scope.isStopping) {
      const value = this.unsentText;
      this.unsentText = undefined;
      try {
        await this.producer.sendAll([{ topic: marksTopicOf(connector), key: "commit", value }]);
      } catch (error) {
        // The producer can have other credentials than the client that has created the topic. `isSending` stays set, which ends the marks.
        if (hasCode(error, KafkaError.TOPIC_AUTHORIZATION_FAILED)) return warnOfMissingMarks(connector);
        throw error;
      }
      await connector.scope.sleep(PAUSE_MS);
    }
    this.isSending = false;
  }
}
