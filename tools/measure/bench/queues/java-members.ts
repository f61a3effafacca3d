// A share group of Java members with its backlog, on one system.
import type { ChildProcess } from "node:child_process";
import { createInterface } from "node:readline";
import { setTimeout as delay } from "node:timers/promises";
import { createAdmin, createProducer } from "@moldau/client";
import { compilerSeconds, cpuSeconds } from "../figures/process";
import { end, start } from "../systems/children";
import type { System } from "../systems/system";

export interface Load {
  members: number;
  partitions: number;
  recordsPerPoll: number;
  acquireMode: "record_limit" | "batch_optimized";
}

export interface Sample {
  jobsPerSecond: number;
  /** CPU time of the system's processes, without the members and without JIT compilers. */
  cpuUsPerJob: number;
  cores: number;
  /** The part of all its CPU time that compilers have taken. */
  compilerShare: number;
}

const NAME = "jobs";
const JOB_BYTES = 100;
/** About ten jobs. Kafka sends a whole batch for each acquired job, so larger batches would be to its disadvantage. */
const BATCH_BYTES = 1_200;
/** Java's default `batch.size`, for members that take whole batches. */
const WHOLE_BATCH_BYTES = 16_384;
const FIRST_GUESS_PER_SECOND = 5_000;

export class JavaMembers {
  private readonly jvm: ChildProcess;
  private readonly lines: AsyncIterator<string>;
  private produced = 0;
  private fastest = FIRST_GUESS_PER_SECOND;

  private constructor(
    readonly system: System,
    private readonly load: Load,
    classPath: string,
  ) {
    const args = [system.bootstrap, NAME, load.members, load.recordsPerPoll, load.acquireMode].map(String);
    // The first tier of the compiler is warm within seconds, and leaves the cores to the systems.
    const flags = ["-Xmx1g", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Dslf4j.internal.verbosity=ERROR"];
    this.jvm = start("java", [...flags, "-cp", classPath, "ShareMembers", ...args], {
      stdio: ["pipe", "pipe", "inherit"],
    });
    this.lines = createInterface({ input: this.jvm.stdout! })[Symbol.asyncIterator]();
  }

  static async start(system: System, load: Load, classPath: string): Promise<JavaMembers> {
    await using admin = createAdmin({ bootstrap: [system.bootstrap] });
    await admin.createTopic({ name: NAME, partitions: load.partitions });
    await admin.alterConfigs({ type: "group", name: NAME }, { "share.auto.offset.reset": "earliest" });
    return new JavaMembers(system, load, classPath);
  }

  /** Lets the members work for `leadSeconds`, measures them for `seconds`, and pauses them. */
  async measure(
    mode: "run" | "slow",
    { leadSeconds, seconds }: { leadSeconds: number; seconds: number },
  ): Promise<Sample> {
    await this.fill(2 * this.fastest * (leadSeconds + seconds));
    const started = await this.totals(mode);
    await delay(leadSeconds * 1000);
    const before = await this.totals(mode);
    await delay(seconds * 1000);
    const after = await this.totals("pause");
    if (after.accepted > this.produced - 1_000) {
      // The backlog ran out, so the members were idle for a part of the time.
      this.fastest = (after.accepted - started.accepted) / (leadSeconds + seconds);
      return this.measure(mode, { leadSeconds, seconds });
    }
    const jobs = after.accepted - before.accepted;
    const tookSeconds = (after.atNs - before.atNs) / 1e9;
    const cpu = after.cpu - before.cpu;
    this.fastest = Math.max(this.fastest, jobs / tookSeconds);
    return {
      jobsPerSecond: jobs / tookSeconds,
      cpuUsPerJob: ((cpu - (after.compilers - before.compilers)) * 1e6) / jobs,
      cores: cpu / tookSeconds,
      compilerShare: (after.compilers - before.compilers) / cpu,
    };
  }

  async totals(mode: "run" | "slow" | "pause") {
    this.jvm.stdin!.write(`${mode}\n`);
    const line = await Promise.race([this.lines.next(), this.system.failed]);
    if (line.done) throw new Error(`the members of ${this.system.name} have exited`);
    const [accepted = 0, failed = 0, redelivered = 0, active = 0, atNs = 0] = line.value.split(" ").map(Number);
    const sum = (of: (pid: number) => number) => this.system.processes().reduce((all, { pid }) => all + of(pid), 0);
    return { accepted, failed, redelivered, active, atNs, cpu: sum(cpuSeconds), compilers: sum(compilerSeconds) };
  }

  stop(): Promise<void> {
    return end(this.jvm, "SIGKILL");
  }

  private async fill(backlog: number): Promise<void> {
    const { accepted } = await this.totals("pause");
    const { partitions, recordsPerPoll, acquireMode } = this.load;
    const batchBytesMax = acquireMode === "record_limit" ? BATCH_BYTES : WHOLE_BATCH_BYTES;
    const wanted = accepted + Math.max(backlog, 50_000 * Math.min(recordsPerPoll, 20));
    await using producer = createProducer({ bootstrap: [this.system.bootstrap], batchBytesMax });
    const value = Buffer.alloc(JOB_BYTES, "job");
    while (this.produced < wanted) {
      const job = () => ({ topic: NAME, partition: this.produced++ % partitions, value });
      await producer.sendAll(Array.from({ length: 2_000 }, job));
    }
  }
}
