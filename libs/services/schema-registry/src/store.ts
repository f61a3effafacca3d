import { hasCode, KafkaError, timerMs } from "@moldau/base";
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

/** A change was rejected because the topic follows another cluster. */
class MirroredError extends RegistryError {}

/** Tells a tenant's limit from a mirror, which both cause POLICY_VIOLATION. The message of a limit names its `--max-` option. */
const isTenantLimit = (error: unknown): boolean => (error as Error).message.includes("--max-");

/** Clients would retry after a status of 500, although only an administrator can lift a limit. */
export const limitError = (message: string) => new RegistryError(Code.notPermitted, message);

/** The schemas and keys that a request reads and changes. */
export interface Store {
  readonly settings: NodeSettings;
  readonly admin: Admin;
  readonly schemas: RegisteredSchemas;
  readonly keys: RegisteredKeys;
  /** Resolves when the state has all acknowledged changes, or when the cluster does not respond. */
  refresh(kind?: TopicKind): Promise<void>;
  /**
   * Runs decisions that depend on each other: no other change runs between them. A deletion is accepted by a full store.
   * @throws NotLeader
   */
  exclusively<Result>(
    work: (commit: Commit) => Promise<Result>,
    kind?: TopicKind,
    purpose?: { isDeletion: boolean },
  ): Promise<Result>;
}

/** The options of a tenant's store. It reads no topic before `load`, and takes no part in elections before `election.join`. */
export interface OnDemand {
  /** Where the store's new schema ids begin. */
  readonly idBase: number;
  /** Called with each record that is read. The record is ignored if the result is false. */
  admits(record: TopicRecord): boolean;
  /** The message of an error, with the tenant's names for its topics. */
  messageOf(error: unknown): string;
}

/** A node's copy of the schemas and encryption keys, and the only way to change them. */
export class RegistryStore implements Store {
  /** This object is replaced when a mirror has replaced the topic. */
  schemas: RegisteredSchemas;
  readonly keys = new RegisteredKeys();
  private topics!: TopicStore<TopicKind>;
  /** Versions that a late write of a former leader has overwritten, by the key of that record. */
  private readonly repairs = new Map<string, { subject: string; version: number }>();
  private isLoaded = false;
  private isClosed = false;
  private retry: NodeJS.Timeout | undefined;
  private hasReportedMirror = false;

  private constructor(
    readonly settings: NodeSettings,
    private readonly onDemand: OnDemand | undefined,
  ) {
    this.schemas = new RegisteredSchemas(settings.defaults, onDemand?.idBase);
  }

  /** Resolves when all schemas have been read. */
  static async open(settings: NodeSettings, onDemand?: OnDemand): Promise<RegistryStore> {
    const store = new RegistryStore(settings, onDemand);
    const admits = (record: TopicRecord): boolean => onDemand?.admits(record) ?? true;
    store.topics = await TopicStore.open({
      ...settings,
      url: advertisedUrl(settings.url),
      protocol: registryElection,
      isDeferred: onDemand !== undefined,
      topics: {
        schemas: {
          name: settings.topic,
          apply: (record) => admits(record) && store.applySchema(record),
          isLazy: onDemand !== undefined,
          onReplaced: () => store.forgetSchemas(),
        },
        keys: {
          name: settings.keyTopic,
          apply: (record) => void (admits(record) && store.keys.apply(record)),
          isLazy: true,
        },
      },
      createError,
      onElected: () => store.writeLeaderRecords(),
    });
    store.isLoaded = onDemand === undefined;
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

  /** Creates the topic if necessary, and reads it. */
  async load(kind: TopicKind): Promise<void> {
    await this.topics.load(kind);
    this.isLoaded ||= kind === "schemas";
  }

  refresh(kind: TopicKind = "schemas"): Promise<void> {
    return this.topics.refresh(kind);
  }

  exclusively<Result>(work: (commit: Commit) => Promise<Result>, kind: TopicKind = "schemas"): Promise<Result> {
    return this.topics
      .change(kind, (write) => work(({ result, writes }) => write(writes).then(() => result)))
      .catch((error: unknown) => {
        if (!hasCode(error, KafkaError.POLICY_VIOLATION)) throw error;
        if (!isTenantLimit(error)) throw this.mirroredError(kind);
        throw limitError(this.onDemand?.messageOf(error) ?? (error as Error).message);
      });
  }

  /**
   * Rejects if a mirror copies the topic. This is for a node that cannot find that out by writing. It needs Describe on the
   * cluster.
   */
  async rejectIfMirrored(): Promise<void> {
    const { mirrors } = await this.admin.mirror({ action: "describe" }).catch(() => ({ mirrors: [] }));
    const topics = mirrors.flatMap((mirror) => mirror.topics);
    if (topics.some(({ name, state }) => name === this.settings.topic && state === "copying"))
      throw this.mirroredError("schemas");
  }

  close(): Promise<void> {
    this.isClosed = true;
    clearTimeout(this.retry);
    return this.topics.close();
  }

  private mirroredError(kind: TopicKind): RegistryError {
    const topic = kind === "schemas" ? this.settings.topic : this.settings.keyTopic;
    return new MirroredError(
      Code.notPermitted,
      `the registry is read-only, because a mirror copies ${topic} from another cluster; make the change in that cluster's registry, or run moldau mirror promote first`,
    );
  }

  private forgetSchemas(): void {
    this.schemas = new RegisteredSchemas(this.settings.defaults, this.onDemand?.idBase);
    this.repairs.clear();
    this.renewLeaderNote();
  }

  /** Writes this leader's URL to the topic again, because a mirror removes it, or replaces it with that of the source's leader. */
  private renewLeaderNote(): void {
    if (this.isLoaded && this.settings.requiresAuthentication && this.election.isLeader) this.writeLeaderRecordsLater();
  }

  /**
   * Applies a record of the schemas topic. A record that gives a used id to another schema is skipped, and the leader
   * overwrites it.
   */
  private applySchema(record: TopicRecord): boolean {
    const change = changeOf(record, (error) => {
      throw error;
    });
    if (change === undefined) return false;
    this.repairs.delete(record.key);
    if (change.type === "note" && this.isLoaded && change.note.leader !== this.election.url) this.renewLeaderNote();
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
    const { settings, election } = this;
    const decide = (): Decision<undefined> => {
      const { schemas } = this;
      const writes = [...this.repairs].map(([key, place]) => ({
        key,
        value: schemaRecord(place, schemas.get(place.subject, place.version, { deleted: true }) ?? null).value,
      }));
      if (settings.requiresAuthentication) writes.push(noteRecord({ ...schemas.note, leader: election.url }));
      return { result: undefined, writes };
    };
    this.exclusively((commit) => commit(decide())).catch((error: Error) => {
      if (this.isClosed || election.leader !== election.url) return;
      const isMirrored = error instanceof MirroredError;
      if (!isMirrored) settings.log("warn", `cannot write to ${settings.topic}, and will retry: ${error.message}`);
      else if (!this.hasReportedMirror) settings.log("info", error.message);
      this.hasReportedMirror = isMirrored;
      this.writeLeaderRecordsLater();
    });
  }

  private writeLeaderRecordsLater(): void {
    this.retry ??= setTimeout(() => {
      this.retry = undefined;
      this.writeLeaderRecords();
    }, timerMs(this.settings.sessionTimeoutMs)).unref();
  }
}
