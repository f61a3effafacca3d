// Compose files for the images of Apache, Confluent and Bitnami, with the target `kafka` in their place.
import { join } from "node:path";
import { eventually } from "@moldau/e2e-support";
import { check, includesLong } from "../../../support/suites";
import { type Compose, withCompose } from "../engine/compose";
import type { Part } from "../part";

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
  for (const service of services) await eventually(() => shell(service, "moldau status"));
}

/** Warnings that a slow machine causes are not the image's. */
async function expectNoWarningOfSettings({ compose }: Project): Promise<void> {
  expect(await compose("logs", "kafka")).not.toMatch(/"level":"warn".*(no effect|INSECURE|UNUSED|unknown key)/);
}

async function expectPasswordCheck({ shell }: Project): Promise<void> {
  const list = (password: string) => {
    const jaas = `org.apache.kafka.common.security.plain.PlainLoginModule required username="alice" password="${password}";`;
    const settings = `security.protocol=SASL_PLAINTEXT\\nsasl.mechanism=PLAIN\\nsasl.jaas.config=${jaas}`;
    const command = "kafka-broker-api-versions --bootstrap-server kafka:9094 --command-config /tmp/client";
    return shell("kafka", `printf '${settings}' > /tmp/client && ${command}`);
  };
  expect(await list("alice-secret")).toContain("kafka:9094");
  await expect(list("wrong")).rejects.toThrow(/authentication/i);
}

export const composeFiles: Part = (docker) => {
  const checkFile = (name: string, title: string, use: (project: Project) => Promise<string | void>) =>
    check(`${name}: ${title}`, async () => {
      const { engine, images } = docker();
      const options = { file: join(__dirname, "compose", `${name}.yaml`), env: { IMAGE: await images.build("kafka") } };
      return withCompose(engine, options, (compose) =>
        use({ compose, shell: (service, command) => compose("exec", "-T", service, "sh", "-c", command) }),
      );
    });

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

  checkFile("confluent", "the registry and the REST proxy serve, and the volume keeps the data", async (project) => {
    const { compose, shell } = project;
    await compose("up", "--wait");
    const body = JSON.stringify({ value_schema: '"string"', records: [{ value: "tea" }] });
    const type = "Content-Type: application/vnd.kafka.avro.v2+json";
    await shell("tools", "kafka-topics --zookeeper zookeeper:2181 --create --topic drinks");
    await shell("tools", `curl -fsS -X POST -H '${type}' -d '${body}' http://rest:8082/topics/drinks`);
    await produce(shell, "tea");
    await expectNoWarningOfSettings(project);
    await recreate(project, "kafka", "registry");
    expect(await consume(shell, 1)).toBe("tea\n");
    expect(await shell("kafka", "wget -qO- http://registry:8081/subjects")).toContain("drinks-value");
  });

  checkFile("three-brokers", "they form one cluster, which outlasts its first broker", async (project) => {
    const { compose, shell } = project;
    await compose("up", "--wait");
    await eventually(async () => {
      const voters = await shell("kafka", `kafka-metadata-quorum ${BOOTSTRAP} describe --replication`);
      expect(voters.match(/Leader|Follower/g)).toHaveLength(3);
    });
    await produce(shell, "tea");
    if (includesLong) await recreate(project, "kafka", "kafka-2", "kafka-3");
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

  checkFile("two-names", "they form one cluster", async ({ compose, shell }) => {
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

  checkFile("sasl", "the users of a JAAS file authenticate", async (project) => {
    await project.compose("up", "--wait");
    await expectPasswordCheck(project);
  });

  checkFile("scaled", "brokers without ids form one cluster, which outlasts their containers", async (project) => {
    await project.compose("up", "--wait");
    await project.shell("kafka", "cub kafka-ready -b localhost:9092 3 120");
    await expectRoundTrip(project);
    await eventually(async () => {
      const voters = await project.shell("kafka", `kafka-metadata-quorum ${BOOTSTRAP} describe --replication`);
      expect(voters.match(/Leader|Follower/g)).toHaveLength(3);
    });
    await project.compose("up", "--wait", "--force-recreate");
    expect(await consume(project.shell, 1)).toBe("tea\n");
  });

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
