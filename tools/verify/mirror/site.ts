// A secured Apache Kafka, and a secured Moldau cluster of separate processes. The applications' ACLs exist only in Kafka.
import assert from "node:assert/strict";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { MirrorStatus } from "@moldau/extensions";
import {
  type Acl,
  type AclOperation,
  createProducer,
  createProtocolClient,
  type Producer,
  type ProtocolClient,
} from "@moldau/client";
import { makeCertificate } from "../../measure/bench/systems/certificate";
import { ReferenceCluster } from "../../support/apache-kafka/reference.mjs";
import { eventually, launcher, type LocalCluster, Program, startLocalCluster, until } from "../../support/cluster";
import { Application, type SideName, trace } from "./application";
import { commandLines } from "./programs";

const PASSWORD = "never-printed";
const SCRAM = "SCRAM-SHA-512";
const SHARED_CONFIG = {
  "auto.create.topics.enable": "false",
  "group.initial.rebalance.delay.ms": 0,
  "offsets.topic.num.partitions": 2,
  "transaction.state.log.num.partitions": 2,
};

export interface Side {
  readonly bootstrap: string[];
  readonly ca: string;
  /** Of a super user. */
  readonly client: ProtocolClient;
}

export type Clients = Record<"java" | "librdkafka" | "kafkajs", Application>;

export class Site {
  readonly sides = {} as Record<SideName, Side>;
  private kafka: ReferenceCluster | undefined;
  private moldau: LocalCluster | undefined;
  private commands!: ReturnType<typeof commandLines>;

  constructor(readonly directory: string) {}

  async start(): Promise<void> {
    mkdirSync(join(this.directory, "classes"));
    this.commands = commandLines(join(this.directory, "classes"));
    await Promise.all([this.startKafka(), this.startMoldau()]);
  }

  private async startKafka(): Promise<void> {
    const { keystore, truststore: ca } = await makeCertificate(join(this.directory, "certificates"));
    const modules = "org.apache.kafka.common.security";
    const options = {
      ...SHARED_CONFIG,
      "listener.security.protocol.map": "PLAINTEXT:SASL_SSL,CONTROLLER:PLAINTEXT",
      "inter.broker.listener.name": "PLAINTEXT",
      "sasl.enabled.mechanisms": `PLAIN,${SCRAM}`,
      "sasl.mechanism.inter.broker.protocol": "PLAIN",
      "listener.name.plaintext.plain.sasl.jaas.config": `${modules}.plain.PlainLoginModule required username="admin" password="${PASSWORD}" user_admin="${PASSWORD}";`,
      "listener.name.plaintext.scram-sha-512.sasl.jaas.config": `${modules}.scram.ScramLoginModule required;`,
      "ssl.keystore.type": "PEM",
      "ssl.keystore.location": keystore,
      "ssl.truststore.type": "PEM",
      "ssl.truststore.location": ca,
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      // Brokers reach the controller without authentication.
      "super.users": "User:admin;User:ANONYMOUS",
      "auto.leader.rebalance.enable": "false",
      "log.cleaner.backoff.ms": 500,
      "log.cleaner.dedupe.buffer.size": 2 ** 22,
      "default.replication.factor": 2,
      "offsets.topic.replication.factor": 2,
      "transaction.state.log.replication.factor": 2,
    };
    this.kafka = new ReferenceCluster({ dir: join(this.directory, "kafka"), brokers: 2, options });
    await this.kafka.start();
    const bootstrap = [this.kafka.bootstrap];
    const sasl = { mechanism: "PLAIN", username: "admin", password: PASSWORD } as const;
    const client = createProtocolClient({ bootstrap, tls: { ca }, sasl });
    this.sides.kafka = { bootstrap, ca, client };
    await this.createUsers("kafka", ["app", "mirror"]);
    const results = await client.admin.createAcls([
      ...allow("app", "topic", ["read", "write", "create", "delete", "describe-configs"]),
      ...allow("app", "group", ["read"]),
      ...allow("app", "transactional-id", ["write"]),
      // The permissions that the manual lists.
      ...allow("mirror", "topic", ["read", "describe-configs", "write", "create"]),
      ...allow("mirror", "group", ["read"]),
      ...allow("mirror", "cluster", ["describe"]),
    ]);
    for (const { error } of results) assert.ifError(error);
    // kafkajs fails if it joins while the coordinator loads. These group ids belong to the two partitions of the offsets topic.
    for (const group of ["a", "b"]) await eventually(() => client.admin.committedOffsets(group));
    const properties = Object.entries(this.javaProperties("kafka", "mirror")).map((entry) => entry.join("="));
    writeFileSync(join(this.directory, "kafka.properties"), properties.join("\n"));
  }

  private async startMoldau(): Promise<void> {
    const services = ["--no-registry", "--no-rest", "--no-sql", "--no-connect"];
    this.moldau = await startLocalCluster({
      data: join(this.directory, "moldau"),
      args: ["--secure", "--split", "--brokers", "3", "--gateways", "2", ...services],
      // With little memory, a large topic takes many fetches.
      config: {
        ...SHARED_CONFIG,
        "moldau.mirror.memory.bytes": 16 * 2 ** 20,
        "default.replication.factor": 3,
        "min.insync.replicas": 2,
      },
    });
    const { bootstrap, data } = this.moldau;
    const ca = join(data, "security/ca.crt");
    const [, username, password] = /username="(.*?)" password="(.*?)"/.exec(readFileSync(this.adminFile, "utf8"))!;
    const sasl = { mechanism: SCRAM, username: username!, password: password! } as const;
    this.sides.moldau = { bootstrap, ca, client: createProtocolClient({ bootstrap, tls: { ca }, sasl }) };
    await this.createUsers("moldau", ["app"]);
  }

