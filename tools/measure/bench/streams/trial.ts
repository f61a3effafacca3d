// One process of an application, with topics of its own.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import {
  type Admin,
  createConsumer,
  createProducer,
  createTransactionalProducer,
  type ProducerQueue,
} from "@moldau/client";
import { type Program, until } from "../../../support/cluster";
import { PeakMemory } from "../figures/memory";
import { compilerSeconds, cpuSeconds } from "../figures/process";
import type { Library } from "./libraries";
import type { Workload } from "./workloads";

const PARTITIONS = 4;
/** The last offset of a partition is a transaction marker. */
const MARKER = 1;
const FIRST_RECORDS = 1_000;
const BUFFERED_RECORDS = 10_000;
const COMMIT_INTERVAL_MS = 100;
const SMALL_BATCHES = { records: 10, gapMs: 3, betweenWaits: 500 };
// A failed record also fails the next flush.
const NO_LISTENER = { onAcknowledged: () => undefined, onFailed: () => undefined };
/** Input records are 1 ms apart, and brokers reject timestamps far in the future. */
export const RECORDS_MAX = 80_000_000;
const FIRST_TIMESTAMP_MS = Date.now() - RECORDS_MAX;

export interface Cluster {
  readonly bootstrap: string[];
  readonly admin: Admin;
}

export interface Start {
  readonly seconds: number;
  readonly cpuSeconds: number;
}

export interface Round {
  readonly recordsPerCpuSecond: number;
  /** The share of the CPU time that the JVM's compilers or V8's background threads took. */
  readonly compilerShare: number;
}

const partitionsOf = (topic: string) => Array.from({ length: PARTITIONS }, (_, partition) => ({ topic, partition }));

export class Trial {
  private static count = 0;
  private readonly id = `trial${++Trial.count}`;
  private readonly dir = mkdtempSync(join(tmpdir(), "moldau-bench-streams-"));
  private program: Program | undefined;
  private peak: PeakMemory | undefined;
  private sent = 0;

  constructor(
    private readonly cluster: Cluster,
    readonly library: Library,
    private readonly workload: Workload,
  ) {}

  get pid(): number {
    return this.program!.child.pid!;
  }

  get peakMb(): number {
    return this.peak!.mb;
  }

  /** Launches the process with input waiting, and measures until a `read_committed` consumer has the first result. */
  async start(): Promise<Start> {
    const { admin, bootstrap } = this.cluster;
    for (const topic of ["input", "other", "output"]) {
      await admin.createTopic({ name: `${this.id}-${topic}`, partitions: PARTITIONS });
    }
    await this.send(FIRST_RECORDS);
    const consumer = await this.readOutput();
    try {
      const launchedMs = performance.now();
      this.program = this.library.launch([this.workload.topology, this.id, bootstrap.join(",")], this.dir);
      this.peak = new PeakMemory(this.pid);
      await this.until("the first result is committed", async () => (await consumer.poll(200, 1)).length > 0, 0);
      return { seconds: (performance.now() - launchedMs) / 1000, cpuSeconds: cpuSeconds(this.pid) };
    } finally {
      await consumer.close();
    }
  }

  /** The input is one transaction, so the application gets all of it at once and does not wait for the producer. */
  async round(records = this.workload.roundRecords): Promise<Round> {
    const { pid } = this;
    await this.caughtUp();
    let [cpuBefore, compilerBefore] = [0, 0];
    await this.send(records, () => ([cpuBefore, compilerBefore] = [cpuSeconds(pid), compilerSeconds(pid)]));
    await this.caughtUp();
    const seconds = cpuSeconds(pid) - cpuBefore;
    return { recordsPerCpuSecond: records / seconds, compilerShare: (compilerSeconds(pid) - compilerBefore) / seconds };
  }

  /**
   * A JVM compiles a method after thousands of calls, which takes many minutes for the code that runs once for each request or commit.
   * Here Kafka Streams gets small batches and commits after each, so that those calls come many times as fast.
   */
  async exerciseCommits(durationMs: number): Promise<void> {
    const producer = createProducer({ bootstrap: this.cluster.bootstrap });
    try {
      await this.setCommitInterval(0);
      for (let batch = 1, untilMs = performance.now() + durationMs; performance.now() < untilMs; batch++) {
        this.enqueue(producer, SMALL_BATCHES.records);
        await producer.flush();
        await (batch % SMALL_BATCHES.betweenWaits === 0 ? this.caughtUp() : delay(SMALL_BATCHES.gapMs));
      }
      await this.setCommitInterval(COMMIT_INTERVAL_MS);
    } finally {
      await producer.close();
    }
  }

