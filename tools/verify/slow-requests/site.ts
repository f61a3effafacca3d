// A cluster of separate processes under mixed load, with the means to disturb it.
import assert from "node:assert/strict";
import { readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import type { Socket } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Admin, createAdmin, createConsumer, createProducer } from "@moldau/client";
import { MADE_UP_KEYS, MockBucket } from "../../../libs/drivers/object-store/src/testing/mock-s3";
import { closeMockServers, startMockServer } from "../../../libs/drivers/object-store/src/testing/mock-server";
import { launcher, type LocalCluster, Program, startLocalCluster, until } from "../../support/cluster";
import { temporaryFolder } from "../../support/suites";
import { type Collector, startCollector } from "../gateways/collector";

/** Each fault lasts this long, which is well above `moldau.trace.slow.ms`. */
export const FAULT_MS = 3_000;
export const COORDINATOR = 101;
export const GATEWAY = 301;
const PRODUCERS = 4;

export class Site {
  cluster!: LocalCluster;
  collector!: Collector;
  admin!: Admin;
  /** How long the bucket takes for a part of an object. */
  downloadMs = 0;
  /** The connections of clients that do not read. */
  readonly sockets: Socket[] = [];
  readonly #slowDisk = join(temporaryFolder("slow-requests"), "slow-disk");
  readonly #stopping = new AbortController();
  readonly #load: Promise<void>[] = [];

  get bootstrap(): string[] {
    return this.cluster.bootstrap;
  }

  async open(): Promise<void> {
    this.collector = await startCollector();
    const env = {
      ...process.env,
      ...MADE_UP_KEYS,
      NODE_OPTIONS: `--require ${JSON.stringify(join(__dirname, "slow-disk.cjs"))}`,
      SLOW_DISK: this.#slowDisk,
      OTEL_EXPORTER_OTLP_PROTOCOL: "http/protobuf",
      OTEL_BSP_SCHEDULE_DELAY: "200",
    };
    this.cluster = await startLocalCluster({
      args: "--split --controllers 3 --brokers 3 --no-registry --no-rest --no-sql --no-connect".split(" "),
      config: {
        // The default, which syncs here, since all replicas share a machine.
        "moldau.durability": "auto",
        "moldau.otlp.endpoint": this.collector.url,
        "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "allow.everyone.if.no.acl.found": true,
        "remote.log.storage.system.enable": true,
        "moldau.remote.storage.url": "s3://bucket/cluster",
        "moldau.remote.storage.endpoint": await this.#startBucket(),
        "moldau.remote.storage.encryption.key": "only-for-this-test-cluster",
        // Fifty held syncs would occupy all threads of a disk, and delay the other topics too.
        "transaction.state.log.num.partitions": 1,
        "log.retention.check.interval.ms": 1_000,
      },
      launch: (args) => Program.node([launcher, ...args], { env }),
    });
    this.admin = createAdmin({ bootstrap: this.bootstrap, clientId: "operator" });
    const assignments = [
      [1, 2, 3],
      [2, 1, 3],
    ];
    await this.admin.createTopic({ name: "orders", assignments });
    for (let i = 0; i < PRODUCERS; i++) this.#load.push(this.#produce());
    this.#load.push(this.#describe());
    await Promise.all(["billing", "shipping"].map((groupId) => this.consume(groupId, "orders")));
  }

  async close(): Promise<void> {
    this.#stopping.abort();
    for (const socket of this.sockets) socket.destroy();
    await Promise.allSettled([...this.#load, this.admin.close()]);
    await this.cluster.stop();
    closeMockServers();
  }

  /** Adds a consumer to the load, and resolves when it has its partitions. */
  async consume(groupId: string, topic: string): Promise<void> {
    let isAssigned = false;
    const onAssigned = () => void (isAssigned = true);
    const options = { bootstrap: this.bootstrap, groupId, clientId: groupId, maxWaitMs: 2_000, onAssigned };
    const run = async () => {
      await using consumer = createConsumer(options);
      await consumer.subscribe([topic]);
      while (!this.#stopping.signal.aborted) await consumer.poll(200);
    };
    this.#load.push(run());
    await until(`${groupId} has its partitions`, () => isAssigned);
  }

  /** Stops a process of the cluster, such as `broker-3`, for `FAULT_MS`. */
  async freeze(name: string): Promise<void> {
    const pid = Number(readFileSync(join(this.cluster.data, "run", `${name}.pid`), "utf8"));
    process.kill(pid, "SIGSTOP");
    await sleep(FAULT_MS);
    process.kill(pid, "SIGCONT");
  }

  /** Holds the syncs of the files whose paths contain the text, for `FAULT_MS`. */
  async holdSyncs(text: string): Promise<void> {
    // An empty file would hold all syncs.
    writeFileSync(`${this.#slowDisk}.new`, text);
    renameSync(`${this.#slowDisk}.new`, this.#slowDisk);
    await sleep(FAULT_MS);
    rmSync(this.#slowDisk);
  }

  async moldau(...args: string[]): Promise<string> {
    const env = { ...process.env, MOLDAU_ADMIN: new URL(this.cluster.adminUrl).host };
    const program = Program.node([launcher, ...args, "--bootstrap", this.bootstrap.join()], { env });
    assert.equal(await program.ended, 0, program.output);
    return program.output;
  }

  async #startBucket(): Promise<string> {
    const bucket = new MockBucket();
    const { url } = await startMockServer((request, raw) => {
      const { status = 200, headers, body } = bucket.handle(request, raw)!;
      const delayMs = request.headers.range === undefined ? 0 : this.downloadMs;
      setTimeout(() => raw.writeHead(status, headers).end(body), delayMs);
    });
    return url;
  }

  async #produce(): Promise<void> {
    await using producer = createProducer({ bootstrap: this.bootstrap, clientId: "shop" });
    const order = (partition: number) => ({ topic: "orders", partition, value: "tea" });
    while (!this.#stopping.signal.aborted) await Promise.all([producer.sendAll([0, 1].map(order)), sleep(50)]);
  }

  async #describe(): Promise<void> {
    while (!this.#stopping.signal.aborted) await Promise.all([this.admin.describeTopics(["orders"]), sleep(500)]);
  }
}
