import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Terminal } from "@moldau/admin-kit";
import * as client from "@moldau/client";
import {
  type Admin,
  createAdmin,
  createConsumer,
  createProducer,
  type IncomingRecord,
  type Producer,
} from "@moldau/client";
import { eventually as repeat, freePort, until } from "@moldau/e2e-support";
import { runKafkaTool } from "@moldau/kafka-tools";
import {
  KafkaStreams,
  type KafkaStreamsOptions,
  Serdes,
  type StoreOptions,
  StreamsBuilder,
  type StreamsWarning,
  type Topology,
} from "@moldau/streams";
import { startCluster, type TestCluster } from "@moldau/testkit";

export const text = { key: Serdes.string, value: Serdes.string };

export function topologyOf(build: (builder: StreamsBuilder) => unknown): Topology {
  const builder = new StreamsBuilder();
  build(builder);
  return builder.build();
}

/** Counts the records of `APP.in` by key in the store "state". */
export function counting(app: string, store: Partial<StoreOptions> = {}): Topology {
  return topologyOf((builder) =>
    builder
      .stream(`${app}.in`, text)
      .groupByKey()
      .count({ name: "state", ...store }),
  );
}

/** Counts the words of `APP.lines` into `APP.counts`. */
export function wordCount(app: string): Topology {
  const builder = new StreamsBuilder();
  builder
    .stream(`${app}.lines`, { value: Serdes.string })
    .flatMapValues((line) => line.split(" "))
    .groupBy((_key, word) => word, { name: "words", key: Serdes.string, value: Serdes.string })
    .count({ name: "counts" })
    .toStream()
    .mapValues(String)
    .to(`${app}.counts`, text);
  return builder.build();
}

/** Waits until `read` returns a value that equals `expected`. */
export async function eventually<T>(read: () => T | Promise<T>, expected: T): Promise<void> {
  await repeat(async () => expect(await read()).toEqual(expected));
}

/** A cluster, and applications that are closed after each test. */
export class Fixture {
  cluster!: TestCluster;
  /** A listener at which the user alice authenticates with the password "a". */
  securedAddress!: string;
  admin!: Admin;
  producer!: Producer;
  readonly warnings: StreamsWarning[] = [];
  private readonly root = mkdtempSync(join(tmpdir(), "moldau-streams-test-"));
  private config: Record<string, string> = {};
  private readonly open: { close(): Promise<void> }[] = [];

  constructor() {
    beforeAll(async () => {
      this.securedAddress = `127.0.0.1:${await freePort()}`;
      this.config = {
        listeners: `PLAINTEXT://127.0.0.1:${await freePort()},CLIENTS://${this.securedAddress}`,
        "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CLIENTS:SASL_PLAINTEXT",
        "sasl.enabled.mechanisms": "PLAIN",
        "listener.name.clients.plain.sasl.jaas.config":
          'org.apache.kafka.common.security.plain.PlainLoginModule required username="x" password="y" user_alice="a";',
        "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "super.users": "User:ANONYMOUS",
        "auto.create.topics.enable": "false",
        "transaction.state.log.num.partitions": "2",
        "log.cleaner.backoff.ms": "100",
        "group.min.session.timeout.ms": "100",
      };
      await this.startCluster();
    });
    afterEach(async () => {
      await Promise.all(this.open.splice(0).map((each) => each.close()));
      this.warnings.length = 0;
    });
    afterAll(async () => {
      await this.stopCluster();
      rmSync(this.root, { recursive: true, force: true });
    });
  }

  /** `work` gets the data directory of the cluster. */
  async whileStopped(work: (dataDir: string) => void): Promise<void> {
    await this.stopCluster();
    work(this.cluster.dataDir);
    await this.startCluster();
  }

  /** Options for the instance with this name. Its state directory is the same for each start. */
  options(instance = "a") {
    return {
      bootstrap: this.cluster.bootstrap,
      stateDir: join(this.root, instance),
      commitIntervalMs: 20,
      heartbeatIntervalMs: 30,
      onWarning: (warning: StreamsWarning) => void this.warnings.push(warning),
    } as const;
  }

  closeLater<T extends { close(): Promise<void> }>(closable: T): T {
    this.open.push(closable);
    return closable;
  }

