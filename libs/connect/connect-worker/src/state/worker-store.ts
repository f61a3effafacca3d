import { setTimeout as delay } from "node:timers/promises";
import { hasCode, KafkaError, timerMs } from "@moldau/base";
import { type Admin, createAdmin, createTransactionalProducer, type TransactionalProducer } from "@moldau/client";
import { CompactedTopic, Condition, ensureCompactedTopic, HttpError, type StoredRecord } from "@moldau/services-kit";
import type { Logger } from "../loggers";
import type { WorkerSettings } from "../settings/worker-settings";
import { EXACTLY_ONCE_MARK, taskCountRecord } from "./config-records";
import { type ConfigEvent, ConfigState } from "./config-state";
import { StatusState } from "./status-state";

export interface StoreListener {
  onConfigs(): void;
  onStatuses(): void;
  onEvent(event: ConfigEvent): void;
  /** A topic can no longer be read. */
  onFailure(error: Error): void;
}

const WRITE_TIMEOUT_MS = 20_000;
/** The open transaction of a dead leader blocks all readers for this long. */
const TRANSACTION_TIMEOUT_MS = 10_000;

/** The config topic and the status topic, and the state that they hold. The state is empty until `open`. */
export class WorkerStore {
  readonly config = new ConfigState();
  readonly statuses = new StatusState();
  readonly changed = new Condition();
  readonly admin: Admin;
  private configTopic: CompactedTopic | undefined;
  private statusTopic: CompactedTopic | undefined;
  private fencingProducer: TransactionalProducer | undefined;
  private lastTransaction: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly settings: WorkerSettings,
    private readonly listener: StoreListener,
    private readonly log: Logger,
  ) {
    this.admin = createAdmin(settings.client);
  }

  private get isTransactional(): boolean {
    return this.settings.isExactlyOnce ?? this.config.isExactlyOnceByDefault;
  }

  async exists(): Promise<boolean> {
    return (await this.admin.listTopics()).some(({ name }) => name === this.settings.topics.config.name);
  }

  /** Creates the three topics if necessary, and reads two of them to their ends. */
  async open(): Promise<void> {
    const { admin, settings, log, listener } = this;
    const shared = { admin, log, client: settings.client, writeTimeoutMs: WRITE_TIMEOUT_MS };
    const results = await Promise.allSettled([
      ensureCompactedTopic({ admin, ...settings.topics.offsets }),
      CompactedTopic.open({
        ...shared,
        ...settings.topics.config,
        apply: (record, offset) => {
          const event = this.config.apply(record, offset);
          if (event !== undefined && this.configTopic !== undefined) listener.onEvent(event);
        },
        onApplied: () => this.notify(() => listener.onConfigs()),
      }).then((topic) => (this.configTopic = this.watch(topic))),
      CompactedTopic.open({
        ...shared,
        ...settings.topics.status,
        apply: (record) => this.statuses.apply(record),
        onApplied: () => this.notify(() => listener.onStatuses()),
      }).then((topic) => (this.statusTopic = this.watch(topic))),
    ]);
    for (const result of results) if (result.status === "rejected") throw result.reason;
  }

  /** Resolves when the state includes all configurations that were written before this call. */
  async readConfigs(): Promise<void> {
    await this.configTopic?.catchUp();
  }

  /** Reads both topics to their ends if that is possible in time. The last known state serves otherwise. */
  async refresh(timeoutMs: number): Promise<void> {
    const done = new AbortController();
    await Promise.race([
      Promise.allSettled([this.configTopic?.catchUp(), this.statusTopic?.catchUp()]),
      delay(timerMs(timeoutMs), undefined, { signal: done.signal }),
    ]);
    done.abort();
  }

  /** Resolves when the state includes the records. Only the leader may call it. */
  async writeConfigs(given: readonly StoredRecord[]): Promise<void> {
    if (!this.isTransactional) return this.configTopic!.append(given);
    const records = this.config.isNew ? [taskCountRecord(EXACTLY_ONCE_MARK, 0), ...given] : given;
    const topic = this.settings.topics.config.name;
    await this.withFencingProducer((producer) =>
      producer.transaction((transaction) => transaction.sendAll(records.map((record) => ({ topic, ...record })))),
    );
    await this.readConfigs();
  }

  /** Prepares a new leader. With exactly-once sources, it also prevents writes of earlier leaders (KIP-618). */
  async takeOver(): Promise<void> {
    // An earlier leader may have written the first records.
    if (this.config.isNew) await this.readConfigs();
    if (this.isTransactional) {
      await this.withFencingProducer(() => this.closeFencingProducer());
      await this.withFencingProducer((producer) => producer.initTransactions());
    }
    await this.readConfigs();
  }

  writeStatuses(records: readonly StoredRecord[]): Promise<void> {
    return this.statusTopic!.append(records);
  }

  async close(): Promise<void> {
    const closables = [this.configTopic, this.statusTopic, this.fencingProducer, this.admin];
    await Promise.allSettled(closables.map(async (each) => each?.close()));
  }

  private withFencingProducer(use: (producer: TransactionalProducer) => Promise<unknown>): Promise<unknown> {
    const { client, groupId } = this.settings;
    const result = this.lastTransaction.then(() => {
      this.fencingProducer ??= createTransactionalProducer({
        ...client,
        transactionalId: `connect-cluster-${groupId}`,
        transactionTimeoutMs: TRANSACTION_TIMEOUT_MS,
        timeoutMs: WRITE_TIMEOUT_MS,
      });
      return use(this.fencingProducer);
    });
    this.lastTransaction = result.catch(() => this.closeFencingProducer());
    return result.catch((cause: unknown) => {
      if (!hasCode(cause, KafkaError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED)) throw cause;
      throw new HttpError(
        500,
        `Exactly-once sources need transactions. Grant the worker Write on the transactional id connect-cluster-${groupId} and on the prefix ${groupId}-, or set exactly.once.source.support=disabled.`,
      );
    });
  }

  private async closeFencingProducer(): Promise<void> {
    const producer = this.fencingProducer;
    this.fencingProducer = undefined;
    await producer?.close().catch(() => undefined);
  }

  private watch(topic: CompactedTopic): CompactedTopic {
    topic.ended.catch((error: Error) => this.listener.onFailure(error));
    return topic;
  }

  private notify(tellListener: () => void): void {
    if (this.configTopic !== undefined && this.statusTopic !== undefined) tellListener();
    this.changed.notify();
  }
}
