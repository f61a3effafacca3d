// The one producer of a runtime, and its commits.
import {
  createProducer,
  createTransactionalProducer,
  type DeliveryListener,
  type Producer,
  type ProducerQueue,
  type TransactionalProducer,
} from "@moldau/client";
import type { OutputRecord } from "@moldau/topology";
import { asError } from "../errors";
import type { RuntimeSettings } from "../settings";

/** A commit sends all batches anyway, and with exactly-once no record is visible earlier. */
const LINGER_MS = { exactlyOnce: 100, atLeastOnce: 10 };

export class Output {
  private producer: Producer & ProducerQueue;
  /** The same producer, with exactly-once. */
  transactions: TransactionalProducer | undefined;

  constructor(
    private readonly settings: RuntimeSettings,
    readonly transactionalId: string,
  ) {
    this.producer = this.create();
  }

  get isFull(): boolean {
    return this.producer.pendingBytes >= this.settings.bufferBytesMax;
  }

  /** Never throws, because a step would take the error for its own. */
  send(record: OutputRecord, listener: DeliveryListener): void {
    try {
      this.producer.enqueue(record, listener);
    } catch (error) {
      listener.onFailed(asError(error), record.topic);
    }
  }

  async partitionCount(topic: string): Promise<number> {
    const { producer } = this;
    try {
      return await producer.partitionCount(topic);
    } catch (error) {
      if (producer === this.producer) throw error;
      return this.partitionCount(topic);
    }
  }

  /** Failures are reported to the listeners. */
  async flush(): Promise<void> {
    await this.producer.flush().catch(() => undefined);
  }

  /** Ends a transaction that an earlier producer with this id has left open, and begins the first one. It may be repeated. */
  async open(): Promise<void> {
    try {
      await this.begin();
    } catch (error) {
      await this.replace();
      throw error;
    }
  }

  /** After a commit, this sends no request. */
  async begin(): Promise<void> {
    await this.transactions?.beginTransaction();
  }

  /** Abandons the open transaction in any state, also one whose commit has an unknown outcome. `open` must follow. */
  async replace(): Promise<void> {
    const { producer } = this;
    this.producer = this.create();
    await producer.close().catch(() => undefined);
  }

  /** Aborts the open transaction. */
  async close(): Promise<void> {
    await this.producer.close().catch(() => undefined);
  }

  private create(): Producer & ProducerQueue {
    const { client, compression, isExactlyOnce, transactionTimeoutMs } = this.settings;
    // The runtime limits the buffer with `isFull`.
    const options = { ...client, compression, bufferBytesMax: Number.MAX_SAFE_INTEGER };
    if (!isExactlyOnce) return createProducer({ ...options, lingerMs: LINGER_MS.atLeastOnce });
    const { transactionalId } = this;
    const lingerMs = LINGER_MS.exactlyOnce;
    return (this.transactions = createTransactionalProducer({
      ...options,
      lingerMs,
      transactionalId,
      transactionTimeoutMs,
    }));
  }
}
