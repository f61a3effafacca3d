// A cluster with schemas, a queue, SQL tables, a streams application, a source and a sink in use.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { appendFileSync, mkdirSync, mkdtempSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { createAdmin, createProducer, createShareConsumer } from "@moldau/client";
import { KafkaStreams, Serdes, StreamsBuilder } from "@moldau/streams";
import { eventually, launcher, type LocalCluster, Program, startLocalCluster, until } from "../../../support/cluster";
import { TIERED } from "../../../support/minio/bucket";

/** What outlives a cluster. */
export interface Site {
  readonly directory: string;
  /** The bucket's settings and credentials. */
  readonly env: Record<string, string>;
  readonly options: readonly string[];
}

const PARTITIONS = [0, 1, 2];
const STRINGS = { "value.converter": "org.apache.kafka.connect.storage.StringConverter" };
export const PATIENCE = { timeoutMs: 120_000, intervalMs: 500 };

export const range = (from: number, to: number): string[] =>
  Array.from({ length: to - from }, (_, i) => `line${from + i}`);

export class Platform {
  private constructor(
    readonly cluster: LocalCluster,
    private readonly site: Site,
  ) {}

  static async start(
    site: Site,
    args: readonly string[] = [],
    { data = mkdtempSync(join(site.directory, "data-")) } = {},
  ): Promise<Platform> {
    const files = join(site.directory, "files");
    mkdirSync(files, { recursive: true });
    const cluster = await startLocalCluster({
      data,
      args: [
        ...site.options,
        "--no-rest",
        "--registry-port",
        "0",
        "--sql-port",
        "0",
        "--connect-port",
        "0",
        "--connect-allow",
        files,
        ...args,
      ],
      config: {
        "offsets.topic.num.partitions": 3,
        "transaction.state.log.num.partitions": 2,
        "share.coordinator.state.topic.num.partitions": 2,
      },
      launch: (all) => Program.node([launcher, ...all], { env: { PATH: process.env.PATH, ...site.env } }),
    });
    return new Platform(cluster, site);
  }

  private get client() {
    return { bootstrap: this.cluster.bootstrap };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.cluster.stop("SIGKILL");
  }

  /** Runs a command line as a user who has copied it from the report. */
  async shell(line: string): Promise<string> {
    const { directory, env } = this.site;
    const addresses = {
      MOLDAU_BOOTSTRAP: this.cluster.bootstrap.join(),
      MOLDAU_SQL_SERVER: await this.cluster.serviceUrl("sql"),
      MOLDAU_CONNECT: await this.cluster.serviceUrl("connect"),
    };
    const script = `moldau() { "${process.execPath}" "${launcher}" "$@"; }\n${line}`;
    const options = { cwd: directory, env: { PATH: process.env.PATH, HOME: directory, ...env, ...addresses } };
    return (await promisify(execFile)("sh", ["-c", script], options)).stdout;
  }

  async call<T>(service: string, path: string, body?: object, method = body ? "POST" : "GET"): Promise<T> {
    const headers = { "content-type": "application/json", accept: "application/json" };
    const response = await fetch((await this.cluster.serviceUrl(service)) + path, {
      method,
      headers,
      body: JSON.stringify(body),
    });
    const text = await response.text();
    assert(response.ok, text);
    return JSON.parse(text || "null") as T;
  }

  /** Leaves 30 records in each input, 10 lines in the source and the sink, and 5 of 10 jobs in the queue. */
  async fill(): Promise<void> {
    await using admin = createAdmin(this.client);
    for (const name of ["clicks", "visits"])
      await admin.createTopic({ name, partitions: PARTITIONS.length, configs: TIERED });
    for (const name of ["lines", "jobs"]) await admin.createTopic({ name, configs: TIERED });
    await this.register("payments");
    const tables = ["clicks", "visits"].map(
      (name) =>
        `CREATE STREAM ${name} (id STRING KEY, page STRING) WITH (kafka_topic='${name}', value_format='JSON');` +
        `CREATE TABLE all_${name} WITH (value_format='AVRO') AS SELECT page, COUNT(*) AS c FROM ${name} GROUP BY page;`,
    );
    await this.call("sql", "/ksql", { ksql: tables.join("") });
    this.appendLines(0, 10);
    const feed = { "connector.class": "FileStreamSource", file: this.file("feed.txt"), topic: "lines", ...STRINGS };
    await this.call("connect", "/connectors", { name: "feed", config: feed });
    await this.configureSink("first");
    for (const topic of ["clicks", "visits"]) await this.send(topic, 30);
    await admin.alterShareGroupOffsets("workers", [{ topic: "jobs", partition: 0, offset: 0 }]);
    await using producer = createProducer(this.client);
    await producer.sendAll(range(0, 5).map((value) => ({ topic: "jobs", value })));
    await this.expectJobs(range(0, 5));
    await producer.sendAll(range(5, 10).map((value) => ({ topic: "jobs", value })));
    for (const topic of ["clicks", "visits"]) await this.expectTotal(topic, 30);
    await this.runCounter(30);
    await this.expectExported("first", range(0, 10));
    await this.awaitSourceOffset();
  }

