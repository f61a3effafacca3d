// Writes the application's input and reads its committed output, in the process of the run.
import type { SeededRandom } from "@moldau/base";
import { type Consumer, createConsumer, createProducer } from "@moldau/client";
import { delay, monotonicMs } from "../cluster/machine";
import { PARTITIONS, type Sum, topics } from "./sums";
import type { SumsHistory } from "./sums-verdict";

const PAYERS = 50;
const ACCOUNTS = 200;
const TICK_MS = 50;

export class Workload {
  readonly history: SumsHistory = { payments: [], updates: [], cachedUpdates: [] };
  private readonly consumer: Consumer;
  private reading: Promise<void> | undefined;
  private isOpen = true;

  constructor(private readonly bootstrap: readonly string[]) {
    this.consumer = createConsumer({ bootstrap, clientId: "chaos-sums", isolation: "read_committed" });
  }

  /** Starts to read the output. */
  async open(): Promise<void> {
    await this.consumer.assign(
      [topics.updates, topics.cachedUpdates].flatMap((topic) =>
        Array.from({ length: PARTITIONS }, (_, partition) => ({ topic, partition, offset: "earliest" as const })),
      ),
    );
    this.reading = this.read();
  }

  /** Sends `rate` payments a second until the signal is aborted. Resolves when each of them is acknowledged or has failed. */
  async write(random: SeededRandom, rate: number, signal: AbortSignal): Promise<void> {
    const producer = createProducer({ bootstrap: this.bootstrap, clientId: "chaos-payments" });
    const { payments } = this.history;
    const startedMs = monotonicMs();
    const sends: Promise<unknown>[] = [];
    while (!signal.aborted) {
      while (payments.length < ((monotonicMs() - startedMs) * rate) / 1000) {
        const payment = {
          id: payments.length,
          payer: `payer-${random.below(PAYERS)}`,
          account: `account-${random.below(ACCOUNTS)}`,
          amount: 1 + random.below(1_000_000),
        };
        const entry = { payment, isAcknowledged: false };
        payments.push(entry);
        const sent = producer.send({ topic: topics.payments, key: payment.payer, value: JSON.stringify(payment) });
        sends.push(sent.then(() => (entry.isAcknowledged = true)).catch(() => undefined));
      }
      await delay(TICK_MS);
    }
    await Promise.all(sends);
    await producer.close();
  }

  async close(): Promise<void> {
    this.isOpen = false;
    await this.reading;
    await this.consumer.close();
  }

  private async read(): Promise<void> {
    while (this.isOpen) {
      for (const { topic, key, value } of await this.consumer.poll(500, 100_000)) {
        const output = topic === topics.updates ? this.history.updates : this.history.cachedUpdates;
        output.push({ account: String(key), ...(JSON.parse(String(value)) as Sum) });
      }
    }
  }
}
