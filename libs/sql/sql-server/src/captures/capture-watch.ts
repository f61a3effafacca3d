// Finds out whether the topic of each captured table still follows its database, and has all its rows, so that queries can warn
// if not. A capture is a managed connector that regularly writes commit marks, which list its topics. A topic without a mark is
// written by an ordinary connector. For such a topic, a periodic check looks for a failed connector, and for records that
// retention has deleted.
import { readCleanupPolicy, shellWord, timerMs } from "@moldau/base";
import { MARK_INTERVAL_MS } from "@moldau/extensions";
import type { Source } from "@moldau/sql";
import type { CommandStore } from "../commands/command-store";
import type { NodeSettings } from "../options";
import { describeExisting } from "../persistent/start-offsets";
import type { CommitMarks } from "./commit-marks";

/** A capture that has written no mark for this long counts as failed or stopped. */
export const SILENCE_MS_MAX = 6 * MARK_INTERVAL_MS;
const CHECK_MS = 10_000;

const capturedTopicsOf = (sources: Iterable<Source>) => [
  ...new Set([...sources].flatMap(({ changeFormat, topic }) => (changeFormat?.name === "DEBEZIUM" ? topic : []))),
];

export class CaptureWatch {
  /** The topics outside a capture from which retention has deleted records, each with its connector if that is known. */
  private readonly shortened = new Map<string, string | undefined>();
  /** The connectors, as of the last check at which a topic was outside a capture. */
  private connectors: readonly { name: string; writes: readonly string[]; hasFailed: boolean }[] = [];
  private readonly timer = setInterval(() => this.startCheck(), timerMs(CHECK_MS)).unref();
  private checking: Promise<void> | undefined;

  constructor(
    readonly marks: CommitMarks,
    private readonly store: Pick<CommandStore, "admin" | "state">,
    private readonly log: NodeSettings["log"],
  ) {
    this.startCheck();
  }

  /** Why the topic no longer follows its table, as a sentence that begins in lower case. */
  problemOf(topic: string): string | undefined {
    const mark = this.marks.markOf(topic);
    if (mark === undefined) return this.problemOfUnmarked(topic);
    if (mark.ageMs > SILENCE_MS_MAX)
      return `the capture ${mark.capture} has failed or stopped. To see why, run: moldau capture show ${shellWord(mark.capture)}`;
    return mark.stale && `the capture ${mark.capture} is bringing ${topic} up to date. ${mark.stale.cause}`;
  }

  /** Whether the capture is reading or repairing the table, so that its topic has only a part of the rows. */
  isRepairing(topic: string): boolean {
    return this.marks.markOf(topic)?.stale !== undefined;
  }

  /**
   * Why a query that reads only these sources has other rows of inheriting tables or of partitions than in the database, as
   * sentences that begin in lower case.
   */
  omissionOf(sources: readonly Pick<Source, "topic" | "isOnly" | "hasOnly">[]): string | undefined {
    const partitioned = sources.find(({ topic, hasOnly }) => hasOnly && this.marks.markOf(topic)?.isPartitioned);
    if (partitioned)
      return `the table of ${partitioned.topic} is partitioned, so it has no rows with FROM ONLY in the database. Remove ONLY to read its partitions.`;
    for (const { topic } of sources.filter(({ isOnly }) => !isOnly)) {
      const unread =
        this.marks.markOf(topic)?.heirs?.filter((heir) => sources.every((each) => each.topic !== heir)) ?? [];
      if (unread.length > 0)
        return `${unread.join(", ")} INHERITS the table of ${topic}, which has only its own rows here. Add the inheriting tables with UNION ALL, or write FROM ONLY.`;
    }
    return undefined;
  }

  /** Whether a capture no longer has the topic's table, and no other connector writes the topic. */
  isAbandoned(topic: string): boolean {
    const isOfCapture = this.marks.captureWithPrefixOf(topic) !== undefined;
    return isOfCapture && !this.marks.markOf(topic) && this.otherWritersOf(topic).length === 0;
  }

