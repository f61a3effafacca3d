import { type Admin, createProducer, type Producer } from "@moldau/client";
import {
  Condition,
  createHttpError,
  HttpError,
  type LeaderElection,
  NotLeader,
  type StoredRecord,
  TopicStore,
  type Write,
} from "@moldau/services-kit";
import { COMMAND_VERSION, whyUnreadable } from "@moldau/sql";
import type { NodeSettings } from "../options";
import {
  type CommandRecord,
  commandRecord,
  type IncidentRecord,
  incidentRecord,
  parseRecord,
  type ServerRecord,
  serverRecord,
} from "./records";
import { ServiceState } from "./service-state";

/** Stores the next command of a change, and resolves with its number when this server has applied it. */
export type Append = (record: Omit<CommandRecord, "version" | "sequence">) => Promise<number>;

export interface StoreEvents {
  /** Carries out `ServiceState.unfinished`, before any other change. */
  finishTransaction(append: Append): Promise<void>;
  onCommand(): void;
  onServer(): void;
  onElected(): void;
}

const CATCH_UP_MS = 5_000;
/** It includes a failover of the leader. */
const TRANSACTION_MS_MAX = 30_000;
const SIGN_OFF_MS = 1_000;
const ELECTION_POLL_MS = 100;

/** The command topic: the service's statements, which only the leader writes, one record of each server, and incidents. */
export class CommandStore {
  readonly state = new ServiceState();
  /** The servers, by node name. A server that was killed stays in the list. */
  readonly servers = new Map<string, ServerRecord>();
  /** The incidents, by the key of their record. */
  readonly incidents = new Map<string, IncidentRecord>();
  /** Notified after each record. */
  readonly changed = new Condition();
  /** Rejects when the server cannot continue. */
  failed!: Promise<never>;
  /** The listeners. Records that were read before this field was set cause no events. */
  events: StoreEvents | undefined;
  private topics!: TopicStore<"commands">;
  private readonly producer: Producer;
  private failure: Error | undefined;
  private isClosed = false;
  private changesInProgress = 0;
  private onFailure: ((error: Error) => void) | undefined;

  private constructor(private readonly settings: NodeSettings) {
    this.producer = createProducer({ ...settings.client, lingerMs: 0, allowAutoTopicCreation: false });
  }

  /** Resolves when all commands have been read. */
  static async open(settings: NodeSettings): Promise<CommandStore> {
    const store = new CommandStore(settings);
    store.topics = await TopicStore.open({
      ...settings,
      groupId: store.groupId,
      topics: { commands: { name: store.topic, apply: (record) => store.apply(record) } },
      onElected: () => store.events?.onElected(),
      createError: (failure, message) => (failure === "noLeader" ? new NotLeader() : createHttpError(failure, message)),
    });
    store.failed = Promise.race([store.topics.failed, new Promise<never>((_, reject) => (store.onFailure = reject))]);
    store.failed.catch(() => undefined);
    if (store.failure === undefined) return store;
    await store.close();
    throw store.failure;
  }

  get topic(): string {
    return `${this.settings.prefix}commands`;
  }

  get election(): LeaderElection {
    return this.topics.election;
  }

  /** An admin client with the server's own credentials. */
  get isChanging(): boolean {
    return this.changesInProgress > 0;
  }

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

  /** Resolves when the catalog shows no part of a transaction. Rejects with 503 if that takes too long. */
  async untilSettled(): Promise<void> {
    const isSettled = () => this.state.unfinished.length === 0;
    if (!isSettled()) await this.changed.until(isSettled, TRANSACTION_MS_MAX);
    if (!isSettled())
      throw new HttpError(503, "A committed transaction is still changing views. The log of the leader has the cause.");
  }

  /**
   * Runs `work` on the latest state, while no other change runs. Every server that joins or leaves causes an election,
   * which the leader usually wins again. `work` is then repeated, unless it has stored its command.
   * @throws NotLeader
   */
  async change<Result>(work: (append: Append) => Promise<Result>): Promise<Result> {
    const { election } = this;
    const deadlineMs = performance.now() + 2 * election.sessionTimeoutMs;
    for (;;) {
      this.changesInProgress++;
      try {
        return await this.topics.change("commands", async (write) => {
          const append = this.appendWith(write);
          if (this.state.unfinished.length > 0) await this.events?.finishTransaction(append);
          return work(append);
        });
      } catch (error) {
        const mayLead = election.leader === undefined || election.leader === election.url;
        if (!(error instanceof NotLeader) || !mayLead || this.isClosed || performance.now() > deadlineMs) throw error;
      } finally {
        this.changesInProgress--;
      }
      const { term } = election;
      await election.changed.until(() => election.term !== term, ELECTION_POLL_MS);
    }
  }

  /**
   * Writes this server's record, which proves to the other servers that it belongs to the service. `released` is the number of
   * the last command whose terminated queries this server has stopped.
   */
  async announce(released: number): Promise<void> {
    await this.send(
      serverRecord(this.settings.nodeName, {
        url: this.settings.url,
        released,
        commitsBesideMember: true,
        commandVersion: COMMAND_VERSION,
      }),
    );
  }

  /** Null deletes the incident. */
  async writeIncident(key: string, incident: IncidentRecord | null): Promise<void> {
    await this.send(incidentRecord(key, incident));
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
    this.isClosed = true;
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
    if (record.kind === "unknown" || this.failure !== undefined) return false;
    try {
      if (record.kind === "command") this.applyCommand(record.value);
      else if (record.kind === "incident") setOrDelete(this.incidents, stored.key, record.value);
      else setOrDelete(this.servers, record.name, record.value);
    } finally {
      this.changed.notify();
    }
    if (record.kind === "server") this.events?.onServer();
    return record.kind === "command";
  }

  /**
   * The sequence number is chosen before the command is decided. If a former leader uses that number meanwhile, this command is
   * ignored.
   */
  private appendWith(write: Write): Append {
    let { sequence } = this.state;
    return async (record) => {
      if (this.failure !== undefined) throw this.failure;
      await write([commandRecord({ sequence: sequence + 1, ...record })]);
      return ++sequence;
    };
  }

  private applyCommand(record: CommandRecord): void {
    const problem = whyUnreadable(record, this.state.sequence);
    if (problem !== undefined) {
      this.failure = new Error(`${this.topic} ${problem}`);
      return this.onFailure?.(this.failure);
    }
    this.state.apply(record);
    this.events?.onCommand();
  }
}

function setOrDelete<Value>(map: Map<string, Value>, key: string, value: Value | null): void {
  if (value === null) map.delete(key);
  else map.set(key, value);
}
