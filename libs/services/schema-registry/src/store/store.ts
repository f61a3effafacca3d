import { timerMs } from "@moldau/base";
import { type Admin, createAdmin } from "@moldau/client";
import {
  changeOf,
  Code,
  type Decision,
  noteRecord,
  RegisteredKeys,
  RegisteredSchemas,
  RegistryError,
  schemaRecord,
  type TopicRecord,
} from "@moldau/schemas";
import type { NodeSettings } from "../options";
import { CompactedTopic } from "./compacted-topic";
import { Condition } from "./condition";
import { Leadership } from "./leadership";

/** Nothing was written: the request belongs to another node. */
export class NotLeader extends Error {}

export type TopicKind = "schemas" | "keys";
/** Writes a decision's records, and resolves with its answer when the state has them. */
export type Commit = <Answer>(decision: Decision<Answer>) => Promise<Answer>;

/** How long a read waits for the cluster before it is answered with what is known. */
const FRESH_MS = 2_000;
const WAITING_CHANGES_MAX = 10_000;

/** A node's copy of the schemas and keys, and the only way to change them. */
export class Store {
  readonly schemas: RegisteredSchemas;
  readonly keys = new RegisteredKeys();
  /** Rejects when the node cannot go on. */
  readonly failed: Promise<never>;
  /** From the end of the first reading on. */
  leadership!: Leadership;
  readonly admin: Admin;
  private fail!: (error: unknown) => void;
  private readonly topics = new Map<TopicKind, Promise<CompactedTopic>>();
  /** The term in which this node, as the leader, knew all of a topic. */
  private readonly completeIn = new Map<TopicKind, number>();
  private readonly applied = { schemas: 0, keys: 0 };
  /** Versions that a former leader overwrote too late, by the key of its record. */
  private readonly repairs = new Map<string, { subject: string; version: number }>();
  private readonly refreshed = new Condition();
  private isCutOff = false;
  private isLoaded = false;
  private lastChange: Promise<unknown> = Promise.resolve();
  private waitingChanges = 0;

  private constructor(readonly settings: NodeSettings) {
    this.schemas = new RegisteredSchemas(settings.defaults);
    this.admin = createAdmin(settings.client);
    this.failed = new Promise((_, reject) => (this.fail = reject));
    this.failed.catch(() => undefined);
  }

  /** Resolves when all schemas are read. The election continues in the background: only changes need it. */
  static async open(settings: NodeSettings): Promise<Store> {
    const store = new Store(settings);
    await store.topic("schemas").catch(async (error: unknown) => {
      await store.admin.close();
      throw error;
    });
    store.leadership = new Leadership(settings, {
      onElected: () => store.tidy(),
      onRevoked: async () => void (await store.lastChange),
    });
    store.leadership.ended.catch(store.fail);
    store.isLoaded = true;
    return store;
  }

  /** Resolves when the state has all changes that any node has acknowledged, or when the cluster does not answer. */
  async refresh(kind: TopicKind = "schemas"): Promise<void> {
    if (this.isComplete(kind)) return;
    const topic = await this.topic(kind);
    if (this.isCutOff) return;
    let isDone = false;
    const done = (): void => {
      isDone = true;
      this.isCutOff = false;
      this.refreshed.notify();
    };
    topic.catchUp().then(done, done);
    await this.refreshed.until(() => isDone, FRESH_MS);
    // Further reads do not wait until this attempt has ended.
    this.isCutOff = !isDone;
  }

  /** Decides with all that was written so far, and writes the result. @throws NotLeader */
  change<Answer>(decide: () => Decision<Answer>, kind: TopicKind = "schemas"): Promise<Answer> {
    return this.exclusively((commit) => commit(decide()), kind);
  }

