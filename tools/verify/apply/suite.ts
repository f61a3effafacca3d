import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { prepareReference, ReferenceCluster, referenceVersion } from "../../support/apache-kafka/reference.mjs";
import { freePorts, launcher, type LocalCluster, Program, startLocalCluster, until } from "../../support/cluster";
import { argumentsOf, describeUnless, temporaryFolder } from "../../support/suites";
import { EXAMPLES, Project } from "./project";
import { testKafkaResources, testServiceResources } from "./scenarios";

const USAGE = `npm run verify -- apply [-- PART …]
Runs moldau apply, diff and export against real processes. The parts are secured, kafka and startup.`;
const { positionals } = argumentsOf(USAGE, {}, ["secured", "kafka", "startup"]);
const isChosen = (part: string) => positionals.length === 0 || positionals.includes(part);
const directory = temporaryFolder("apply-test");
const small = {
  "offsets.topic.num.partitions": 1,
  "offsets.topic.replication.factor": 1,
  "transaction.state.log.num.partitions": 1,
};
const clientFileOf = ({ data }: LocalCluster) => join(data, "security/admin/client.properties");

async function connect(project: Project, cluster: LocalCluster): Promise<void> {
  project.flags = ["--command-config", clientFileOf(cluster)];
  project.env.MOLDAU_SCHEMA_REGISTRY = await cluster.serviceUrl("registry");
  project.env.MOLDAU_SQL_SERVER = await cluster.serviceUrl("sql");
  project.env.MOLDAU_CONNECT = await cluster.serviceUrl("connect");
}

if (isChosen("secured")) {
  describe("a secured cluster of separate processes", () => {
    const project = new Project(join(directory, "secured"));
    const sink = createServer((_request, response) => response.end());
    let cluster: LocalCluster;
    beforeAll(async () => {
      await once(sink.listen(0, "127.0.0.1"), "listening");
      cluster = await startLocalCluster({ args: ["--secure", "--split", "--brokers", "2"], config: small });
      await connect(project, cluster);
    });
    afterAll(() => cluster.stop().finally(() => sink.close()));
    testKafkaResources(project);
    testServiceResources(project, () => `http://127.0.0.1:${(sink.address() as AddressInfo).port}/`);
  });
}

if (isChosen("kafka")) {
  describeUnless(prepareReference(console.log))(`Apache Kafka ${referenceVersion}`, () => {
    const project = new Project(join(directory, "kafka"));
    const options = {
      ...small,
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:ANONYMOUS",
      "share.coordinator.state.topic.num.partitions": 1,
      "share.coordinator.state.topic.replication.factor": 1,
      "share.coordinator.state.topic.min.isr": 1,
    };
    const kafka = new ReferenceCluster({ dir: join(directory, "kafka-data"), brokers: 2, options });
    beforeAll(async () => {
      await kafka.start();
      project.flags = ["--bootstrap", kafka.bootstrap];
    });
    afterAll(() => kafka.stop());
    testKafkaResources(project);
  });
}

if (isChosen("startup")) {
  const env = { KAFKA_CREATE_TOPICS: "first:3:1:compact,large:1:9" };
  const created = /name: first\nspec:\n {2}partitions: 3[^-]*compact/;

  test("moldau up applies the examples, and the generated password works", async () => {
    const project = new Project(join(directory, "up"));
    const launch = (args: string[]) => Program.node([launcher, ...args], { env });
    const cluster = await startLocalCluster({
      args: ["--secure", "--apply", EXAMPLES],
      config: small,
      launch,
      readyTimeoutMs: 300_000,
    });
    try {
      await connect(project, cluster);
      project.copyExamples("");
      await project.run("diff --dev -f files");
      await project.run("export topics", created);
      const login = `username="billing" password="${readFileSync(join(cluster.data, "secrets/billing/password"), "utf8")}";`;
      writeFileSync(
        project.path("billing.properties"),
        readFileSync(clientFileOf(cluster), "utf8").replace(/username.*/, login),
      );
      project.flags = ["--command-config", project.path("billing.properties")];
      await project.run("consume orders -e");
      await project.run("consume first -e", /lacks a permission/, 1);
    } finally {
      await cluster.stop();
    }
  });

  test("moldau server creates the topics of KAFKA_CREATE_TOPICS before it is ready", async () => {
    const project = new Project(join(directory, "server"));
    const [port, rpc, admin] = await freePorts(3);
    project.write(
      "node.properties",
      [
        "node.id=1",
        "process.roles=controller,broker,coordinator,gateway",
        `controller.quorum.voters=1@127.0.0.1:${rpc}`,
        `listeners=PLAINTEXT://127.0.0.1:${port},RPC://127.0.0.1:${rpc}`,
        `moldau.admin.listener=127.0.0.1:${admin}`,
        "log.dirs=data",
      ].join("\n"),
    );
    Object.assign(project.env, env);
    const server = project.start("server --strict files/node.properties");
    try {
      await server.printed(/large will be retried/);
      await until("the server is ready", async () => (await fetch(`http://127.0.0.1:${admin}/readyz`)).ok);
      await project.run(`export topics --bootstrap 127.0.0.1:${port}`, created);
    } finally {
      await server.stop();
    }
  });
}
