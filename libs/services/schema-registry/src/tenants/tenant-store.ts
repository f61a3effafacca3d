// One tenant's schemas and keys, in the topics and the group that a registry of that tenant would use by default.
//
// Every node reads them. A read creates nothing, so a tenant without schemas has neither topic nor group. Only the leader of
// the cluster's registry writes, after it has also won the election in the tenant's group, which a team's own registry may lead.
import { randomInt } from "node:crypto";
import { hasCode, KafkaError } from "@moldau/base";
import { Code, RegistryError, SEQUENTIAL_IDS_MAX, type TopicRecord } from "@moldau/schemas";
import { type LeaderElection, type Log, NotLeader } from "@moldau/services-kit";
import { defaultSettings, type NodeSettings } from "../options";
import { type Commit, createError, limitError, RegistryStore, type Store, type TopicKind } from "../store";
import { RecordSizes } from "./record-sizes";

/** Each store begins its ids at a random multiple of this number below `ID_BASE_MAX`, so that the ids of tenants rarely collide. */
const ID_STEP = 1_000;
const ID_BASE_MAX = 2_000_000_000;
/** A tenant can write any number of damaged records, each of which is logged. */
const WARNINGS_MAX = 20;
/** The leader's own records, and those of deletions, are written beyond the limit. */
const RESERVE_BYTES = 1024 * 1024;

export class TenantStore implements Store {
  /** Why the store serves no requests any more. */
  failure: Error | undefined;
  /** When the last change was requested; undefined if this node has not joined the tenant's group. */
  changedMs: number | undefined;
  private store!: RegistryStore;
  private readonly sizes = new RecordSizes();
  /** The ids of the topics that have been read. An id is undefined until the metadata show a new topic. */
  private readonly topicIds = new Map<TopicKind, string | undefined>();

  private constructor(
    private readonly cluster: RegistryStore,
    private readonly prefix: string,
  ) {}

  /** Sends no request. */
  static async open(cluster: RegistryStore, prefix: string): Promise<TenantStore> {
    const tenant = new TenantStore(cluster, prefix);
    const settings: NodeSettings = {
      ...cluster.settings,
      topic: prefix + defaultSettings.topic,
      keyTopic: prefix + defaultSettings.keyTopic,
      groupId: prefix + defaultSettings.groupId,
      log: logOf(cluster.settings.log, prefix),
    };
    const idBase = ID_STEP * randomInt(SEQUENTIAL_IDS_MAX / ID_STEP, ID_BASE_MAX / ID_STEP);
    tenant.store = await RegistryStore.open(settings, {
      idBase,
      admits: (record) => tenant.admits(record),
      messageOf: (error) => tenant.messageOf(error),
    });
    tenant.store.failed.catch((error: unknown) => (tenant.failure ??= tenant.storeError(error)));
    return tenant;
  }

  get settings() {
    return this.store.settings;
  }

  get admin() {
    return this.cluster.admin;
  }

  get schemas() {
    return this.store.schemas;
  }

  get keys() {
    return this.store.keys;
  }

  get election(): LeaderElection {
    return this.store.election;
  }

  get bytes(): number {
    return this.sizes.total;
  }

  /** Whether the store is too large to be served. Only a program that writes to the topics directly can cause this. */
  get isOverfull(): boolean {
    return this.bytes > 2 * this.settings.tenantBytesMax + RESERVE_BYTES;
  }

  /** False if a topic was deleted or replaced. Its state may be that of a former tenant with the same prefix. */
  async isCurrent(): Promise<boolean> {
    for (const [kind, known] of this.topicIds) {
      const id = await this.topicIdOf(kind);
      if (id === undefined || id !== (known ?? id)) return false;
      this.topicIds.set(kind, id);
    }
    return true;
  }

  async refresh(kind: TopicKind = "schemas"): Promise<void> {
    this.requireUsable();
    if (!this.topicIds.has(kind)) {
      const id = await this.topicIdOf(kind);
      if (id === undefined) return;
      this.topicIds.set(kind, id);
    }
    await this.load(kind);
    await this.store.refresh(kind);
    this.requireUsable();
  }

