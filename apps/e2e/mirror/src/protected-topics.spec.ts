// A mirror into a cluster in which a topic without ACLs is open to every client.
import { type Admin, createAdmin } from "@moldau/client";
import { eventually, until } from "@moldau/e2e-support";
import type { MirrorOptions } from "@moldau/extensions";
import { startCluster, type TestCluster } from "@moldau/testkit";

const SYNC = { "moldau.mirror.sync.interval.ms": "100" };
const AUTHORIZER = { "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer" };
const PASSWORD = "mirror-7Qm3";
let source: TestCluster, there: Admin;

const allow = (user: string, resourceType: "topic" | "cluster", resourceName: string) =>
  ({
    principal: `User:${user}`,
    operation: "all",
    resourceType,
    resourceName,
    patternType: "literal",
    host: "*",
    permission: "allow",
  }) as const;

beforeAll(async () => {
  source = await startCluster({ config: AUTHORIZER, sasl: { users: { mirror: PASSWORD } }, offsetsTopic: false });
  there = createAdmin(source.client);
  await source.createTopics({ payroll: { records: ["salary"] }, bonuses: {} });
  await there.createAcls(["payroll", "bonuses"].map((topic) => allow("mirror", "topic", topic)));
});
afterAll(async () => {
  await there.close();
  await source.stop();
});

function create(here: Admin, options: Partial<MirrorOptions> = {}) {
  const login = { "sasl.mechanism": "PLAIN", "sasl.username": "mirror", "sasl.password": PASSWORD };
  const from = { bootstrap: [...source.bootstrap], properties: { "security.protocol": "SASL_PLAINTEXT", ...login } };
  const selection = { topics: ["payroll"], groups: [], schemaTopic: null, ...options };
  return here.mirror({ action: "create", name: "old", source: from, options: selection });
}

const topicsOf = async (admin: Admin) => (await admin.listTopics()).map(({ name }) => name);

it("a cluster without an authorizer copies protected topics only with --no-acls", async () => {
  await using target = await startCluster({ config: SYNC, offsetsTopic: false });
  await using here = createAdmin(target.client);
  // The mirror's user may not even list the ACLs.
  await expect(create(here)).rejects.toThrow("every client could read the mirrored topics");
  await create(here, { copiesAcls: false });
  await target.waitForRecords("payroll", 1);

  await here.mirror({ action: "update", name: "old", options: { topics: ["payroll", "bonuses"], copiesAcls: true } });
  await eventually(async () => {
    const { notes } = (await here.mirror({ action: "describe" })).mirrors[0]!;
    expect(notes.map(({ message }) => message)).toContainEqual(
      expect.stringMatching(/bonuses .*every client could read it/),
    );
  });
  expect(await topicsOf(here)).toEqual(["payroll"]);
});

it("a cluster that opens topics without ACLs gets the ACLs before the topic", async () => {
  const config = { ...AUTHORIZER, "allow.everyone.if.no.acl.found": "true", "moldau.mirror.sync.interval.ms": "1000" };
  await using target = await startCluster({ config, sasl: true, offsetsTopic: false });
  await using here = createAdmin(target.client);
  await expect(create(here)).rejects.toThrow("The source's ACLs cannot be read");
  await there.createAcls([allow("mirror", "cluster", "kafka-cluster")]);
  await eventually(() => create(here, { topics: ["pay*"] }));
  await target.waitForRecords("payroll", 1);

  // The periodic copy of ACLs is several rounds of topics away.
  await there.createAcls([allow("mirror", "topic", "payments")]);
  await source.createTopics({ payments: {} });
  await until(async () => (await topicsOf(here)).includes("payments"));
  expect(await here.describeAcls({ resourceName: "payments" })).toHaveLength(1);
});

describe("a topic without ACLs, and a cluster that opens such topics", () => {
  const OPEN = { ...AUTHORIZER, ...SYNC, "allow.everyone.if.no.acl.found": "true" };
  const mirrorOf = ({ bootstrap }: TestCluster, here: Admin, topics: string[]) =>
    here.mirror({
      action: "create",
      name: "old",
      source: { bootstrap: [...bootstrap], properties: {} },
      options: { topics, groups: [], schemaTopic: null },
    });
  const messagesOf = async (here: Admin) =>
    (await here.mirror({ action: "describe" })).mirrors[0]!.notes.map(({ message }) => message).join("\n");

  it("stays closed if the source denies by default", async () => {
    const config = { ...AUTHORIZER, "super.users": "User:ANONYMOUS" };
    await using closed = await startCluster({ config, offsetsTopic: false });
    await using target = await startCluster({ config: OPEN, offsetsTopic: false });
    await using atSource = createAdmin(closed.client);
    await using here = createAdmin(target.client);
    await closed.createTopics({ payroll: {} });
    await expect(mirrorOf(closed, here, ["pay*"])).rejects.toThrow(/every client could read these topics.*: payroll/);

    const acl = allow("ANONYMOUS", "topic", "payroll");
    await atSource.createAcls([acl]);
    await eventually(() => mirrorOf(closed, here, ["pay*"]));
    await until(async () => (await topicsOf(here)).includes("payroll"));
    await closed.createTopics({ payments: {} });
    await eventually(async () => expect(await messagesOf(here)).toMatch(/payments .*every client could read it/));
    expect(await topicsOf(here)).toEqual(["payroll"]);

    await atSource.deleteAcls([acl]);
    await eventually(async () => expect(await messagesOf(here)).toMatch(/could read these topics.*: payroll/));
    expect(await here.describeAcls()).toEqual([acl]);
  });

  it("is copied if the source allows everyone too", async () => {
    await using open = await startCluster({ config: OPEN, offsetsTopic: false });
    await using target = await startCluster({ config: OPEN, offsetsTopic: false });
    await using here = createAdmin(target.client);
    await open.createTopics({ news: { records: ["headline"] } });
    await mirrorOf(open, here, ["news"]);
    await target.waitForRecords("news", 1);
  });
});