  private otherWritersOf(topic: string) {
    const capture = this.marks.captureWithPrefixOf(topic);
    return this.connectors.filter(({ name, writes }) => name !== capture && writes.includes(topic));
  }

  private problemOfUnmarked(topic: string): string | undefined {
    const capture = this.marks.captureWithPrefixOf(topic);
    const writers = this.otherWritersOf(topic);
    if (capture !== undefined && writers.length === 0)
      return `the capture ${capture} no longer writes ${topic}. Its table was renamed, dropped or left out, or has lost its key. To see the tables, run: moldau capture show ${shellWord(capture)}`;
    const failed = writers.find(({ hasFailed }) => hasFailed)?.name;
    return (
      failed &&
      `the connector ${failed}, which writes ${topic}, has failed. To see why, run: moldau connect show ${shellWord(failed)}`
    );
  }

  /** Why a reader that starts at the beginning of the topic may lack rows, as a sentence that begins in lower case. */
  shortageOf(topic: string): string | undefined {
    if (!this.shortened.has(topic) || this.marks.markOf(topic)) return undefined;
    const command = `moldau capture adopt ${shellWord(this.shortened.get(topic) ?? "CONNECTOR")}`;
    return `retention has deleted records of ${topic}, so rows may be missing. To restore and keep them, run: ${command}`;
  }

  /** Checks the captured tables among these sources now. Resolves with the topics from which retention has deleted records. */
  async findShortened(sources: Iterable<Source>): Promise<string[]> {
    const { admin } = this.store;
    const topics = capturedTopicsOf(sources);
    await this.marks.search(topics, { again: true });
    const unmarked = await describeExisting(
      admin,
      topics.filter((topic) => !this.marks.markOf(topic)),
    );
    const partitions = unmarked.flatMap(({ topic, partitions: length }) =>
      Array.from({ length }, (_, partition) => ({ topic, partition })),
    );
    const starts = partitions.length === 0 ? undefined : await admin.listOffsets(partitions, "earliest");
    const moved = new Set(
      partitions.flatMap(({ topic, partition }) => (starts!.get(`${topic}-${partition}`)! > 0 ? topic : [])),
    );
    const policies = await admin.topicConfigValues([...moved], "cleanup.policy");
    const shortened = [...moved].filter((topic) => !readCleanupPolicy(policies.get(topic)).onlyCompacts);
    const { workloads = [] } = (shortened.length > 0 ? await admin.describeWorkloads() : undefined) ?? {};
    for (const topic of topics) this.shortened.delete(topic);
    for (const topic of shortened)
      this.shortened.set(
        topic,
        workloads.find(({ kind, outputs }) => kind === "connector" && outputs.includes(topic))?.name,
      );
    return shortened;
  }

  close(): Promise<void> {
    clearInterval(this.timer);
    return this.marks.close();
  }

  startCheck(): void {
    this.checking ??= this.check()
      .catch(({ message }: Error) => this.log("debug", `cannot check the captured tables, and will retry: ${message}`))
      .finally(() => (this.checking = undefined));
  }

  private async check(): Promise<void> {
    const sources = [...this.store.state.catalog.sources.values()];
    await this.findShortened(sources);
    if (capturedTopicsOf(sources).every((topic) => this.marks.markOf(topic))) return;
    const { stages = [], findings = [] } = (await this.store.admin.describePipeline({ stages: true })) ?? {};
    // A stage's state is also `failed` during an incident, which concerns only the topics that it names.
    const failed = new Set(
      findings.flatMap(({ id, check, subject }) => (id === "workload-failed" && check === "connectors" ? subject : [])),
    );
    this.connectors = stages
      .filter(({ kind }) => kind === "connector")
      .map(({ name, writes }) => ({ name, writes, hasFailed: failed.has(name) }));
  }
}
