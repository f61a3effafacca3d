import { type SourceHarness, type SourceRecord, testSource } from "@moldau/connect";
import { postgresConnector } from "@moldau/connectors-postgres";
import { until } from "../../../support/cluster";
import type { Envelope } from "./replica";

export type TaskOptions = NonNullable<Parameters<typeof testSource>[1]>;

export const envelopeOf = (record: SourceRecord): Envelope => record.value as unknown as Envelope;

/** A task without a worker. Its records are taken in the background, as a worker would take them. */
export class RunningTask {
  /** Returns once the task is streaming. */
  static async start(options: TaskOptions): Promise<RunningTask> {
    const log: string[] = [];
    const task = new RunningTask(
      await testSource(postgresConnector, { ...options, onLog: (_, line) => log.push(line) }),
      log,
    );
    await task.until("the task streams", () => log.some((line) => line.startsWith("Streaming")));
    return task;
  }

  readonly records: SourceRecord[] = [];
  error: Error | undefined;

  private constructor(
    readonly harness: SourceHarness,
    readonly log: readonly string[],
  ) {
    this.run().catch((error: Error) => (this.error = error));
  }

  /** Without tombstones. */
  get events(): Envelope[] {
    return this.records.filter(({ value }) => value !== null).map(envelopeOf);
  }

  /** @throws the error of the task */
  async until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
    const look = async (): Promise<boolean> => {
      if (await holds()) return true;
      if (this.error) throw this.error;
      return false;
    };
    await until(what, look, { intervalMs: 20, timeoutMs: 60_000 });
  }

  async untilEvents(count: number): Promise<Envelope[]> {
    await this.until(`${count} events arrive`, () => this.events.length >= count);
    return this.events;
  }

  /** Returns the committed offsets. */
  async stop() {
    await this.harness.close();
    return this.harness.commit();
  }

  private async run(): Promise<void> {
    for (let taken = await this.harness.take(1); taken.length > 0; taken = await this.harness.take(1))
      this.records.push(...taken);
  }
}
