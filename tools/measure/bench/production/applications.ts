/**
 * Stock clients in a process of their own, which serves all clusters so that it is equally warm for each. It reads
 * tab-separated commands, and prints one line for each:
 *
 *   open NAME FILE TOPIC GROUPS TRANSACTIONAL   connects, and waits until each member has partitions
 *   run NAME,… RATE COUNT                       prints for each the seconds, and the p50 and p99 from due time to delivery in ms
 *   close NAME
 */
import { type ChildProcess, spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { installPython, python } from "../../../verify/conformance/python.mjs";
import { cpuFigures, watchCpuUse } from "../figures/cpu-use";
import { eventCounts } from "../figures/process";
import type { Figures } from "../measurement";
import { classPath } from "../systems/apache-kafka";
import { start } from "../systems/children";
import { type Deployment, SCRAM_MODULE, USER } from "./deployments";

export type Library = "java" | "librdkafka";

export interface Workload {
  library: Library;
  groups?: number;
  compression?: "lz4";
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
  private readonly child: ChildProcess;
  private readonly lines: AsyncIterator<string>;

  constructor(private readonly library: Library) {
    const [command, ...args] =
      library === "java"
        ? ["java", "-Xmx2G", "-XX:+UseParallelGC", "-cp", classPath, join(__dirname, "Application.java")]
        : [python, join(__dirname, "application.py")];
    this.child = start(command, args, { stdio: ["pipe", "pipe", "inherit"] });
    // If the process has ended, the end of its output reports that.
    this.child.stdin!.on("error", () => undefined);
    this.lines = createInterface(this.child.stdout!)[Symbol.asyncIterator]();
  }

  async open(deployment: Deployment, topic: string, workload: Workload): Promise<void> {
    const { groups = 1, compression, isTransactional = false } = workload;
    const file = `${deployment.system.dir}.properties`;
    const settings = [...this.loginAt(deployment), ...(compression ? [`compression.type=${compression}`] : [])];
    writeFileSync(file, settings.join("\n"));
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

  private loginAt({ address, ca }: Deployment): string[] {
    const { username, password, mechanism } = USER;
    const common = [`bootstrap.servers=${address}`, "security.protocol=SASL_SSL", `sasl.mechanism=${mechanism}`];
    if (this.library === "librdkafka")
      return [...common, `ssl.ca.location=${ca}`, `sasl.username=${username}`, `sasl.password=${password}`];
    const jaas = `sasl.jaas.config=${SCRAM_MODULE} required username="${username}" password="${password}";`;
    return [...common, "ssl.truststore.type=PEM", `ssl.truststore.location=${ca}`, jaas];
  }

  private async send(
    deployments: readonly Deployment[],
    command: string,
    ...args: (string | number | boolean)[]
  ): Promise<string> {
    const names = deployments.map(({ system }) => system.name).join();
    this.child.stdin!.write(`${[command, names, ...args].join("\t")}\n`);
    const line = await Promise.race([this.lines.next(), ...deployments.map(({ system }) => system.failed)]);
    if (line.done) throw new Error(`the ${this.library} clients have exited during "${command}" on ${names}`);
    return line.value;
  }
}