  /** For decisions that build on each other: no other change comes between them. @throws NotLeader */
  exclusively<Answer>(work: (commit: Commit) => Promise<Answer>, kind: TopicKind = "schemas"): Promise<Answer> {
    if (this.waitingChanges >= WAITING_CHANGES_MAX) {
      return Promise.reject(new RegistryError(429, "too many changes are waiting; try again later"));
    }
    this.waitingChanges++;
    const result = this.lastChange.then(async () => {
      const topic = await this.lead(kind);
      return work(async ({ answer, writes }) => {
        await this.write(kind, topic, writes);
        return answer;
      });
    });
    this.lastChange = result.catch(() => undefined).then(() => this.waitingChanges--);
    return result;
  }

  async close(): Promise<void> {
    await this.leadership.leave();
    await this.admin.close();
    await Promise.allSettled([...this.topics.values()].map(async (topic) => (await topic).close()));
  }

  private isComplete(kind: TopicKind): boolean {
    return this.leadership.isLeader && this.completeIn.get(kind) === this.leadership.term;
  }

  private async lead(kind: TopicKind): Promise<CompactedTopic> {
    const topic = await this.topic(kind);
    const { isLeader, term } = this.leadership;
    if (isLeader && !this.isComplete(kind)) {
      await topic.catchUp();
      this.completeIn.set(kind, term);
    }
    if (!this.isComplete(kind)) throw new NotLeader();
    return topic;
  }

  private async write(kind: TopicKind, topic: CompactedTopic, records: readonly TopicRecord[]): Promise<void> {
    if (records.length === 0) return;
    if (!this.leadership.isLeader) throw new RegistryError(Code.leaderUnknown, "the leader is changing; try again");
    const expected = this.applied[kind] + records.length;
    try {
      await topic.write(records);
      // The decision did not know the other record, so its id may stand for another schema.
      if (this.applied[kind] !== expected) {
        throw new RegistryError(Code.storeFailed, `another program wrote to ${topic.name} at the same time; try again`);
      }
    } catch (error) {
      // The records may have been written all the same.
      this.completeIn.delete(kind);
      throw error;
    }
  }

  /** The topic of the keys is opened, and created, by its first use. */
  private topic(kind: TopicKind): Promise<CompactedTopic> {
    let opened = this.topics.get(kind);
    if (opened === undefined) {
      const { settings, admin } = this;
      opened =
        kind === "schemas"
          ? CompactedTopic.open(settings.topic, settings, admin, (record) => this.applySchema(record))
          : CompactedTopic.open(settings.keyTopic, settings, admin, (record) => this.applyKey(record));
      this.topics.set(kind, opened);
      opened.then(
        ({ ended }) => ended.catch(this.fail),
        () => this.topics.delete(kind),
      );
    }
    return opened;
  }

  private applyKey(record: TopicRecord): void {
    this.keys.apply(record);
    this.applied.keys++;
  }

  private applySchema(record: TopicRecord): void {
    const change = changeOf(record, (error) => {
      throw error;
    });
    if (change === undefined) return;
    this.applied.schemas++;
    this.repairs.delete(record.key);
    if (this.schemas.apply(change) || change.type !== "schema") return;
    // Compaction would keep this record in place of the admitted one. What was there before the start is left for people to judge.
    if (this.isLoaded) {
      this.repairs.set(record.key, change);
      this.tidy();
    }
    throw new Error(`the id ${change.schema?.id} stands for another schema; do two registries write to this topic?`);
  }

  /** What a leader writes of its own accord: repairs, and its URL as proof to followers that it may write to the topic. */
  private tidy(): void {
    const { schemas, settings, leadership } = this;
    const decide = (): Decision<undefined> => {
      const writes = [...this.repairs].map(([key, place]) => ({
        key,
        value: schemaRecord(place, schemas.get(place.subject, place.version, { deleted: true }) ?? null).value,
      }));
      if (settings.requiresLogin) writes.push(noteRecord({ ...schemas.note, leader: leadership.url }));
      return { answer: undefined, writes };
    };
    this.change(decide).catch((error: Error) => {
      if (leadership.leader !== leadership.url) return;
      settings.log("warn", `cannot write to ${settings.topic}, and will try again: ${error.message}`);
      setTimeout(() => this.tidy(), timerMs(settings.sessionTimeoutMs)).unref();
    });
  }
}
