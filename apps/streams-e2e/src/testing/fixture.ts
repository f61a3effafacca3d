import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  type Admin,
  createAdmin,
  createConsumer,
  createProducer,
  type IncomingRecord,
  type Producer,
} from "@moldau/client";
import { eventually as repeat, freePort } from "@moldau/e2e-support";
import {
  KafkaStreams,
  type KafkaStreamsOptions,
  Serdes,
  StreamsBuilder,
  type StreamsWarning,
  type Topology,
} from "@moldau/streams";
import { startCluster, type TestCluster } from "@moldau/testkit";

export const text = { key: Serdes.string, value: Serdes.string };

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
  private readonly open: { close(): Promise<void> }[] = [];

  constructor() {
    beforeAll(async () => {
      this.securedAddress = `127.0.0.1:${await freePort()}`;
      const config = {
        listeners: `PLAINTEXT://127.0.0.1:${await freePort()},CLIENTS://${this.securedAddress}`,
        "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CLIENTS:SASL_PLAINTEXT",
        "sasl.enabled.mechanisms": "PLAIN",
        "listener.name.clients.plain.sasl.jaas.config":
          'org.apache.kafka.common.security.plain.PlainLoginModule required username="x" password="y" user_alice="a";',
        "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "super.users": "User:ANONYMOUS",
        "auto.create.topics.enable": "false",
        "transaction.state.log.num.partitions": "2",
        "group.min.session.timeout.ms": "100",
      };
      this.cluster = await startCluster({ direct: true, config });
      this.admin = createAdmin({ bootstrap: this.cluster.bootstrap });
      this.producer = createProducer({ bootstrap: this.cluster.bootstrap });
    });
    afterEach(async () => {
      await Promise.all(this.open.splice(0).map((each) => each.close()));
      this.warnings.length = 0;
    });
    afterAll(async () => {
      await Promise.all([this.admin.close(), this.producer.close()]);
      await this.cluster.stop();
      rmSync(this.root, { recursive: true, force: true });
    });
  }

  /** Options for the instance with this name. Its state directory is the same for each start. */
  options(instance = "a") {
    return {
      bootstrap: this.cluster.bootstrap,
      stateDir: join(this.root, instance),
      processingGuarantee: "exactly_once_v2",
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

  warningCodes(): string[] {
    return [...new Set(this.warnings.map(({ code }) => code))].sort();
  }
}
