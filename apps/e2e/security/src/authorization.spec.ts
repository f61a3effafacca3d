import { type Acl, type Admin, createAdmin, createConsumer } from "@moldau/client";
import { freePort } from "@moldau/e2e-support";
import { Kafka, logLevel } from "kafkajs";
import { startCluster, type TestCluster } from "@moldau/testkit";

// ACLs as an independent client meets them.

let cluster: TestCluster;
let admin: Admin;
let port: number;

beforeEach(async () => {
  port = await freePort();
  cluster = await startCluster({
    config: {
      listeners: `PLAINTEXT://127.0.0.1:${await freePort()},CLIENTS://127.0.0.1:${port}`,
      "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CLIENTS:SASL_PLAINTEXT",
      "sasl.enabled.mechanisms": "PLAIN",
      "listener.name.clients.plain.sasl.jaas.config":
        'org.apache.kafka.common.security.plain.PlainLoginModule required username="x" password="y" user_alice="a" user_bob="b";',
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:ANONYMOUS",
    },
  });
  admin = createAdmin({ bootstrap: cluster.bootstrap });
  for (const name of ["orders", "bills"]) await admin.createTopic({ name });
});
afterEach(async () => {
  await admin.close();
  await cluster.stop();
});

const clientOf = (username: string) =>
  new Kafka({
    clientId: username,
    brokers: [`127.0.0.1:${port}`],
    sasl: { mechanism: "plain", username, password: username[0]! },
    logLevel: logLevel.NOTHING,
    connectionTimeout: 30_000,
    retry: { retries: 2, initialRetryTime: 50 },
  });

const right = (
  user: string,
  operation: Acl["operation"],
  resourceType: Acl["resourceType"],
  resourceName: string,
  permission: Acl["permission"] = "allow",
): Acl => ({
  principal: `User:${user}`,
  operation,
  resourceType,
  resourceName,
  patternType: "literal",
  host: "*",
  permission,
});

async function grant(...acls: Acl[]): Promise<void> {
  for (const { error } of await admin.createAcls(acls)) expect(error).toBeNull();
}

async function send(username: string, topic: string, transactionalId?: string): Promise<void> {
  const settings = { idempotent: true, maxInFlightRequests: 1 };
  const producer = clientOf(username).producer(
    transactionalId === undefined ? settings : { ...settings, transactionalId },
  );
  await producer.connect();
  try {
    const messages = [{ value: `from ${username}` }];
    if (transactionalId === undefined) await producer.send({ topic, messages });
    else {
      const transaction = await producer.transaction();
      await transaction.send({ topic, messages });
      await transaction.commit();
    }
  } finally {
    await producer.disconnect();
  }
}

it("a stranger sees nothing, and may do nothing", async () => {
  const stranger = clientOf("bob").admin();
  await stranger.connect();
  expect(await stranger.listTopics()).toEqual([]);
  await expect(stranger.createTopics({ topics: [{ topic: "mine" }] })).rejects.toThrow();
  await stranger.disconnect();
  await expect(send("bob", "orders")).rejects.toThrow(/authoriz/i);
});

it("a producer, a transaction, a consumer, and what happens when a right ends", async () => {
  await grant(right("alice", "write", "topic", "orders"), right("bob", "read", "topic", "orders"));
  await send("alice", "orders");
  await expect(send("alice", "bills")).rejects.toThrow(/authoriz/i);
  // kafkajs does not say why it got no coordinator.
  const noCoordinator = /authoriz|Failed to find group coordinator/i;
  await expect(send("alice", "orders", "tx")).rejects.toThrow(noCoordinator);
  await grant(right("alice", "write", "transactional-id", "tx"));
  await send("alice", "orders", "tx");

  const consume = async (): Promise<string[]> => {
    const consumer = clientOf("bob").consumer({ groupId: "readers", maxWaitTimeInMs: 100 });
    try {
      await consumer.connect();
      await consumer.subscribe({ topic: "orders", fromBeginning: true });
      return await new Promise<string[]>((resolve, reject) => {
        const values: string[] = [];
        consumer.on("consumer.crash", ({ payload }) => reject(payload.error));
        const eachMessage = ({ message }: { message: { value: Buffer | null } }) => {
          values.push(String(message.value));
          if (values.length === 2) resolve(values);
          return Promise.resolve();
        };
        consumer.run({ eachMessage }).catch(reject);
      });
    } finally {
      await consumer.disconnect();
    }
  };
  await expect(consume()).rejects.toThrow(noCoordinator);
  await grant(right("bob", "read", "group", "readers"));
  expect(await consume()).toEqual(["from alice", "from alice"]);

  await grant(right("alice", "write", "topic", "orders", "deny"));
  await expect(send("alice", "orders")).rejects.toThrow(/authoriz/i);
});