  async register(name: string): Promise<number> {
    const schema = JSON.stringify({ type: "record", name, fields: [{ name, type: "int" }] });
    return (await this.call<{ id: number }>("registry", `/subjects/${name}-value/versions`, { schema })).id;
  }

  async send(topic: string, count: number): Promise<void> {
    await using producer = createProducer(this.client);
    await producer.sendAll(
      Array.from({ length: count }, (_, i) => ({
        topic,
        key: "key",
        partition: i % PARTITIONS.length,
        value: `{"page":"p${i % 5}"}`,
      })),
    );
  }

  async configureSink(folder: string): Promise<void> {
    const target = { directory: this.file("."), "topics.dir": folder, "format.class": "JsonFormat", "flush.size": "1" };
    await this.call(
      "connect",
      "/connectors/export/config",
      { "connector.class": "DirectorySinkConnector", topics: "lines", ...target, ...STRINGS },
      "PUT",
    );
  }

  appendLines(from: number, to: number): void {
    appendFileSync(this.file("feed.txt"), `${range(from, to).join("\n")}\n`);
  }

  async awaitSourceOffset(): Promise<void> {
    const position = new RegExp(`:${readFileSync(this.file("feed.txt")).length}\\b`);
    await eventually(
      async () => assert.match(JSON.stringify(await this.call("connect", "/connectors/feed/offsets")), position),
      PATIENCE,
    );
  }

  async expectExported(folder: string, lines: readonly string[]): Promise<void> {
    const root = this.file(join(folder, "lines"));
    await eventually(() => {
      const names = readdirSync(root, { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".json"));
      assert.deepEqual(
        names.sort().map((name): unknown => JSON.parse(readFileSync(join(root, name), "utf8"))),
        lines,
      );
    }, PATIENCE);
  }

  async expectConnectorsStopped(): Promise<void> {
    for (const name of ["feed", "export"]) {
      await eventually(async () => {
        const { connector, tasks } = await this.call<{ connector: { state: string }; tasks: unknown[] }>(
          "connect",
          `/connectors/${name}/status`,
        );
        assert.deepEqual([connector.state, tasks], ["STOPPED", []]);
      }, PATIENCE);
    }
  }

  async expectTotal(topic: string, total: number): Promise<void> {
    await eventually(async () => {
      const rows = await this.call<{ row?: { columns: [number] } }[]>("sql", "/query", {
        ksql: `SELECT c FROM all_${topic};`,
      });
      assert.equal(
        rows.reduce((sum, { row }) => sum + (row?.columns[0] ?? 0), 0),
        total,
      );
    }, PATIENCE);
  }

  async expectJobs(expected: readonly string[]): Promise<void> {
    await using consumer = createShareConsumer({ groupId: "workers", ...this.client });
    await consumer.subscribe(["jobs"]);
    const jobs: string[] = [];
    await until(
      "the jobs have arrived",
      async () => {
        for (const record of await consumer.poll(500, 100)) {
          jobs.push(String(record.value));
          consumer.acknowledge(record, "accept");
        }
        return jobs.length >= expected.length;
      },
      PATIENCE,
    );
    await consumer.commit();
    assert.deepEqual(jobs, expected);
  }

  /** Runs the application `counter`, on the same state directory each time, until it has counted so many clicks. */
  async runCounter(total: number): Promise<void> {
    const builder = new StreamsBuilder();
    builder
      .stream("clicks", { key: Serdes.string, value: Serdes.string })
      .groupBy(() => "all", { key: Serdes.string, value: Serdes.string })
      .count({ name: "counts" });
    const streams = new KafkaStreams(builder.build(), {
      applicationId: "counter",
      stateDir: join(this.site.directory, "state"),
      processingGuarantee: "exactly_once_v2",
      ...this.client,
    });
    try {
      await streams.start();
      await eventually(async () => {
        assert.deepEqual([streams.status().lag, streams.getKeyValueStore("counts").get("all")], [0, total]);
      }, PATIENCE);
    } finally {
      await streams.close();
    }
  }

  private file(name: string): string {
    return join(this.site.directory, "files", name);
  }
}
