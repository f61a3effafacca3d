import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { type Admin, createAdmin, createProducer, type Producer } from "@moldau/client";
import { anonymousMb, PeakMemory } from "../figures/memory";
import { cpuSeconds } from "../figures/process";
import { BROKERS, RESTART_DELAY_MS, type ScaledCluster } from "./clusters";
import type { Figures } from "./report";

export const TOPIC_PARTITIONS = 50;
/** Topics are created and written in groups of this size. */
const TOPICS_AT_ONCE = 40;
const PREFIX = "scale-";
const IDLE = { fromMs: 10_000, forMs: 20_000 };

/** In their order. Creation always comes first. */
export const PHASES = ["idle", "kill", "monitor", "failover", "roll", "delete"] as const;

/** One cluster with one number of partitions. Each phase adds to `figures`. Figures of brokers are those of the worst one. */
export class Trial {
  readonly figures: Figures = {};
  readonly #cluster: ScaledCluster;
  readonly #topics: string[];
  readonly #admin: Admin;
  readonly #producer: Producer;
  readonly #closing = new AbortController();
  /** Of each broker's process since the trial began, including those that were killed. */
  readonly #peaks: PeakMemory[] = [];

  constructor(cluster: ScaledCluster, partitions: number) {
    this.#cluster = cluster;
    this.#topics = Array.from({ length: partitions / TOPIC_PARTITIONS }, (_, i) => `${PREFIX}${i}`);
    const bootstrap = [cluster.system.bootstrap];
    this.#admin = createAdmin({ bootstrap });
    this.#producer = createProducer({ bootstrap });
  }

  /** Loads the code of topic creation and replication, and gets a producer id. */
  async prepare(): Promise<void> {
    this.#peaks.push(...this.#pidsOf(BROKERS).map((pid) => new PeakMemory(pid)));
    await this.#create("first");
    await this.#write(["first"]);
  }