  async exclusively<Result>(
    work: (commit: Commit) => Promise<Result>,
    kind: TopicKind = "schemas",
    { isDeletion } = { isDeletion: false },
  ): Promise<Result> {
    if (!this.cluster.election.isLeader) throw new NotLeader();
    // The leader writes its URL to the topic of the schemas.
    for (const each of new Set(["schemas", kind] as const)) {
      await this.load(each);
      if (!this.topicIds.has(each)) this.topicIds.set(each, await this.topicIdOf(each));
    }
    await this.awaitElection();
    const withinLimit =
      (commit: Commit): Commit =>
      (decision) => {
        this.requireUsable();
        if (!isDeletion) this.requireRoom(decision.writes);
        return commit(decision);
      };
    return this.store.exclusively((commit) => work(withinLimit(commit)), kind);
  }

  /**
   * The tenant's administrators control its group and its topic, and so could name any URL there. Unlike in the cluster's
   * own group, a URL in the topic therefore proves nothing.
   */
  whyUntrusted(leader: string): string | undefined {
    return this.settings.trustedLeaders?.includes(leader) ? undefined : "it is not in moldau.trusted.leaders";
  }

  close(): Promise<void> {
    return this.store.close();
  }

  private async awaitElection(): Promise<void> {
    const { election } = this;
    this.changedMs = performance.now();
    election.join();
    await election.changed.until(() => !election.isElecting, 2 * election.sessionTimeoutMs);
    const { leader, url, problem } = election;
    // The response to JoinGroup has no message.
    if (leader === undefined && problem.includes("POLICY_VIOLATION"))
      throw new RegistryError(
        Code.notPermitted,
        `the registry cannot create the group ${defaultSettings.groupId}; delete unused groups, or have the tenant's limit raised (--max-groups)`,
      );
    if (leader === undefined) throw createError("noLeader", `the tenant's schemas have no leader: ${problem}`);
    if (leader === url || this.whyUntrusted(leader) === undefined) return;
    throw createError(
      "forwardingFailed",
      `the tenant's own registry at ${leader} is the leader; make the change there, stop that registry, or have its URL added to moldau.trusted.leaders`,
    );
  }

  private load(kind: TopicKind): Promise<void> {
    return this.store.load(kind).catch((error: unknown) => {
      throw this.storeError(error);
    });
  }

  private async topicIdOf(kind: TopicKind): Promise<string | undefined> {
    const name = kind === "schemas" ? this.settings.topic : this.settings.keyTopic;
    try {
      return (await this.admin.describeTopics([name]))[0]?.topicId;
    } catch (error) {
      if (hasCode(error, KafkaError.UNKNOWN_TOPIC_OR_PARTITION)) return undefined;
      throw error;
    }
  }

  private admits(record: TopicRecord): boolean {
    if (this.isOverfull) return false;
    this.sizes.apply(record);
    return true;
  }

  private requireUsable(): void {
    if (this.failure !== undefined) throw this.failure;
    if (!this.isOverfull) return;
    throw new RegistryError(
      Code.storeFailed,
      `the tenant's schemas have more than twice the ${this.settings.tenantBytesMax} bytes of moldau.tenant.max.bytes, and are not served; have the cluster's administrator raise that limit`,
    );
  }

  private requireRoom(writes: readonly TopicRecord[]): void {
    const { tenantBytesMax } = this.settings;
    const growth = this.sizes.growthBy(writes);
    if (growth <= 0 || this.bytes + growth <= tenantBytesMax) return;
    throw new RegistryError(
      Code.notPermitted,
      `the tenant has reached its limit of ${tenantBytesMax} bytes in the registry (moldau.tenant.max.bytes); delete subjects permanently, or have the cluster's administrator raise the limit`,
    );
  }

  /** The tenant can cause most of these failures, for example with a topic that is not compacted, so it gets the reason. */
  private storeError(error: unknown): Error {
    if (error instanceof RegistryError) return error;
    if (hasCode(error, KafkaError.POLICY_VIOLATION)) return limitError(this.messageOf(error));
    return new RegistryError(Code.storeFailed, `cannot use the tenant's schemas: ${this.messageOf(error)}`);
  }

  /** The registry's own client uses full names, which the tenant's users do not know. */
  private messageOf(error: unknown): string {
    const { topic, keyTopic, groupId } = defaultSettings;
    return [topic, keyTopic, groupId].reduce(
      (text, name) => text.replaceAll(this.prefix + name, name),
      (error as Error).message,
    );
  }
}

function logOf(log: Log, prefix: string): Log {
  let warnings = 0;
  return (level, message, fields) => {
    if (level === "info" || ++warnings <= WARNINGS_MAX) log(level, `${prefix}*: ${message}`, fields);
    else if (warnings === WARNINGS_MAX + 1) log(level, `${prefix}*: further warnings are omitted`);
  };
}
