// One worker process, and the connectors that it runs one after the other.
import { type Admin, createConsumer } from "@moldau/client";
import { until } from "../../../support/cluster";
import { type JavaWorker, startJavaWorker } from "../../../support/connect/java-worker";
import { startMoldauWorker } from "../../../support/connect/moldau-worker";
import { PeakMemory } from "../figures/memory";
import { compilerSeconds, cpuSeconds } from "../figures/process";
import type { Database } from "./databases";

export const SIDES = ["moldau", "debezium"] as const;
export type Side = (typeof SIDES)[number] | "release";

export interface Setup {
  readonly bootstrap: string[];
  readonly admin: Admin;
  readonly database: Database;
  readonly hasSchemas: boolean;
  /** The built checkout of the side `release`. */
  readonly release: string | undefined;
}

export interface Duration {
  readonly seconds: number;
  readonly cpuSeconds: number;
}

export interface Round {
  readonly rowsPerCpuSecond: number;
  /** The share of the CPU time that the JVM's compilers or V8's background threads took. */
  readonly compilerShare: number;
}

/** Both sides get these keys. They spare Debezium three headers that Moldau does not write, and most of its pauses. */
const CONNECTOR_KEYS = { "extended.headers.enabled": false, "poll.interval.ms": 100 };
/** Java's default of 16 KiB would cost Debezium many more requests. */
const BATCH_BYTES = 512 * 1024;

export class Trial {
  private static count = 0;
  private connector: { readonly name: string; readonly topic: string } | undefined;
  private expectedEvents = 0;
  private readonly peak: PeakMemory;

  private constructor(
    private readonly setup: Setup,
    private readonly worker: JavaWorker,
    /** From the launch until the worker serves requests. */
    readonly start: Duration,
  ) {
    this.peak = new PeakMemory(this.pid);
  }

  static async start(side: Side, setup: Setup): Promise<Trial> {
    const properties = {
      "group.id": `worker${++Trial.count}`,
      "key.converter.schemas.enable": setup.hasSchemas,
      "value.converter.schemas.enable": setup.hasSchemas,
      "producer.batch.size": BATCH_BYTES,
      // This is the default of Debezium's worker.
      "exactly.once.source.support": "disabled",
    };
    const options = { bootstrap: setup.bootstrap.join(), properties };
    const launchedMs = performance.now();
    const worker = await (side !== "debezium"
      ? startMoldauWorker({ ...options, checkout: side === "release" ? setup.release : undefined })
      : startJavaWorker({ ...options, debezium: true, benchmark: true }));
    const seconds = (performance.now() - launchedMs) / 1000;
    return new Trial(setup, worker, { seconds, cpuSeconds: cpuSeconds(worker.program.child.pid!) });
  }

  get peakMb(): number {
    return this.peak.mb;
  }

  /** Replaces the previous connector with a new one. Everything is measured from the request that creates it. */
  async snapshot(rows: number): Promise<Round & { readonly firstEvent: Duration }> {
    const { admin, bootstrap, database } = this.setup;
    await this.deleteConnector();
    const name = `connector${++Trial.count}`;
    const { topic, config } = database.connector(name);
    await admin.createTopic({ name: topic, partitions: 1 });
    this.connector = { name, topic };
    this.expectedEvents = 0;
    const consumer = createConsumer({ bootstrap });
    try {
      await consumer.assign([{ topic, partition: 0, offset: "earliest" }]);
      let firstEvent!: Duration;
      const round = await this.measure(rows, async () => {
        const [startMs, cpuBefore] = [performance.now(), cpuSeconds(this.pid)];
        await this.worker.api.put(name, { ...config, ...CONNECTOR_KEYS });
        const hasEvent = async () => (await consumer.poll(1_000, 1)).length > 0 || this.checkHealth();
        await until("the first event arrives", hasEvent, { intervalMs: 0 });
        firstEvent = { seconds: (performance.now() - startMs) / 1000, cpuSeconds: cpuSeconds(this.pid) - cpuBefore };
      });
      return { ...round, firstEvent };
    } finally {
      await consumer.close();
    }
  }

  /** Measures from `cause` until the topic has exactly `rows` more events. */
  async measure(rows: number, cause: () => Promise<unknown>): Promise<Round> {
    const { pid } = this;
    const { topic } = this.connector!;
    const [cpuBefore, compilerBefore] = [cpuSeconds(pid), compilerSeconds(pid)];
    this.expectedEvents += rows;
    await cause();
    let [events, polls] = [0, 0];
    await until(`${topic} has ${this.expectedEvents} events`, async () => {
      const before = events;
      events = (await this.setup.admin.listOffsets([{ topic, partition: 0 }], "latest")).get(`${topic}-0`)!;
      // A request costs the worker CPU time, so only a worker that has stalled gets one.
      polls = events > before ? 0 : polls + 1;
      if (polls % 100 === 99) await this.checkHealth();
      return events >= this.expectedEvents;
    });
    const seconds = cpuSeconds(pid) - cpuBefore;
    if (events > this.expectedEvents) throw new Error(`${topic} has ${events} events, not ${this.expectedEvents}.`);
    return { rowsPerCpuSecond: rows / seconds, compilerShare: (compilerSeconds(pid) - compilerBefore) / seconds };
  }

  close(): Promise<void> {
    return this.worker.stop("SIGKILL");
  }

  private get pid(): number {
    return this.worker.program.child.pid!;
  }

  /** @throws if the connector has failed */
  private async checkHealth(): Promise<false> {
    await this.worker.api.healthyStatus(this.connector!.name);
    return false;
  }

  private async deleteConnector(): Promise<void> {
    if (this.connector === undefined) return;
    await this.worker.api.stop(this.connector.name);
    await this.worker.api.delete(this.connector.name);
    await this.setup.admin.deleteTopic(this.connector.topic);
  }
}
