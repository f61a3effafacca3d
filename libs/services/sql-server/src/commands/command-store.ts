import { type Admin, createProducer, type Producer } from "@moldau/client";
import { Condition, HttpError, type LeaderElection, type StoredRecord, TopicStore } from "@moldau/services-kit";
import type { NodeSettings } from "../options";
import {
  type CommandRecord,
  commandRecord,
  FORMAT_VERSION,
  parseRecord,
  type ServerRecord,
  serverRecord,
} from "./records";
import { ServiceState } from "./service-state";

/** Stores a command, and resolves with its number when this server has applied it. */
export type Append = (record: Omit<CommandRecord, "version" | "sequence">) => Promise<number>;

export interface StoreEvents {
  onCommand(): void;
  onServer(): void;
  onElected(): void;
}

const CATCH_UP_MS = 5_000;
const SIGN_OFF_MS = 1_000;

/** The command topic: the service's statements, which only the leader writes, and one record of each server. */
export class CommandStore {
  readonly state = new ServiceState();
  /** By node name. A server that was killed stays in the list. */
  readonly servers = new Map<string, ServerRecord>();
  /** Notified after each record. */
  readonly changed = new Condition();
  /** Rejects when the server cannot continue. */
  failed!: Promise<never>;
  /** Records that were read before it is set cause no events. */
  events: StoreEvents | undefined;
  private topics!: TopicStore<"commands">;
  private readonly producer: Producer;
  private incompatibility: Error | undefined;
  private onIncompatible: ((error: Error) => void) | undefined;

  private constructor(private readonly settings: NodeSettings) {
    this.producer = createProducer({ ...settings.client, lingerMs: 0 });
  }

  /** Resolves when all commands have been read. */
  static async open(settings: NodeSettings): Promise<CommandStore> {
    const store = new CommandStore(settings);
    store.topics = await TopicStore.open({
      ...settings,
      groupId: store.groupId,
      topics: { commands: { name: store.topic, apply: (record) => store.apply(record) } },
      onElected: () => store.events?.onElected(),
    });
    store.failed = Promise.race([
      store.topics.failed,
      new Promise<never>((_, reject) => (store.onIncompatible = reject)),
    ]);
    store.failed.catch(() => undefined);
    if (store.incompatibility === undefined) return store;
    await store.close();
    throw store.incompatibility;
  }

  get topic(): string {
    return `${this.settings.prefix}commands`;
  }

  get election(): LeaderElection {
    return this.topics.election;
  }

  /** With the server's own credentials. */
  get admin(): Admin {
    return this.topics.admin;
  }

  /** Resolves when the state has all acknowledged commands, or when the cluster does not respond. */
  refresh(): Promise<void> {
    return this.topics.refresh("commands");
  }

  /** Rejects with 503 unless the command with this number is applied soon. */
  async reach(sequence: number): Promise<void> {
    await this.changed.until(() => this.state.sequence >= sequence, CATCH_UP_MS);
    if (this.state.sequence >= sequence) return;
    throw new HttpError(
      50301,
      `Timed out waiting for the command ${sequence}; the last one is ${this.state.sequence}.`,
    );
  }

  /** Runs `work` on the latest state, while no other change runs. @throws NotLeader */
  change<Result>(work: (append: Append) => Promise<Result>): Promise<Result> {
    return this.topics.change("commands", (write) =>
      work(async (record) => {
        if (this.incompatibility !== undefined) throw this.incompatibility;
        const sequence = this.state.sequence + 1;
        await write([commandRecord({ sequence, ...record })]);
        return sequence;
      }),
    );
  }

  /** Writes this server's record. The write proves to the other servers that it belongs to the service. */
  async announce(released: number): Promise<void> {
    await this.send(serverRecord(this.settings.nodeName, { url: this.settings.url, released }));
  }

  /** Whether a URL may receive the credentials of callers. */
  isServer(url: string): boolean {
    return [...this.servers.values()].some((server) => server.url === url);
  }

  /** The servers that have a record and are members of the group, and this one. */
  async liveServers(): Promise<ServerRecord[]> {
    if (this.servers.size === 1 && this.servers.has(this.settings.nodeName)) return [...this.servers.values()];
    const [group] = await this.admin.describeGroups([this.groupId]);
    const names = new Set([this.settings.nodeName, ...group!.members.map(({ instanceId }) => instanceId)]);
    return [...this.servers].flatMap(([name, server]) => (names.has(name) ? server : []));
  }

  async close(): Promise<void> {
    this.events = undefined;
    const { nodeName } = this.settings;
    if (this.servers.has(nodeName)) this.send(serverRecord(nodeName, null)).catch(() => undefined);
    await this.changed.until(() => !this.servers.has(nodeName), SIGN_OFF_MS);
    await Promise.allSettled([this.topics.close(), this.producer.close()]);
  }

  private get groupId(): string {
    return `${this.settings.prefix}servers`;
  }

  private send(record: StoredRecord): Promise<unknown> {
    return this.producer.send({ topic: this.topic, partition: 0, ...record });
  }

  /** Returns whether the record is a command; other records do not disturb the leader's writes. */
  private apply(stored: StoredRecord): boolean {
    const record = parseRecord(stored);
    if (record.kind === "unknown" || this.incompatibility !== undefined) return false;
    try {
      if (record.kind === "command") this.applyCommand(record.value);
      else if (record.value === null) this.servers.delete(record.name);
      else this.servers.set(record.name, record.value);
    } finally {
      this.changed.notify();
    }
    if (record.kind === "server") this.events?.onServer();
    return record.kind === "command";
  }

  /** Skipping a command of a later release would give this server another catalog than the others. */
  private applyCommand(record: CommandRecord): void {
    const version = Math.max(record.version, record.command.version);
    if (version > FORMAT_VERSION) {
      const message = `${this.topic} has a command of format ${version}, but this release reads format ${FORMAT_VERSION}; upgrade this server`;
      this.incompatibility = new Error(message);
      return this.onIncompatible?.(this.incompatibility);
    }
    this.state.apply(record);
    this.events?.onCommand();
  }
}
