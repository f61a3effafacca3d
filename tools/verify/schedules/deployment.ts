// A simulated cluster with the queue "jobs", and processes of an application with the real client. All wall clocks can be moved forward
// together, so that the days between two occurrences cost nothing.
import { type Admin, createAdmin, type Schedule, type ScheduleOptions, startSchedule } from "@moldau/client";
import { ClientCluster, type Owner, WALL_START_MS } from "@moldau/simulation";
import type { Job } from "./model";

export const TOPIC = "jobs";

const CONFIG = {
  "offsets.topic.num.partitions": "1",
  "transaction.state.log.num.partitions": "1",
  "share.coordinator.state.topic.num.partitions": "1",
  "offsets.topic.replication.factor": "1",
  "transaction.state.log.replication.factor": "1",
  "transaction.state.log.min.isr": "1",
  "share.coordinator.state.topic.replication.factor": "1",
  "share.coordinator.state.topic.min.isr": "1",
  "log.cleaner.dedupe.buffer.size": "100000",
};
const RETENTION_MS = 800 * 86_400_000;

export type Declaration = Omit<ScheduleOptions, "bootstrap" | "topic">;

export interface InstanceOptions {
  readonly schedules: readonly Declaration[];
  readonly onWarning: (message: string) => void;
  readonly clockAheadMs?: number;
}

export interface Instance {
  readonly owner: Owner;
  readonly handles: Schedule[];
}

export const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

export class Deployment {
  readonly cluster: ClientCluster;
  admin!: Admin;
  private skippedMs = 0;
  private offset = 0;
  private readonly clocks = new Map<Owner, number>();

  constructor(seed: number) {
    this.cluster = new ClientCluster(seed, CONFIG);
  }

  /** The time of a correct clock. */
  get nowMs(): number {
    return WALL_START_MS + Math.floor(this.cluster.time.nowMs) + this.skippedMs;
  }

  /** Of the process that calls it. */
  get hasWrongClock(): boolean {
    return Date.now() !== this.nowMs;
  }

  run<T>(main: (deployment: Deployment) => Promise<T>): Promise<T> {
    const { cluster } = this;
    return cluster.run(async () => {
      // The simulation restores the function when it ends.
      Date.now = () => this.nowMs + (this.clocks.get(cluster.time.current) ?? 0);
      this.admin = createAdmin({ bootstrap: cluster.bootstrap });
      await this.admin.createQueue({ name: TOPIC, partitions: 1, retentionMs: RETENTION_MS });
      return main(this);
    }, 1e9);
  }

  skipTo(timeMs: number): void {
    this.skippedMs += Math.max(0, timeMs - this.nowMs);
    for (const node of this.cluster.nodes.values()) node.wallSkewMs = this.skippedMs;
  }

  setClock({ owner }: Pick<Instance, "owner">, aheadMs: number): void {
    this.clocks.set(owner, aheadMs);
  }

  async start({ schedules, onWarning, clockAheadMs = 0 }: InstanceOptions): Promise<Instance> {
    // Schedules with equal client options would share their connections, although they are in different processes.
    const client = { bootstrap: this.cluster.bootstrap, onEvent() {} };
    const handles: Schedule[] = [];
    const owner = this.cluster.spawn(() => {
      for (const schedule of schedules)
        void startSchedule({ ...client, topic: TOPIC, onWarning, ...schedule }).then((handle) => handles.push(handle));
    });
    this.setClock({ owner }, clockAheadMs);
    while (handles.length < schedules.length) await sleep(20);
    return { owner, handles };
  }

  async stop({ owner, handles }: Instance, how: "close" | "kill"): Promise<void> {
    let isClosed = how === "kill";
    const close = () => void Promise.all(handles.map((handle) => handle.close())).then(() => (isClosed = true));
    if (!isClosed) this.cluster.time.after(0, close, owner);
    while (!isClosed) await sleep(20);
    this.cluster.kill(owner);
  }

  /** The committed jobs since the last call. */
  async newJobs(): Promise<(Job & { isTriggered: boolean })[]> {
    const at = { topic: TOPIC, partition: 0, offset: this.offset };
    const { records, nextOffset } = await this.admin.readRecords(at, {
      bytesMax: 1 << 20,
      isolation: "read_committed",
    });
    this.offset = Math.max(this.offset, nextOffset);
    return [...records].map(({ headers, value, timestampMs }) => {
      const header = (name: string) => headers.find((each) => each.name === `moldau.schedule.${name}`)?.value;
      return {
        name: String(header("name")),
        timeMs: Date.parse(String(header("time"))),
        // A fast clock must not hide an early job.
        sentMs: Math.min(timestampMs, this.nowMs),
        value: String(value),
        isTriggered: header("triggered") !== undefined,
      };
    });
  }
}