  async create(): Promise<void> {
    this.figures.createSeconds = await secondsOf(async () => {
      for (const group of groupsOf(this.#topics)) await Promise.all(group.map((name) => this.#create(name)));
      await this.#write(this.#topics);
    });
    await this.#write(this.#topics);
  }

  async idle(): Promise<void> {
    await this.#sleep(IDLE.fromMs);
    const used = this.#meter(BROKERS);
    const seconds = await secondsOf(() => this.#sleep(IDLE.forMs));
    this.figures.idlePercent = (100 * used()) / seconds;
    this.figures.memoryMb = Math.max(...this.#pidsOf(BROKERS).map(anonymousMb));
  }

  /** Each partition takes a write meanwhile, so the broker has to catch up in all of them. */
  async kill(): Promise<void> {
    const victim = (await this.#admin.describeQuorum())!.leaderId === 2 ? 3 : 2;
    const used = this.#meter(BROKERS.filter((id) => id !== victim));
    this.figures.inSyncSeconds = await secondsOf(async () => {
      await Promise.all([this.#restart(victim, "SIGKILL"), this.#write(this.#topics)]);
      this.#peaks.push(new PeakMemory(this.#pidsOf([victim])[0]!));
      await this.#untilInSync();
    });
    this.figures.otherCpuSeconds = used();
    this.figures.peakMemoryMb = Math.max(...this.#peaks.map(({ mb }) => mb));
    for (const peak of this.#peaks) peak.stop();
  }

  async monitor(): Promise<void> {
    const { adminUrl } = this.#cluster;
    if (adminUrl === undefined) return;
    const get = async (path: string) => {
      const response = await fetch(`${adminUrl}/${path}`, { signal: this.#closing.signal });
      if (!response.ok) throw new Error(`${path}: status ${response.status}: ${await response.text()}`);
      return response.text();
    };
    let metrics = "";
    const seconds = await secondsOf(async () => (metrics = await get("metrics")));
    const replicas = metrics.match(new RegExp(`^kafka_log_log_size\\{.*"${PREFIX}`, "gm"))?.length ?? 0;
    if (replicas !== BROKERS.length * TOPIC_PARTITIONS * this.#topics.length)
      throw new Error(`the scrape has only ${replicas} replicas`);
    this.figures.scrapeSeconds = seconds;
    const times: number[] = [];
    for (const page of ["nodes", "health", "topics", `partitions?topic=${PREFIX}0`])
      times.push(await secondsOf(() => get(`console/api/${page}`)));
    this.figures.consoleSeconds = Math.max(...times);
  }

  /** Does nothing where the controllers share the brokers' processes. */
  async failover(): Promise<void> {
    const pid = this.#pidOf(`controller-${(await this.#admin.describeQuorum())!.leaderId}`);
    if (pid === undefined) return;
    this.figures.failoverSeconds = await secondsOf(async () => {
      process.kill(pid, "SIGKILL");
      await this.#create("after-failover");
      await this.#write(["after-failover"]);
    });
  }

  async roll(): Promise<void> {
    this.figures.rollSeconds = await secondsOf(async () => {
      for (const id of BROKERS) {
        await this.#restart(id, "SIGTERM");
        await this.#untilInSync();
      }
    });
    await this.#write(this.#topics);
  }

  async delete(): Promise<void> {
    const { dir } = this.#cluster.system;
    const hasLogs = (path: string) => readdirSync(path).some((name) => name.startsWith(PREFIX));
    const folders = readdirSync(dir, { withFileTypes: true }).filter((entry) => entry.isDirectory());
    const logDirs = folders.map(({ name }) => join(dir, name)).filter(hasLogs);
    if (logDirs.length !== BROKERS.length) throw new Error(`${dir} has ${logDirs.length} log directories`);
    this.figures.deleteSeconds = await secondsOf(async () => {
      await this.#admin.deleteTopics(this.#topics);
      while (logDirs.some(hasLogs)) await this.#pause();
    });
  }

  /** Ends a phase that is still running. */
  close(): void {
    this.#closing.abort();
    void Promise.allSettled([this.#admin.close(), this.#producer.close()]);
  }

  #create(name: string): Promise<unknown> {
    return this.#admin.createTopic({ name, partitions: TOPIC_PARTITIONS, replicationFactor: BROKERS.length });
  }

  /** Writes a record to each partition. Failed sends are counted and repeated. */
  async #write(topics: readonly string[]): Promise<void> {
    for (const group of groupsOf(topics)) {
      let records = group.flatMap((topic) =>
        Array.from({ length: TOPIC_PARTITIONS }, (_, partition) => ({ topic, partition, value: "x" })),
      );
      while (records.length > 0) {
        const outcomes = await Promise.allSettled(records.map((record) => this.#producer.send(record)));
        records = records.filter((_, i) => outcomes[i]!.status === "rejected");
        this.figures.failedSends = (this.figures.failedSends ?? 0) + records.length;
        if (records.length > 0) await this.#pause();
      }
    }
  }

  async #restart(id: number, signal: NodeJS.Signals): Promise<void> {
    const [pid] = this.#pidsOf([id]);
    process.kill(pid!, signal);
    while (existsSync(`/proc/${pid}`)) await this.#sleep(20);
    await this.#sleep(RESTART_DELAY_MS);
    this.#cluster.launchBroker?.(id);
  }

  /** Describing all topics is costly, so it waits for one topic that is behind before it looks at all again. */
  async #untilInSync(): Promise<void> {
    const lastBehind = async (names: readonly string[]) =>
      (await this.#admin.describeTopics(names)).findLast(({ partitions }) =>
        partitions.some(({ isr }) => isr.length < BROKERS.length),
      )?.name;
    for (let name; (name = await lastBehind(this.#topics)) !== undefined;) {
      do await this.#sleep(100);
      while (await lastBehind([name]));
    }
  }

  /** Returns how to read the most CPU seconds that one of these brokers has used since. */
  #meter(brokers: readonly number[]): () => number {
    const pids = this.#pidsOf(brokers);
    const before = pids.map(cpuSeconds);
    return () => Math.max(...pids.map((pid, i) => cpuSeconds(pid) - before[i]!));
  }

  #pidsOf(brokers: readonly number[]): number[] {
    return brokers.map((id) => {
      const pid = this.#pidOf(`broker-${id}`);
      if (pid === undefined) throw new Error(`broker ${id} is not running`);
      return pid;
    });
  }

  #pidOf(process: string): number | undefined {
    return this.#cluster.system.processes().find(({ name }) => name === process)?.pid;
  }

  #pause(): Promise<void> {
    return this.#sleep(Math.max(100, this.#topics.length));
  }

  #sleep(ms: number): Promise<void> {
    return delay(ms, undefined, { signal: this.#closing.signal });
  }
}

async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const startedMs = performance.now();
  await work();
  return (performance.now() - startedMs) / 1_000;
}

function* groupsOf(topics: readonly string[]): Generator<string[]> {
  for (let i = 0; i < topics.length; i += TOPICS_AT_ONCE) yield topics.slice(i, i + TOPICS_AT_ONCE);
}
