// Compose files for the images of Apache, Confluent, Bitnami and Debezium, with the target `kafka` in their place.
import { join } from "node:path";
import { eventually } from "@moldau/e2e-support";
import { check, describeUnless, includesLong } from "../../../support/suites";
import { type Compose, withCompose } from "../engine/compose";
import type { Part } from "../part";
import { missingForZooKeeper, withZooKeeper } from "./zookeeper-service";

/** Runs a shell command in a service, and returns its standard output. */
type Shell = (service: string, command: string) => Promise<string>;

interface Project {
  readonly compose: Compose;
  readonly shell: Shell;
}

const BOOTSTRAP = "--bootstrap-server localhost:9092";

const produce = (shell: Shell, value: string, service = "kafka") =>
  shell(service, `echo ${value} | kafka-console-producer ${BOOTSTRAP} --topic orders --sync`);

const consume = (shell: Shell, count: number, service = "kafka") =>
  shell(
    service,
    `kafka-console-consumer ${BOOTSTRAP} --topic orders --group $RANDOM$RANDOM --from-beginning --max-messages ${count}`,
  );

async function expectRoundTrip({ shell }: Project): Promise<void> {
  await produce(shell, "tea");
  expect(await consume(shell, 1)).toBe("tea\n");
}

/** Each new container is awaited with `moldau status`, which needs no interval of a health check. */
async function recreate({ compose, shell }: Project, ...services: string[]): Promise<void> {
  await compose("down");
  await compose("up", "--detach", ...services);
  for (const service of services.filter((name) => name !== "zookeeper"))
    await eventually(() => shell(service, "moldau status"));
}

/** Warnings that a slow machine causes are not the image's. */
async function expectNoWarningOfSettings({ compose }: Project): Promise<void> {
  expect(await compose("logs")).not.toMatch(/"level":"warn".*(no effect|INSECURE|UNUSED|unknown key|no metadata)/);
}

function authenticate({ shell }: Project, mechanism: string, [user, password]: readonly [string, string]) {
  const module = mechanism === "PLAIN" ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
  const jaas = `org.apache.kafka.common.security.${module} required username="${user}" password="${password}";`;
  const settings = `security.protocol=SASL_PLAINTEXT\\nsasl.mechanism=${mechanism}\\nsasl.jaas.config=${jaas}`;
  const command = "kafka-broker-api-versions --bootstrap-server kafka:9094 --command-config /tmp/client";
  return shell("kafka", `printf '${settings}' > /tmp/client && ${command}`);
}

async function expectPasswordCheck(project: Project): Promise<void> {
  expect(await authenticate(project, "PLAIN", ["alice", "alice-secret"])).toContain("kafka:9094");
  await expect(authenticate(project, "PLAIN", ["alice", "wrong"])).rejects.toThrow(/authentication/i);
}

