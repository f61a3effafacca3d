import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Admin, createAdmin, createConsumer, createProducer, type IncomingRecord } from "@moldau/client";
import type { Properties } from "@moldau/connect";
import { createTaskRuntime, type RunningTask, type TaskRuntime, type TaskStatus } from "@moldau/connect-tasks";
import type { ServiceTracing } from "@moldau/telemetry";
import { eventually } from "@moldau/e2e-support";
import { startCluster, type TestCluster } from "@moldau/testkit";

export interface ObservedTask {
  readonly task: RunningTask;
  readonly statuses: TaskStatus[];
  readonly topics: string[];
  /** The first line of the first failure's trace. */
  failure(): Promise<string>;
}

/** A cluster, and runtimes without a worker around them. */
export class Fixture {
  readonly folder = mkdtempSync(join(tmpdir(), "moldau-connect-"));
  readonly logs: string[] = [];
  admin!: Admin;
  private cluster!: TestCluster;
  private readonly runtimes: TaskRuntime[] = [];

  constructor() {
    beforeAll(async () => {
      this.cluster = await startCluster();
      this.admin = createAdmin(this.client);
      await this.admin.createTopic({ name: "offsets", partitions: 2, configs: { "cleanup.policy": "compact" } });
    });
    afterAll(async () => {
      await Promise.all(this.runtimes.map((runtime) => runtime.close()));
      await this.admin.close();
      await this.cluster.stop();
      rmSync(this.folder, { recursive: true, force: true });
    });
  }

  private get client() {
    return { bootstrap: [this.cluster.bootstrap].flat() };
  }

  runtime(properties: Properties = {}, tracing?: ServiceTracing, { isNewGroup = false } = {}): TaskRuntime {
    const runtime = createTaskRuntime({
      client: this.client,
      tracing,
      isExactlyOnceByDefault: () => isNewGroup,
      groupId: "workers",
      offsetsTopic: "offsets",
      log: (level, message) => this.logs.push(`${level} ${message}`),
      properties: {
        "plugin.path": join(__dirname, "plugins"),
        "value.converter.schemas.enable": "false",
        "offset.flush.interval.ms": "50",
        "task.restart.backoff.ms": "20",
        ...properties,
      },
    });
    this.runtimes.push(runtime);
    return runtime;
  }

  start(
    runtime: TaskRuntime,
    properties: Properties,
    { isPaused = false, taskId = 0, taskCount = 1 } = {},
  ): ObservedTask {
    const [statuses, topics]: [TaskStatus[], string[]] = [[], []];
    const task = runtime.startTask({
      connectorName: properties.name!,
      taskId,
      taskCount,
      isPaused,
      config: () => Promise.resolve({ properties }),
      onStatus: (status) => statuses.push(status),
      onTopic: (topic) => topics.push(topic),
    });
    async function failure(): Promise<string> {
      await eventually(() => expect(statuses.map(({ state }) => state)).toContain("FAILED"));
      return statuses.find((status) => status.state === "FAILED")!.trace.split("\n")[0]!;
    }
    return { task, statuses, topics, failure };
  }

  /** A number stands for `{"n": number}`. With `partitions`, the values go to that many partitions in turn. */
  async send(topic: string, values: readonly (number | string)[], key?: string, partitions?: number): Promise<void> {
    const producer = createProducer(this.client);
    const textOf = (value: number | string) => (typeof value === "string" ? value : JSON.stringify({ n: value }));
    await producer
      .sendAll(
        values.map((value, i) => ({ topic, key, partition: partitions && i % partitions, value: textOf(value) })),
      )
      .finally(() => producer.close());
  }

  /** The committed records of partition 0. */
  async read(topic: string): Promise<IncomingRecord[]> {
    const [end] = (
      await this.admin.listOffsets([{ topic, partition: 0 }], "latest", { isolation: "read_committed" })
    ).values();
    await using consumer = createConsumer({ ...this.client, isolation: "read_committed" });
    await consumer.assign([{ topic, partition: 0, offset: 0 }]);
    const records: IncomingRecord[] = [];
    while (consumer.assignment()[0]!.position < end!) records.push(...(await consumer.poll(20)));
    return records;
  }

  async numbers(topic: string): Promise<number[]> {
    return (await this.read(topic)).map(({ value }) => (JSON.parse(Buffer.from(value!).toString()) as { n: number }).n);
  }

  lines(file: string): number[] {
    return existsSync(file) ? readFileSync(file, "utf8").split("\n").slice(0, -1).map(Number) : [];
  }
}

export function headersOf({ headers }: IncomingRecord): Record<string, string> {
  return Object.fromEntries(
    headers.map(({ name, value }) => [name.replace("__connect.errors.", ""), Buffer.from(value!).toString()]),
  );
}

export function range(end: number, start = 0): number[] {
  return Array.from({ length: end - start }, (_, i) => start + i);
}
