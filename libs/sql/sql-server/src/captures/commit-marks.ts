// Reads the commit marks of captures. A mark is a record in a capture's commits topic. It has the end offsets of the capture's
// topics after a database commit, and names the stale topics, which the capture is still bringing up to date.
import { hasCode, KafkaError } from "@moldau/base";
import { type Admin, createPartitionReaders, type PartitionReader, type PartitionReaders } from "@moldau/client";
import { type CommitMark, commitsTopicsFor, parseCommitMark } from "@moldau/extensions";
import { Condition } from "@moldau/services-kit";
import type { NodeSettings } from "../options";
import { describeExisting } from "../persistent/start-offsets";

/** What the latest mark of a capture says about one topic. */
export interface TopicMark {
  readonly capture: string;
  readonly ends: readonly number[];
  readonly ageMs: number;
  /** The topics of the tables that inherit from this one. */
  readonly heirs: readonly string[] | undefined;
  readonly isPartitioned: boolean;
  readonly stale: { readonly cause: string; readonly forMs: number } | undefined;
}

interface Followed {
  readonly reader: PartitionReader;
  mark?: CommitMark;
  /** When the latest mark was read, by this server's clock. For a mark that precedes `firstEnd`, it is the record's timestamp. */
  markedMs: number;
  /** The end of the commits topic when this server began to read it. */
  readonly firstEnd: number;
  staleSinceMs: ReadonlyMap<string, number>;
}

/** Transaction markers and aborted marks can follow the last mark. */
const TAIL_OFFSETS = 64;
const FIRST_READ_MS_MAX = 10_000;
const FETCH_WAIT_MS = 500;

export class CommitMarks {
  /** Notified after each read. */
  readonly changed = new Condition();
  /** The number of marks that were read. */
  count = 0;
  private readonly followed = new Map<string, Followed>();
  private readonly searched = new Set<string>();
  private readonly forbidden = new Set<string>();
  private readers: PartitionReaders | undefined;
  private lastSearch: Promise<unknown> = Promise.resolve();
  private isClosed = false;

  constructor(
    private readonly admin: () => Admin,
    private readonly settings: Pick<NodeSettings, "client" | "log">,
  ) {}

  /** Undefined if no capture is known to own the topic. */
  markOf(topic: string): TopicMark | undefined {
    for (const { mark, markedMs, staleSinceMs } of this.followed.values()) {
      if (!mark || !Object.hasOwn(mark.offsets, topic)) continue;
      const [nowMs, sinceMs] = [Date.now(), staleSinceMs.get(topic)];
      const stale = sinceMs === undefined ? undefined : { cause: mark.stale[topic]!, forMs: nowMs - sinceMs };
      return {
        capture: mark.capture,
        ends: mark.offsets[topic]!,
        ageMs: nowMs - markedMs,
        heirs: mark.heirs?.[topic],
        isPartitioned: mark.partitioned?.includes(topic) ?? false,
        stale,
      };
    }
    return undefined;
  }

  /** The capture that names its topics like this one, with a schema and a table after its prefix. */
  captureWithPrefixOf(topic: string): string | undefined {
    return commitsTopicsFor(topic)
      .slice(-2)
      .map((name) => this.followed.get(name)?.mark?.capture)
      .find((capture) => capture !== undefined);
  }

  /** Resolves when the captures of these topics are known. With `again`, it also looks for those that were created since. */
  async search(topics: readonly string[], { again = false } = {}): Promise<void> {
    const unknown = () => topics.filter((topic) => !this.searched.has(topic) || (again && !this.markOf(topic)));
    if (unknown().length === 0) return;
    const search = this.lastSearch.then(async () => {
      const sought = unknown();
      await Promise.all([...new Set(sought.flatMap(commitsTopicsFor))].map((name) => this.follow(name)));
      for (const topic of sought) this.searched.add(topic);
    });
    this.lastSearch = search.catch(() => undefined);
    await search;
  }

  /** Pauses fetching, so that a later fetch returns several. */
  setPaused(isPaused: boolean): void {
    for (const { reader } of this.followed.values()) reader.isPaused = isPaused;
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await this.readers?.close();
  }

  private async follow(topic: string): Promise<void> {
    if (this.followed.has(topic)) return;
    const admin = this.admin();
    const [found] = await describeExisting(admin, [topic]).catch((error: unknown) => this.onForbidden(topic, error));
    if (found === undefined) return;
    const at = { topic, partition: 0 };
    const offsetOf = async (end: "earliest" | "latest") =>
      (await admin.listOffsets([at], end, { isolation: "read_committed" })).get(`${topic}-0`)!;
    const [start, firstEnd] = await Promise.all([offsetOf("earliest"), offsetOf("latest")]);
    if (this.isClosed) return;
    const options = { isolation: "read_committed", isInspection: true, maxWaitMs: FETCH_WAIT_MS } as const;
    this.readers ??= createPartitionReaders({ ...this.settings.client, ...options, onReadable: () => this.read() });
    const reader = this.readers.open({
      ...at,
      offset: Math.max(start, firstEnd - TAIL_OFFSETS),
      topicId: found.topicId,
    });
    this.followed.set(topic, { reader, firstEnd, markedMs: 0, staleSinceMs: new Map() });
    await this.changed.until(() => !this.followed.has(topic) || reader.position >= firstEnd, FIRST_READ_MS_MAX);
  }

  private read(): void {
    for (const [topic, followed] of this.followed) {
      try {
        for (let records; (records = followed.reader.read(TAIL_OFFSETS)).length > 0;) {
          const { value, offset, timestampMs } = records.at(-1)!;
          const mark = value && parseCommitMark(Buffer.from(value).toString());
          if (mark) this.accept(followed, mark, offset < followed.firstEnd ? timestampMs : Date.now());
        }
      } catch (error) {
        // The topic was deleted or replaced. The next cut looks for it again.
        followed.reader.close();
        this.followed.delete(topic);
        if (hasCode(error, KafkaError.TOPIC_AUTHORIZATION_FAILED)) this.onForbidden(topic, error);
        else this.searched.clear();
      }
    }
    this.changed.notify();
  }

  private accept(followed: Followed, mark: CommitMark, markedMs: number): void {
    const staleSinceMs = new Map(
      Object.keys(mark.stale).map((topic) => [topic, followed.staleSinceMs.get(topic) ?? Date.now()]),
    );
    Object.assign(followed, { mark, markedMs, staleSinceMs });
    this.count++;
  }

  private onForbidden(topic: string, error: unknown): never[] {
    if (!hasCode(error, KafkaError.TOPIC_AUTHORIZATION_FAILED)) throw error;
    if (!this.forbidden.has(topic))
      this.settings.log(
        "warn",
        `if a capture writes ${topic}, views need the Read permission on it to follow its commits`,
      );
    this.forbidden.add(topic);
    return [];
  }
}
