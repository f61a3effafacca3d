import { timerMs } from "@moldau/base";
import type { Admin } from "@moldau/client";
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
import { type CreateError, type LeaderElection, type StoreFailure, TopicStore } from "@moldau/services-kit";
import { advertisedUrl, registryElection } from "./election-protocol";
import type { NodeSettings } from "./options";

export type TopicKind = "schemas" | "keys";
/** Writes the records of a decision, and resolves with its result when they have been applied. */
export type Commit = <Result>(decision: Decision<Result>) => Promise<Result>;

const codes: Readonly<Record<StoreFailure, number>> = {
  recordTooLarge: Code.tooLarge,
  readStalled: Code.timedOut,
  queueFull: 429,
  noLeader: Code.leaderUnknown,
  concurrentWrite: Code.storeFailed,
  forwardingFailed: Code.forwardingFailed,
};

/** Gives the failures of the store Confluent's error codes. */
export const createError: CreateError = (failure, message) => new RegistryError(codes[failure], message);

/** A node's copy of the schemas and encryption keys, and the only way to change them. */
export class RegistryStore {
  readonly schemas: RegisteredSchemas;
  readonly keys = new RegisteredKeys();
  private topics!: TopicStore<TopicKind>;
  /** Versions that a late write of a former leader has overwritten, by the key of that record. */
  private readonly repairs = new Map<string, { subject: string; version: number }>();
  private isLoaded = false;

  private constructor(readonly settings: NodeSettings) {
    this.schemas = new RegisteredSchemas(settings.defaults);
  }

  /** Resolves when all schemas have been read. */
  static async open(settings: NodeSettings): Promise<RegistryStore> {
    const store = new RegistryStore(settings);
    store.topics = await TopicStore.open({
      ...settings,
      url: advertisedUrl(settings.url),
      protocol: registryElection,
      topics: {
        schemas: { name: settings.topic, apply: (record) => store.applySchema(record) },
        keys: { name: settings.keyTopic, apply: (record) => void store.keys.apply(record), isLazy: true },
      },
      createError,
      onElected: () => store.writeLeaderRecords(),
    });
    store.isLoaded = true;
    return store;
  }

  get election(): LeaderElection {
    return this.topics.election;
  }

  get admin(): Admin {
    return this.topics.admin;
  }

  /** Rejects when the node cannot continue. */
  get failed(): Promise<never> {
    return this.topics.failed;
  }

  /** Resolves when the state has all acknowledged changes, or when the cluster does not respond. */
  refresh(kind: TopicKind = "schemas"): Promise<void> {
    return this.topics.refresh(kind);
  }

  /** Makes a decision on the latest state, and writes its records. @throws NotLeader */
  change<Result>(decide: () => Decision<Result>, kind: TopicKind = "schemas"): Promise<Result> {
    return this.exclusively((commit) => commit(decide()), kind);
  }

  /** For decisions that depend on each other: no other change runs between them. @throws NotLeader */
  exclusively<Result>(work: (commit: Commit) => Promise<Result>, kind: TopicKind = "schemas"): Promise<Result> {
    return this.topics.change(kind, (write) => work(({ result, writes }) => write(writes).then(() => result)));
  }

  close(): Promise<void> {
    return this.topics.close();
  }

  private applySchema(record: TopicRecord): boolean {
    const change = changeOf(record, (error) => {
      throw error;
    });
    if (change === undefined) return false;
    this.repairs.delete(record.key);
    if (this.schemas.apply(change) || change.type !== "schema") return true;
    // Compaction would keep this record instead of the accepted one. Conflicts from before the start are left to the
    // operator.
    if (this.isLoaded) {
      this.repairs.set(record.key, change);
      this.writeLeaderRecords();
    }
    throw new Error(`the id ${change.schema?.id} belongs to another schema; do two registries write to this topic?`);
  }

  /** Writes pending repairs, and the leader's URL, which proves to followers that it may write to the topic. */
  private writeLeaderRecords(): void {
    const { schemas, settings, election } = this;
    const decide = (): Decision<undefined> => {
      const writes = [...this.repairs].map(([key, place]) => ({
        key,
        value: schemaRecord(place, schemas.get(place.subject, place.version, { deleted: true }) ?? null).value,
      }));
      if (settings.requiresAuthentication) writes.push(noteRecord({ ...schemas.note, leader: election.url }));
      return { result: undefined, writes };
    };
    this.change(decide).catch((error: Error) => {
      if (election.leader !== election.url) return;
      settings.log("warn", `cannot write to ${settings.topic}, and will retry: ${error.message}`);
      setTimeout(() => this.writeLeaderRecords(), timerMs(settings.sessionTimeoutMs)).unref();
    });
  }
}
