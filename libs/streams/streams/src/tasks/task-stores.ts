// The local stores of one task, and their restoration. They stay open when the task changes between active and standby.
import { createHash } from "node:crypto";
import type { IncomingRecord } from "@moldau/client";
import type { ChangelogOffsets, TaskState } from "@moldau/state-store";
import type { ByteStore, StorePlan } from "@moldau/topology";
import { asError } from "../errors";
import type { LogRange } from "../reading/offset-lookup";
import type { Cursor } from "../reading/shared-reader";
import { whyStale } from "./start-offsets";
import type { TaskContext } from "./task-context";

export interface Changelog {
  readonly store: StorePlan;
  readonly topic: string;
  readonly partition: number;
}

/** In a store's offsets, this partition holds a hash of the changelog's topic id, so that both are written atomically. */
const TOPIC_ID = -1;
const RESTORED_BYTES_PER_COMMIT = 1024 * 1024;

export function offsetSumOf(offsets: ChangelogOffsets): number {
  let sum = 0;
  for (const partitions of offsets.values()) {
    for (const [partition, offset] of partitions) if (partition !== TOPIC_ID) sum += offset;
  }
  return sum;
}

export class TaskStores {
  private state: TaskState | undefined;
  private opening: Promise<void> | undefined;
  private pending = new Map<string, Map<number, number>>();
  private followers: Follower[] = [];

  constructor(
    readonly taskId: string,
    readonly plans: readonly StorePlan[],
    readonly changelogs: readonly Changelog[],
    private readonly context: TaskContext,
  ) {}

  get uncommittedBytes(): number {
    return this.state?.uncommittedBytes ?? 0;
  }

  /** The offsets between the followers and the ends of the changelogs. */
  get lag(): number {
    return this.followers.reduce((sum, { end, position }) => sum + Math.max(0, end - position), 0);
  }

  store(name: string): ByteStore {
    return this.state!.store(name);
  }

  async open(): Promise<void> {
    if (this.plans.length === 0) return;
    await (this.opening ??= this.context.directory!.openTask(this.taskId, this.plans).then((state) => {
      this.state = state;
      if (state.discarded === undefined) return;
      this.context.warn(
        "STATE_REBUILT",
        `The state of task ${this.taskId} is restored from the start: ${state.discarded}`,
      );
    }));
  }

  lookUpRanges(): Promise<LogRange[]> {
    return Promise.all(this.changelogs.map((changelog) => this.context.offsets.range(changelog)));
  }

  /** Starts to apply the changelogs, from the local offsets on. */
  follow(ranges: readonly LogRange[], onError: (error: Error) => void): void {
    this.changelogs.forEach((changelog, i) => this.discardIfStale(changelog, ranges[i]!));
    this.followers = this.changelogs.map((changelog, i) => {
      const { store, topic, partition } = changelog;
      const { start, end } = ranges[i]!;
      const local = this.state!.offsets().get(store.name)?.get(partition);
      if (local === undefined && start > 0 && store.changelog?.configs["cleanup.policy"] === "compact") {
        const message = `The changelog ${topic}-${partition} starts at offset ${start}, so store ${store.name} may lack earlier keys.`;
        this.context.warn("STATE_LOST", message);
      }
      this.setOffset(store.name, TOPIC_ID, this.topicHash(topic));
      this.setOffset(store.name, partition, local ?? start);
      return new Follower(changelog, local ?? start, end, this, onError);
    });
    for (const follower of this.followers) this.context.changelogs.add(follower);
  }

  /** Whether the followers have reached the ends that `follow` was given. */
  get hasCaughtUp(): boolean {
    return this.followers.every(({ position, target }) => position >= target);
  }

  unfollow(): void {
    for (const follower of this.followers.splice(0)) this.context.changelogs.remove(follower);
  }

  restore({ store, partition }: Changelog, records: readonly IncomingRecord[], position: number): void {
    if (records.length > 0) store.restore(this.store(store.name), records);
    this.context.counters.restored += records.length;
    this.setOffset(store.name, partition, position);
    if (this.uncommittedBytes >= RESTORED_BYTES_PER_COMMIT) this.commit();
  }

  /** The offset that the next commit records. */
  setOffset(store: string, partition: number, offset: number): void {
    const partitions = this.pending.get(store);
    if (partitions === undefined) this.pending.set(store, new Map([[partition, offset]]));
    else partitions.set(partition, offset);
  }

  commit(): void {
    this.state?.commit(this.pending);
    if (this.pending.size > 0) this.pending = new Map();
  }

  rollback(): void {
    this.state?.rollback();
    this.pending = new Map();
  }

  /** `open` may follow. */
  async close(): Promise<void> {
    await this.opening?.catch(() => undefined);
    const { state } = this;
    this.state = undefined;
    this.opening = undefined;
    await state?.close();
  }

  private discardIfStale({ store, topic, partition }: Changelog, range: LogRange): void {
    const offsets = this.state!.offsets().get(store.name);
    const offset = offsets?.get(partition);
    if (offset === undefined) return;
    const why = whyStale({ offset, isSameTopic: offsets!.get(TOPIC_ID) === this.topicHash(topic) }, range);
    if (why === undefined) return;
    this.context.warn(
      "STATE_REBUILT",
      `Store ${store.name} is restored from the start, because ${topic}-${partition} ${why}.`,
    );
    this.state!.clear(store.name);
  }

  private topicHash(topic: string): number {
    return createHash("sha256").update(this.context.topics.get(topic)!.topicId).digest().readUIntBE(0, 6);
  }
}

class Follower implements Cursor {
  readonly topic: string;
  readonly partition: number;
  end: number;
  private hasFailed = false;

  constructor(
    private readonly changelog: Changelog,
    public position: number,
    readonly target: number,
    private readonly stores: TaskStores,
    readonly fail: (error: Error) => void,
  ) {
    this.topic = changelog.topic;
    this.partition = changelog.partition;
    this.end = target;
  }

  demand(): "more" | "none" {
    return this.hasFailed ? "none" : "more";
  }

  receive(records: readonly IncomingRecord[], position: number, endOffset: number): void {
    this.end = Math.max(this.end, endOffset);
    if (position === this.position) return;
    try {
      this.stores.restore(this.changelog, records, position);
      this.position = position;
    } catch (error) {
      this.hasFailed = true;
      this.fail(asError(error));
    }
  }
}