  create(
    applicationId: string,
    topology: Topology,
    more: Partial<KafkaStreamsOptions> & { instance?: string } = {},
  ): KafkaStreams {
    const { instance, ...options } = more;
    return this.closeLater(new KafkaStreams(topology, { applicationId, ...this.options(instance), ...options }));
  }

  async start(...args: Parameters<Fixture["create"]>): Promise<KafkaStreams> {
    const streams = this.create(...args);
    await streams.start();
    return streams;
  }

  async createTopics(partitions: number, ...names: string[]): Promise<void> {
    await Promise.all(names.map((name) => this.admin.createTopic({ name, partitions })));
  }

  async send(topic: string, ...values: string[]): Promise<void> {
    await this.producer.send(values.map((value, i) => ({ topic, key: String(i), value })));
  }

  /** Follows the committed records of a topic. */
  async follow(topic: string): Promise<() => Promise<IncomingRecord[]>> {
    const options = { bootstrap: this.cluster.bootstrap, isolation: "read_committed", maxWaitMs: 50 } as const;
    const consumer = this.closeLater(createConsumer(options));
    const [described] = await this.admin.describeTopics([topic]);
    await consumer.assign(described!.partitions.map(({ partition }) => ({ topic, partition, offset: "earliest" })));
    const records: IncomingRecord[] = [];
    return async () => {
      records.push(...(await consumer.poll(0, 100_000)));
      return records;
    };
  }

  /** Follows the latest value of each key. */
  async table(topic: string): Promise<() => Promise<Record<string, string>>> {
    const records = await this.follow(topic);
    return async () => Object.fromEntries((await records()).map(({ key, value }) => [String(key), String(value)]));
  }

  /** Waits until the application has committed all records of partition 0. */
  async processed(applicationId: string, topic: string): Promise<void> {
    const partitions = [{ topic, partition: 0 }];
    const end = await this.endOf(topic);
    await until(`${applicationId} commits ${topic}`, async () => {
      const [committed] = await this.admin.committedOffsets(applicationId, { partitions, requireStable: true });
      return committed?.offset === end;
    });
  }

  async endOf(topic: string): Promise<number> {
    return (await this.admin.listOffsets([{ topic, partition: 0 }], "latest")).get(`${topic}-0`)!;
  }

  /** Runs an instance until it has processed these further records of `APP.in`, and returns the content of its store "state". */
  async run(
    ...[app, topology, options, records = []]: [
      ...Required<Parameters<Fixture["create"]>>,
      (readonly [string, string | null])[]?,
    ]
  ) {
    const streams = await this.start(app, topology, options);
    await this.producer.send(records.map(([key, value]) => ({ topic: `${app}.in`, key, value })));
    await this.processed(app, `${app}.in`);
    const entries = [...streams.store("state").all()].map(({ key, value }) => [String(key), value] as const);
    await streams.close();
    return Object.fromEntries(entries);
  }

  /** Returns the exit status of kafka-streams-application-reset. */
  reset(applicationId: string, inputTopic: string, ...flags: string[]): Promise<number> {
    const output = { isTerminal: false, gone: new AbortController().signal, write: () => Promise.resolve() };
    const terminal = {
      env: {},
      output,
      notes: output,
      client: () => Promise.resolve(client),
      reach: () => Promise.resolve(),
    };
    const args = [
      "--bootstrap-server",
      this.cluster.bootstrap[0]!,
      "--application-id",
      applicationId,
      "--input-topics",
      inputTopic,
      ...flags,
    ];
    return runKafkaTool("kafka-streams-application-reset", args, terminal as unknown as Terminal);
  } /** The warnings as problems of the catalog. */
  reported() {
    return this.warnings.map(({ code, message }) => ({ id: code, message }));
  }

  warningCodes(): string[] {
    return [...new Set(this.warnings.map(({ code }) => code))].sort();
  }

  private async startCluster(): Promise<void> {
    this.cluster = await startCluster({ direct: true, config: this.config, dataDir: join(this.root, "cluster") });
    this.admin = createAdmin({ bootstrap: this.cluster.bootstrap });
    this.producer = createProducer({ bootstrap: this.cluster.bootstrap });
  }

  private async stopCluster(): Promise<void> {
    await Promise.all([this.admin.close(), this.producer.close()]);
    await this.cluster.stop();
  }
}