async function expectWholeStack({ compose, shell }: Project): Promise<void> {
  await compose("up", "--wait");
  const create = (worker: string, config: object) =>
    shell("cli", `curl -sS -X PUT --json '${JSON.stringify(config)}' http://${worker}:8083/connectors/users/config`);
  const datagen = { "connector.class": "DatagenConnector", quickstart: "users", "kafka.topic": "users" };
  expect(await create("connect", datagen)).toContain('"name":"users"');
  await eventually(async () => expect(await shell("kafka", "/docker-entrypoint.sh list-topics")).toMatch(/^users$/m));
  const ksql = (statements: string) => shell("cli", `ksql --output JSON -e "${statements}" -- http://sql:8088`);
  await ksql("CREATE STREAM users (userid STRING) WITH (KAFKA_TOPIC = 'users', VALUE_FORMAT = 'JSON');");
  expect(await ksql("SELECT userid FROM users EMIT CHANGES LIMIT 1;")).toMatch(/"USERID":"User_\d/);
  await eventually(() => ksql("SHOW CONNECTORS;"));
  expect(await compose("logs")).not.toMatch(/"level":"(warn|error)"|WARNING/);

  const mongo = "io.debezium.connector.mongodb.MongoDbConnector";
  expect(await create("debezium", { "connector.class": mongo })).toMatch(/MongoDbConnector.*the original image/);
  await expect(shell("connect", "confluent-hub install mongodb/kafka-connect-mongodb:latest")).rejects.toThrow(
    /no replacement for mongodb.*Keep the original image/,
  );
  expect(await shell("cli", "ub ksql-server-ready --ignore-cert sql 8088 60 && ps -o comm= 1")).toBe("sh\n");
}

export const composeFiles: Part = (docker) => {
  type Use = (project: Project) => Promise<string | void>;
  const run = (options: Parameters<typeof withCompose>[1], use: Use) =>
    withCompose(docker().engine, options, (compose) =>
      use({ compose, shell: (service, command) => compose("exec", "-T", service, "sh", "-c", command) }),
    );
  const checkFile = (name: string, title: string, use: Use) =>
    check(`${name}: ${title}`, async () => {
      const env = { IMAGE: await docker().images.build("kafka") };
      return run({ file: join(__dirname, "compose", `${name}.yaml`), env }, use);
    });
  const checkWithZooKeeper = (name: string, title: string, use: Use) =>
    describeUnless(missingForZooKeeper())(`${name}:`, () =>
      check(title, async () => run(await withZooKeeper(docker(), name), use)),
    );

  checkFile("no-variables", "starts as any user on a tmpfs, and reports that it is ready", async (project) => {
    const { compose, shell } = project;
    await compose("up", "--wait");
    await expectRoundTrip(project);
    const status: unknown = JSON.parse(await shell("kafka", "moldau status --output json"));
    expect(status).toMatchObject({
      state: "ready",
      pid: 1,
      dataDir: "/var/lib/kafka/data",
      bootstrap: "localhost:9092",
    });
    expect(await compose("logs")).toMatch(/"bootstrap":"localhost:9092".*"msg":"ready"/);
    await expectNoWarningOfSettings(project);
    return (await shell("kafka", "grep RssAnon /proc/1/status")).replace(/\s+/g, " ");
  });

  checkFile("apache", "an init container waits for the broker, and the health check passes", async (project) => {
    const { compose, shell } = project;
    await compose("up", "--detach", "init");
    await eventually(async () => expect(await compose("logs", "init")).toContain("Waiting for a broker"));
    await compose("up", "--wait", "kafka");
    await eventually(async () => expect(await compose("logs", "init")).toContain("Created topic invoices"));
    expect(await shell("kafka", `kafka-topics ${BOOTSTRAP} --describe`)).toContain("PartitionCount: 3");
    await expectNoWarningOfSettings(project);
  });

  checkWithZooKeeper(
    "confluent",
    "the registry and the REST proxy serve, and the volume keeps the data",
    async (project) => {
      const { compose, shell } = project;
      await compose("up", "--wait");
      const body = JSON.stringify({ value_schema: '"string"', records: [{ value: "tea" }] });
      const type = "Content-Type: application/vnd.kafka.avro.v2+json";
      await shell("tools", "kafka-topics --zookeeper zookeeper:2181 --create --topic drinks");
      await shell("tools", `curl -fsS -X POST -H '${type}' -d '${body}' http://rest:8082/topics/drinks`);
      await produce(shell, "tea");
      await expectNoWarningOfSettings(project);
      await recreate(project, "zookeeper", "kafka", "registry");
      expect(await consume(shell, 1)).toBe("tea\n");
      expect(await shell("kafka", "wget -qO- http://registry:8081/subjects")).toContain("drinks-value");
    },
  );

  checkWithZooKeeper("three-brokers", "they form one cluster, which outlasts its first broker", async (project) => {
    const { compose, shell } = project;
    await compose("up", "--wait");
    await expectNoWarningOfSettings(project);
    await eventually(async () => {
      const voters = await shell("kafka", `kafka-metadata-quorum ${BOOTSTRAP} describe --replication`);
      expect(voters.match(/Leader|Follower/g)).toHaveLength(3);
    });
    await produce(shell, "tea");
    if (includesLong) await recreate(project, "zookeeper", "kafka", "kafka-2", "kafka-3");
    await eventually(() => shell("kafka", "moldau cluster health --wait 60"));
    await compose("stop", "--timeout=60", "kafka");
    await shell("kafka-2", `kafka-topics ${BOOTSTRAP} --create --topic invoices --replication-factor 2`);
    await eventually(() => shell("kafka-3", `kafka-topics ${BOOTSTRAP} --describe --topic invoices`));
    expect(await shell("kafka-3", "moldau consume orders --offset=beginning -e")).toBe("tea\n");
  });

  check("a volume with Kafka's data is rejected, and stays as it is", async () => {
    const { engine, images } = docker();
    const volume = `moldau-verify-${process.pid}-kafka`;
    const run = ["docker", "run", "--rm", `--volume=${volume}:/var/lib/kafka/data`, await images.build("kafka")];
    const inVolume = (command: string) => engine.run([...run, "sh", "-c", `cd /var/lib/kafka/data && ${command}`]);
    try {
      await inVolume(`mkdir __cluster_metadata-0 && echo records > __cluster_metadata-0/${"0".repeat(20)}.log`);
      const before = await inVolume("ls -lAR --full-time");
      const { status, output } = await engine.attempt(run);
      expect([status, output]).toEqual([1, expect.stringContaining("moldau import --kafka-data /var/lib/kafka/data")]);
      expect(await inVolume("ls -lAR --full-time")).toBe(before);
    } finally {
      await engine.attempt(["docker", "volume", "rm", volume]);
    }
  });

  if (!includesLong) return;

  checkWithZooKeeper("two-names", "they form one cluster", async ({ compose, shell }) => {
    await compose("up", "--wait");
    await produce(shell, "tea");
    expect(await consume(shell, 1, "kafka-2")).toBe("tea\n");
  });

  checkFile("bitnami", "consumer groups and SASL work, and the volume keeps the data", async (project) => {
    await project.compose("up", "--wait");
    await expectRoundTrip(project);
    await expectPasswordCheck(project);
    await recreate(project, "kafka");
    expect(await consume(project.shell, 1)).toBe("tea\n");
  });

  checkFile("stack", "a connector's records reach a query, and a Java plug-in is rejected", expectWholeStack);

  checkWithZooKeeper("sasl", "the users of a JAAS file and of kafka-configs authenticate", async (project) => {
    const { compose } = project;
    await compose("up", "--detach", "zookeeper");
    await compose("run", "--rm", "users", "SCRAM-SHA-256=[password=first],SCRAM-SHA-512=[password=second]");
    await compose("up", "--wait");
    await expectPasswordCheck(project);
    await authenticate(project, "SCRAM-SHA-256", ["ada", "first"]);
    await authenticate(project, "SCRAM-SHA-512", ["ada", "second"]);
    await authenticate(project, "SCRAM-SHA-512", ["bob", "own"]);
    await compose("run", "--rm", "users", "SCRAM-SHA-512=[password=third]");
    await eventually(() => authenticate(project, "SCRAM-SHA-512", ["ada", "third"]));
    expect(await compose("logs", "kafka")).toContain("Clients of OAUTHBEARER are rejected");
  });

  checkWithZooKeeper(
    "three-brokers",
    "they begin a new cluster if only ZooKeeper has kept its data",
    async (project) => {
      const { compose, shell } = project;
      await compose("up", "--wait");
      await produce(shell, "tea");
      await compose("down", "--volumes", "--timeout=0", "kafka", "kafka-2", "kafka-3");
      await compose("up", "--wait");
      await shell("kafka", "cub kafka-ready -z zookeeper:2181 3 120");
      expect(await shell("kafka", `kafka-topics ${BOOTSTRAP} --list`)).not.toContain("orders");
    },
  );

  checkWithZooKeeper(
    "confluent",
    "without ZooKeeper, the broker exits with a line that opens its data",
    async (project) => {
      const { compose, shell } = project;
      await compose("up", "--wait", "zookeeper", "kafka");
      await produce(shell, "tea");
      await compose("down");
      await expect(compose("up", "--wait", "kafka")).rejects.toThrow();
      const [, voters] = /KAFKA_CONTROLLER_QUORUM_VOTERS: (\S+)/.exec(await compose("logs", "kafka"))!;
      await compose("down");
      const script = "server > /dev/null & kafka-console-consumer $0 --topic orders --from-beginning --max-messages 1";
      const options = ["--rm", "--use-aliases", `--env=KAFKA_CONTROLLER_QUORUM_VOTERS=${voters}`];
      expect(await compose("run", ...options, "kafka", "sh", "-c", script, BOOTSTRAP)).toBe("tea\n");
    },
  );

  checkWithZooKeeper(
    "scaled",
    "brokers without ids form one cluster, which outlasts their containers",
    async (project) => {
      await project.compose("up", "--wait");
      await project.shell("kafka", "cub kafka-ready -b localhost:9092 3 120");
      await expectRoundTrip(project);
      await eventually(async () => {
        const voters = await project.shell("kafka", `kafka-metadata-quorum ${BOOTSTRAP} describe --replication`);
        expect(voters.match(/Leader|Follower/g)).toHaveLength(3);
      });
      await project.compose("up", "--wait", "--force-recreate");
      expect(await consume(project.shell, 1)).toBe("tea\n");
    },
  );

  check("test-cluster is a command of the image", async () => {
    const { engine, images } = docker();
    const container = (await engine.docker("run", "-d", await images.build("kafka"), "test-cluster")).trim();
    try {
      await eventually(async () => expect(await engine.docker("logs", container)).toContain("apiUrl"));
      await engine.docker("exec", container, "healthcheck");
      await engine.docker("stop", "--time=120", container);
      expect(await engine.docker("wait", container)).toBe("0\n");
    } finally {
      await engine.attempt(["docker", "rm", "--force", "--volumes", container]);
    }
  });

  check("the default image warns of a volume at Kafka's path", async () => {
    const { engine, images } = docker();
    const container = (await engine.docker("run", "-d", "--tmpfs=/bitnami/kafka", await images.build())).trim();
    try {
      await eventually(() => engine.docker("exec", container, "moldau", "status"));
      const { output } = await engine.attempt(["docker", "logs", container]);
      expect(output).toMatch(/"level":"warn".*UNUSED VOLUME: \/bitnami\/kafka /);
    } finally {
      await engine.attempt(["docker", "rm", "--force", "--volumes", container]);
    }
  });
};