  private get adminFile(): string {
    return join(this.moldau!.data, "security/admin/client.properties");
  }

  private async createUsers(side: SideName, users: readonly string[]): Promise<void> {
    const changes = users.map((user) => ({ user, mechanism: SCRAM, password: PASSWORD }) as const);
    for (const { error } of await this.admin(side).alterUserScramCredentials(changes)) assert.ifError(error);
  }

  admin(side: SideName) {
    return this.sides[side].client.admin;
  }

  /** A producer of the applications' user, for input whose client does not matter. */
  producer(side: SideName): Producer {
    const { bootstrap, ca } = this.sides[side];
    return createProducer({ bootstrap, tls: { ca }, sasl: { mechanism: SCRAM, username: "app", password: PASSWORD } });
  }

  javaProperties(side: SideName, user: string): Record<string, string> {
    return {
      "security.protocol": "SASL_SSL",
      "ssl.truststore.type": "PEM",
      "ssl.truststore.location": this.sides[side].ca,
      "sasl.mechanism": SCRAM,
      "sasl.jaas.config": `org.apache.kafka.common.security.scram.ScramLoginModule required username="${user}" password="${PASSWORD}";`,
    };
  }

  startApplication(name: string, command: readonly string[]): Application {
    const sides = Object.entries(this.sides).flatMap(([name, { bootstrap, ca }]) => [name, bootstrap.join(), ca]);
    return new Application(name, [...command, "app", PASSWORD, ...sides]);
  }

  /** Runs `work` with a new process of each client. */
  async withClients<T>(work: (clients: Clients) => Promise<T>): Promise<T> {
    const start = (name: keyof Clients) => this.startApplication(name, this.commands[name]);
    const clients = { java: start("java"), librdkafka: start("librdkafka"), kafkajs: start("kafkajs") };
    try {
      return await work(clients);
    } catch (error) {
      console.log(await this.command("mirror status").catch(String));
      for (const name of this.processes) console.log(`The log of ${name} ends with:\n${this.logOf(name).slice(-3000)}`);
      throw error;
    } finally {
      await Promise.all(Object.values(clients).map((client) => client.end()));
    }
  }

  /** Runs `moldau` as the administrator, and returns its output. */
  async command(line: string, status = 0): Promise<string> {
    trace(`moldau ${line}`);
    const connection = ["--bootstrap", this.sides.moldau.bootstrap.join(), "--command-config", this.adminFile];
    const program = Program.node([launcher, ...connection, ...line.split(" ")], {
      cwd: this.directory,
      env: { HOME: this.directory },
      timeout: 120_000,
    });
    assert.equal(await program.ended, status, `moldau ${line}\n${program.output}`);
    const texts = [program.output, ...this.processes.map((name) => this.logOf(name))];
    for (const text of texts) assert(!text.includes(PASSWORD), text);
    trace(program.output);
    return program.output;
  }

  /** Mirrors the topics and groups whose names begin with `name`, and waits until the applications' ACLs have arrived. */
  async createMirror(name: string): Promise<void> {
    const source = `--source ${this.sides.kafka.bootstrap.join()} --source-config kafka.properties`;
    await this.command(`mirror create ${name} ${source} --topic ${name}* --group ${name}*`);
    const aclsAt = async (side: SideName) => (await this.admin(side).describeAcls({ principal: "User:app" })).length;
    await until("the ACLs are copied", async () => (await aclsAt("moldau")) === (await aclsAt("kafka")));
  }

  async status(name: string): Promise<MirrorStatus> {
    return (await this.admin("moldau").mirror({ action: "describe", name })).mirrors[0]!;
  }

  /** The names of Moldau's processes, such as `broker-1`. */
  get processes(): string[] {
    return readdirSync(join(this.moldau!.data, "run")).flatMap((file) => /^(\w+-\d+)\.pid$/.exec(file)?.[1] ?? []);
  }

  logOf(name: string): string {
    return readFileSync(join(this.moldau!.data, "log", `${name}.log`), "utf8");
  }

  /** Sends SIGKILL, and waits until `moldau up` has restarted the process and all replicas are in sync. */
  async kill(name: string): Promise<void> {
    const pidOf = () => Number(readFileSync(join(this.moldau!.data, "run", `${name}.pid`), "utf8"));
    trace(`kill -9 ${name}`);
    const killed = pidOf();
    process.kill(killed, "SIGKILL");
    await eventually(async () => {
      assert.notEqual(pidOf(), killed);
      assert((await fetch(`${this.moldau!.adminUrl}/readyz`)).ok, `${name} is not ready`);
      for (const { partitions } of await this.admin("moldau").describeTopics()) {
        for (const { isr, replicas } of partitions) assert.equal(isr.length, replicas.length);
      }
    });
  }

  async stop(): Promise<void> {
    await Promise.all(Object.values(this.sides).map(({ client }) => client.close()));
    await Promise.all([this.kafka?.stop(), this.moldau?.stop()]);
  }
}

function allow(user: string, resourceType: Acl["resourceType"], operations: readonly AclOperation[]): Acl[] {
  const resourceName = resourceType === "cluster" ? "kafka-cluster" : "*";
  const acl = { resourceType, resourceName, principal: `User:${user}`, host: "*" };
  return operations.map((operation) => ({ ...acl, patternType: "literal", permission: "allow", operation }));
}
