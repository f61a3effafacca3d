/**
 * Stock clients in a process of their own, which serves all clusters so that it is equally warm for each. It reads
 * tab-separated commands, and prints one line for each:
 *
 *   open NAME FILE TOPIC GROUPS TRANSACTIONAL   connects, and waits until each member has partitions
 *   run NAME,… RATE COUNT                       prints for each the seconds, and the p50 and p99 from due time to delivery in ms
 *   close NAME
 */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { installPython, python } from "../../../verify/conformance/python.mjs";
import { cpuFigures, watchCpuUse } from "../figures/cpu-use";
import { eventCounts } from "../figures/process";
import type { Figures } from "../measurement";
import { ClientProcess, type Library } from "./client-process";
import type { Deployment } from "./deployments";

export interface Workload {
  library: Library;
  groups?: number;
  compression?: "lz4" | "zstd";
  /** Each producer commits every 100 ms, and the consumers read committed records. */
  isTransactional?: boolean;
}

export interface Load {
  /** Records per second; with 0, as many as possible. */
  rate: number;
  count: number;
}

export function whyNoLibrdkafka(): string | undefined {
  installPython(console.error);
  return spawnSync(python, ["-c", "import confluent_kafka"]).status === 0 ? undefined : "no confluent-kafka for Python";
}

export class Applications {
  private readonly process: ClientProcess;

  constructor(library: Library) {
    const programs = { java: join(__dirname, "Application.java"), librdkafka: join(__dirname, "application.py") };
    this.process = new ClientProcess(library, programs);
  }

  async open(deployment: Deployment, topic: string, workload: Workload): Promise<void> {
    const { groups = 1, compression, isTransactional = false } = workload;
    const file = this.process.writeSettings(deployment, compression ? [`compression.type=${compression}`] : []);
    await this.send([deployment], "open", file, topic, groups, isTransactional);
  }

  async run(deployment: Deployment, load: Load): Promise<Figures> {
    return (await this.runTogether([deployment], load))[0]!;
  }

  /** Gives each deployment the whole load, at the same time. Only the Java clients can serve several at once. */
  async runTogether(deployments: readonly Deployment[], { rate, count }: Load): Promise<Figures[]> {
    const meters = deployments.map(({ system }) => {
      const pids = system.processes().map(({ pid }) => pid);
      return { pids, before: eventCounts(pids), cpuUse: watchCpuUse(system) };
    });
    const results = (await this.send(deployments, "run", rate, count)).split("\t");
    return meters.map(({ pids, before, cpuUse }, i) => {
      const after = eventCounts(pids);
      const [seconds = NaN, p50Ms = NaN, p99Ms = NaN] = results[i]!.split(" ").map(Number);
      return {
        recordsPerSecond: count / seconds,
        p50Ms,
        p99Ms,
        reads: (after.reads - before.reads) / count,
        writes: (after.writes - before.writes) / count,
        wakeUps: (after.wakeUps - before.wakeUps) / count,
        ...cpuFigures(cpuUse(), count),
      };
    });
  }

  async close(deployment: Deployment): Promise<void> {
    await this.send([deployment], "close");
  }

  private send(
    deployments: readonly Deployment[],
    command: string,
    ...args: (string | number | boolean)[]
  ): Promise<string> {
    const names = deployments.map(({ system }) => system.name).join();
    return this.process.send(deployments, [command, names, ...args]);
  }
}
