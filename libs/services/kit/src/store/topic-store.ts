import { type Admin, createAdmin } from "@moldau/client";
import { CompactedTopic, type CompactedTopicOptions, type StoredRecord, type Write } from "./compacted-topic";
import { Condition } from "./condition";
import { type CreateError, createHttpError, NotLeader } from "./failures";
import { type ElectionOptions, LeaderElection } from "./leader-election";

export interface StoreTopic extends Pick<CompactedTopicOptions, "name" | "apply" | "onReplaced"> {
  /** The topic is created and read at its first use, instead of when the store opens. */
  readonly isLazy?: boolean;
}

export interface TopicStoreOptions<Key extends string> extends ElectionOptions {
  /** The store's topics, under the keys by which the service refers to them. */
  readonly topics: Readonly<Record<Key, StoreTopic>>;
  /** The replication factor of new topics. A cluster with fewer brokers gets a lower one. */
  readonly replicationFactor: number;
  /** Default: an `HttpError` with a status that fits the failure. */
  readonly createError?: CreateError;
}

/** How long a read waits for the cluster before it is served from the last known state. */
const REFRESH_TIMEOUT_MS = 2_000;
const QUEUED_CHANGES_MAX = 10_000;

/**
 * A service's state in compacted topics. Every node follows the topics and serves reads. Only the elected leader
 * writes, one change at a time. The kit's README explains how this keeps a single writer without transactions.
 */
export class TopicStore<Key extends string> {
  readonly admin: Admin;
  private readonly failure = Promise.withResolvers<never>();
  /** Rejects when the node cannot continue: a topic is unreadable, or the group has rejected the node. */
  readonly failed: Promise<never> = this.failure.promise;
  election!: LeaderElection;
  private readonly createError: CreateError;
  private readonly topics = new Map<Key, Promise<CompactedTopic>>();
  /** For each topic, the term in which this node, as the leader, read it to its end. */
  private readonly caughtUpIn = new Map<Key, number>();
  /** The topics whose latest records this node wrote. Any other topic with `onReplaced` may be following a mirror. */
  private readonly written = new Set<Key>();
  private writing: Key | undefined;
  private readonly refreshed = new Condition();
  private isDisconnected = false;
  private isClosed = false;
  private lastChange: Promise<unknown> = Promise.resolve();
  private queuedChanges = 0;

  private constructor(private readonly options: TopicStoreOptions<Key>) {
    this.admin = createAdmin(options.client);
    this.createError = options.createError ?? createHttpError;
    this.failed.catch(() => undefined);
  }

  /** Resolves when the topics have been read. The election continues in the background; only changes need it. */
  static async open<Key extends string>(options: TopicStoreOptions<Key>): Promise<TopicStore<Key>> {
    const store = new TopicStore(options);
    try {
      for (const key of Object.keys(options.topics) as Key[]) if (!options.topics[key].isLazy) await store.topic(key);
    } catch (error) {
      await store.closeClients();
      throw error;
    }
    store.election = new LeaderElection({
      ...options,
      async onRevoked() {
        await store.lastChange;
        await options.onRevoked?.();
      },
    });
    store.election.ended.catch(store.failure.reject);
    return store;
  }

  /** Creates and reads a lazy topic, unless that has been done. */
  async load(key: Key): Promise<void> {
    await this.topic(key);
  }

  /** Call before a read. Resolves when the state has all acknowledged changes, or when the cluster does not respond. */
  async refresh(key: Key): Promise<void> {
    if (this.isCaughtUpLeader(key) && !this.mayBeMirrored(key)) return;
    const topic = await this.topic(key);
    if (this.isDisconnected) return;
    let isDone = false;
    const done = (): void => {
      isDone = true;
      this.isDisconnected = false;
      this.refreshed.notify();
    };
    topic.catchUp().then(done, done);
    await this.refreshed.until(() => isDone, REFRESH_TIMEOUT_MS);
    // Further reads do not wait until this attempt has ended.
    this.isDisconnected = !isDone;
  }

  /**
   * Runs `work` when the state has all records of the topic, and while no other change runs.
   * @throws NotLeader on a follower, without calling `work`, and from its first write if the leadership has ended by then
   */
  change<Result>(key: Key, work: (write: Write) => Promise<Result>): Promise<Result> {
    if (this.queuedChanges >= QUEUED_CHANGES_MAX) {
      return Promise.reject(this.createError("queueFull", "too many changes are waiting; try again later"));
    }
    this.queuedChanges++;
    const result = this.lastChange.then(async () => {
      const write = (await this.catchUpAsLeader(key)).beginChange();
      let hasWritten = false;
      return work(async (records) => {
        if (records.length === 0) return;
        if (!hasWritten && !this.election.isLeader) throw new NotLeader();
        hasWritten = true;
        await this.writeAsLeader(key, write, records);
      });
    });
    this.lastChange = result.catch(() => undefined).then(() => this.queuedChanges--);
    return result;
  }

  async close(): Promise<void> {
    await this.election.leave();
    await this.closeClients();
  }

  private async closeClients(): Promise<void> {
    this.isClosed = true;
    await this.admin.close();
    await Promise.allSettled([...this.topics.values()].map(async (topic) => (await topic).close()));
  }

  private isCaughtUpLeader(key: Key): boolean {
    return this.election.isLeader && this.caughtUpIn.get(key) === this.election.term;
  }

  /** Whether a mirror, and not this node, may be writing the topic. Even the leader must then catch up before it uses the state. */
  private mayBeMirrored(key: Key): boolean {
    return this.options.topics[key].onReplaced !== undefined && !this.written.has(key);
  }

  private async catchUpAsLeader(key: Key): Promise<CompactedTopic> {
    const topic = await this.topic(key);
    const { isLeader, term } = this.election;
    if (isLeader && (!this.isCaughtUpLeader(key) || this.mayBeMirrored(key))) {
      await topic.catchUp();
      this.caughtUpIn.set(key, term);
    }
    if (!this.isCaughtUpLeader(key)) throw new NotLeader();
    return topic;
  }

  private async writeAsLeader(key: Key, write: Write, records: readonly StoredRecord[]): Promise<void> {
    if (!this.election.isLeader) throw this.createError("noLeader", "the leader is changing; try again");
    this.writing = key;
    try {
      await write(records);
      this.written.add(key);
    } catch (error) {
      // The records may have been written despite the error.
      this.caughtUpIn.delete(key);
      this.written.delete(key);
      throw error;
    } finally {
      this.writing = undefined;
    }
  }

  private topic(key: Key): Promise<CompactedTopic> {
    let opened = this.topics.get(key);
    if (opened === undefined) {
      if (this.isClosed) return Promise.reject(this.createError("noLeader", "the store was closed; try again"));
      const { topics, client, replicationFactor, log, sessionTimeoutMs } = this.options;
      const { admin, createError } = this;
      // Retries end with the session, after which another node may be the leader.
      const shared = { client, admin, replicationFactor, log, createError, writeTimeoutMs: sessionTimeoutMs };
      const { onReplaced } = topics[key];
      opened = CompactedTopic.open({
        ...shared,
        ...topics[key],
        onApplied: () => {
          if (this.writing !== key) this.written.delete(key);
        },
        onReplaced:
          onReplaced &&
          (() => {
            this.written.delete(key);
            onReplaced();
          }),
      });
      this.topics.set(key, opened);
      opened.then(
        ({ ended }) => ended.catch(this.failure.reject),
        () => this.topics.delete(key),
      );
    }
    return opened;
  }
}