  /** @throws unless the committed output accounts for all input, exactly once */
  async verify(): Promise<void> {
    const { workload, library } = this;
    const ends = await this.endsOf(partitionsOf(`${this.id}-output`));
    const consumer = await this.readOutput();
    const last = new Map<string, number>();
    let records = 0;
    try {
      const hasMore = ({ partition, position }: { partition: number; position: number }): boolean =>
        position < ends[partition]!.offset - MARKER;
      while (consumer.assignment().some(hasMore)) {
        const batch = await consumer.poll(100, 10_000);
        records += batch.length;
        if (workload.measure === "records") continue;
        for (const { key, value } of batch) last.set(String(Buffer.from(key!)), Number(String(Buffer.from(value!))));
      }
    } finally {
      await consumer.close();
    }
    const found = workload.measure === "records" ? records : [...last.values()].reduce((sum, each) => sum + each, 0);
    const expected = workload.expected(this.sent);
    if (found !== expected) {
      throw new Error(
        `${workload.title}, ${library.name}: the output has ${workload.measure} ${found}, not ${expected}.`,
      );
    }
  }

  async close(): Promise<void> {
    await this.program?.stop("SIGKILL");
    rmSync(this.dir, { recursive: true, force: true });
  }

  private async send(records: number, beforeCommit?: () => void): Promise<void> {
    const producer = createTransactionalProducer({ bootstrap: this.cluster.bootstrap, transactionalId: "input" });
    try {
      await producer.beginTransaction();
      for (let left = records; left > 0; left -= BUFFERED_RECORDS) {
        this.enqueue(producer, Math.min(left, BUFFERED_RECORDS));
        await producer.flush();
      }
      beforeCommit?.();
      await producer.commitTransaction();
    } finally {
      await producer.close();
    }
  }

  private enqueue(producer: ProducerQueue, records: number): void {
    const topics = { input: `${this.id}-input`, other: `${this.id}-other` };
    for (const end = this.sent + records; this.sent < end; this.sent++) {
      const { topic, key, value } = this.workload.record(this.sent);
      const partition = key === null ? this.sent % PARTITIONS : undefined;
      const timestampMs = FIRST_TIMESTAMP_MS + this.sent;
      producer.enqueue({ topic: topics[topic], partition, key, value, timestampMs }, NO_LISTENER);
    }
  }

  private async setCommitInterval(intervalMs: number): Promise<void> {
    const program = this.program!;
    program.child.stdin!.write(`${intervalMs}\n`);
    await this.until("the commit interval is set", () =>
      Promise.resolve(program.output.includes(`commits every ${intervalMs} ms`)),
    );
  }

  /** Waits until the application has committed all records of its input and repartition topics. */
  private async caughtUp(): Promise<void> {
    const { admin } = this.cluster;
    const isSource = new RegExp(`^${this.id}-(input|other|.*-repartition)$`);
    const sources = (await admin.listTopics()).flatMap(({ name }) => (isSource.test(name) ? partitionsOf(name) : []));
    await this.until("all input is committed", async () => {
      const committed = await admin.committedOffsets(this.id);
      return (await this.endsOf(sources)).every(({ topic, partition, offset }) => {
        const position = committed.find((at) => at.topic === topic && at.partition === partition)?.offset ?? 0;
        return position >= offset - MARKER;
      });
    });
  }

  private async endsOf(partitions: readonly { topic: string; partition: number }[]) {
    const ends = await this.cluster.admin.listOffsets(partitions, "latest");
    return partitions.map((at) => ({ ...at, offset: ends.get(`${at.topic}-${at.partition}`)! }));
  }

  private async readOutput() {
    const consumer = createConsumer({ bootstrap: this.cluster.bootstrap, isolation: "read_committed" });
    await consumer.assign(partitionsOf(`${this.id}-output`).map((each) => ({ ...each, offset: "earliest" })));
    return consumer;
  }

  private async until(what: string, look: () => Promise<boolean>, intervalMs = 50): Promise<void> {
    const program = this.program!;
    const lookWhileRunning = (): Promise<boolean> => {
      if (program.exit === undefined) return look();
      throw new Error(`The ${this.library.name} application has ended (${program.exit}):\n${program.output}`);
    };
    await until(what, lookWhileRunning, { intervalMs });
  }
}