it.each([
  ["salaries", "TOPIC_AUTHORIZATION_FAILED"],
  ["news, sports", "INVALID_TOPIC_EXCEPTION"],
])("this project's consumer says that it will never read %s", async (topic, error) => {
  await grant(right("bob", "read", "group", error), {
    ...right("bob", "read", "topic", "news"),
    patternType: "prefixed",
  });
  const sasl = { mechanism: "PLAIN", username: "bob", password: "b" } as const;
  const consumer = createConsumer({ bootstrap: [`127.0.0.1:${port}`], sasl, groupId: error });
  try {
    await consumer.subscribe([topic]);
    await expect(consumer.poll(20_000)).rejects.toThrow(new RegExp(`subscribe to ${topic}: .*${error}`));
  } finally {
    await consumer.close();
  }
});

it("limits a workload's record to its owner's ACLs, and lets only an administrator retire it", async () => {
  await grant(right("bob", "read", "group", "team"), right("bob", "read", "topic", "team-in"));
  await using bob = createAdmin({
    bootstrap: [`127.0.0.1:${port}`],
    sasl: { mechanism: "PLAIN", username: "bob", password: "b" },
  });
  const topics = ["team-in", "payroll"];
  const declaration = { groups: ["team", "payroll"], inputs: topics, outputs: topics, stateTopics: topics };
  const [own, foreign] = [
    { kind: "streams", name: "team" },
    { kind: "streams", name: "payroll" },
  ] as const;
  await bob.changeWorkload({ action: "declare", workload: own, declaration });
  await bob.reportService({
    kind: "connect",
    groupId: "team",
    instance: "a",
    clientId: "",
    internalTopics: topics,
    workloads: [],
  });
  expect((await admin.describeWorkloads())!.workloads).toMatchObject([
    { owner: "User:bob", groups: ["team"], inputs: ["team-in"], outputs: [], stateTopics: [], isPartial: true },
    { kind: "connect", stateTopics: [] },
  ]);
  await admin.changeWorkload({ action: "declare", workload: foreign, declaration });
  expect(JSON.stringify(await bob.describeWorkloads())).not.toContain("payroll");
  await expect(bob.changeWorkload({ action: "stop", workload: foreign })).rejects.toThrow("Read permission");
  await expect(bob.changeWorkload({ action: "retire", workload: own })).rejects.toThrow("Alter permission");
  await expect(bob.changeWorkload({ action: "stop", workload: { ...foreign, service: "team" } })).rejects.toThrow(
    "malformed",
  );
});

describe("the Read permission on another team's group", () => {
  const incident = { key: "row", message: "ada=91000", repair: "Correct it.", atMs: 1 };
  const nothing = { groups: [], inputs: [], outputs: [], stateTopics: [] };
  let bob: Admin;
  const seen = async () => JSON.stringify(await bob.describeWorkloads());
  beforeEach(async () => {
    await grant({ ...right("bob", "read", "group", "hr-"), patternType: "prefixed" });
    bob = createAdmin({
      bootstrap: [`127.0.0.1:${port}`],
      sasl: { mechanism: "PLAIN", username: "bob", password: "b" },
    });
  });
  afterEach(() => bob.close());

  it.each([
    ["hr-declared", { ...nothing, inputs: ["hr-in"], outputs: ["hr-out"] }],
    ["hr-undeclared", undefined],
  ])(
    "neither changes the record %s nor shows its incidents, and retiring frees the name",
    async (name, declaration) => {
      const workload = { kind: "streams", name } as const;
      if (declaration) await admin.changeWorkload({ action: "declare", workload, declaration });
      await admin.changeWorkload({ action: "open-incident", workload, incident });
      const declare = { action: "declare", declaration: nothing } as const;
      const others = [{ action: "stop" }, { action: "resolve" }, { action: "acknowledge" }] as const;
      for (const change of [declare, { action: "open-incident", incident } as const, ...others])
        await expect(bob.changeWorkload({ workload, ...change })).rejects.toThrow("belongs to another principal");
      expect(await seen()).toContain(name);
      expect(await seen()).not.toContain("91000");
      await admin.changeWorkload({ action: "retire", workload });
      await bob.changeWorkload({ workload, ...declare });
      expect(await seen()).not.toContain("91000");
    },
  );

  it("neither reports for its service nor adds a connector to it", async () => {
    const report = { kind: "connect", groupId: "hr-connect", instance: "a", clientId: "", isLeader: true } as const;
    await admin.reportService({ ...report, internalTopics: ["hr-configs"], workloads: [] });
    await expect(bob.reportService({ ...report, internalTopics: [], workloads: [] })).rejects.toThrow(
      "another principal",
    );
    const workload = { kind: "connector", name: "export", service: "hr-connect" } as const;
    await expect(bob.changeWorkload({ action: "open-incident", workload, incident })).rejects.toThrow(
      "another principal",
    );
  });

  it("suffices with the workload's permissions, which do not reveal what a former topic held", async () => {
    const workload = { kind: "streams", name: "hr-shared" } as const;
    await grant(right("bob", "read", "topic", "hr-public"));
    await admin.changeWorkload({ action: "declare", workload, declaration: { ...nothing, inputs: ["hr-secret"] } });
    await admin.changeWorkload({ action: "open-incident", workload, incident });
    await admin.changeWorkload({ action: "declare", workload, declaration: { ...nothing, inputs: ["hr-public"] } });
    await bob.changeWorkload({ action: "declare", workload, declaration: nothing });
    expect(await seen()).not.toMatch(/91000|hr-secret/);
  });
});
