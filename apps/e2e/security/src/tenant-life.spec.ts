// Tenants, their members and topic policies in files, backups, the bucket and mirrors. The tests continue from each other.
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { KafkaError } from "@moldau/base";
import { type Admin, createAdmin, createProducer } from "@moldau/client";
import { eventually, until } from "@moldau/e2e-support";
import { startCluster, type TestCluster, type TestClusterOptions } from "@moldau/testkit";

jest.setTimeout(180_000);

const launcher = join(__dirname, "../../../cli/bin/moldau.cjs");
const folder = mkdtempSync(join(tmpdir(), "moldau-tenant-life-"));
const AUTHORIZER = { "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer" };
const BUCKET = {
  "remote.log.storage.system.enable": "true",
  "moldau.remote.storage.url": pathToFileURL(join(folder, "bucket")).href,
  "moldau.remote.storage.encryption.key": "a key for this test only",
};
const ROOT = { username: "root", password: "root-secret" };

const FILES = `
apiVersion: moldau/v1
kind: KafkaTopic
metadata: { name: shop.orders }
spec: { partitions: 2, config: { retention.ms: 86400000 } }
---
apiVersion: moldau/v1
kind: KafkaUser
metadata: { name: bob }
spec:
  authentication: { type: scram-sha-512 }
  authorization: { type: simple, acls: [{ resource: { type: topic, name: shop.orders }, operations: [Read] }] }
---
apiVersion: moldau/v1
kind: KafkaPolicy
metadata: { name: short }
spec: { tenant: shop, except: ["*-repartition"], config: { retention.ms: { max: 86400000 }, cleanup.policy: { values: [delete] } } }
---
apiVersion: moldau/v1
kind: KafkaTenant
metadata: { name: shop }
spec:
  limits: { partitions: 10, produceRate: 20000000, storedBytes: 5000000000 }
  users: [{ name: ada, admin: true }, { name: bob }, { name: eve }]
`;

interface Site {
  readonly cluster: TestCluster;
  readonly admin: Admin;
}

const running = new Set<Site>();
let origin: Site;
let expected: Awaited<ReturnType<typeof tenancyOf>>;

async function start(config: TestClusterOptions["config"] = {}): Promise<Site> {
  const cluster = await startCluster({
    offsetsTopic: false,
    sasl: { users: { [ROOT.username]: ROOT.password } },
    config: {
      ...AUTHORIZER,
      "super.users": "User:root;User:admin",
      "moldau.mirror.sync.interval.ms": "100",
      ...config,
    },
  });
  const site = { cluster, admin: createAdmin(clientOf({ cluster }, "root")) };
  running.add(site);
  return site;
}

async function stop(site: Site): Promise<void> {
  running.delete(site);
  await site.admin.close();
  await site.cluster.stop();
}

afterAll(async () => {
  for (const site of running) await stop(site);
  rmSync(folder, { recursive: true });
});

function clientOf({ cluster }: Pick<Site, "cluster">, username: string) {
  const sasl = { mechanism: "SCRAM-SHA-512", username, password: `${username}-secret` } as const;
  return { bootstrap: cluster.bootstrap, sasl, timeoutMs: 20_000 };
}

const LOGIN = {
  "security.protocol": "SASL_PLAINTEXT",
  "sasl.mechanism": "SCRAM-SHA-512",
  "sasl.jaas.config": `ScramLoginModule required username="${ROOT.username}" password="${ROOT.password}";`,
};

function moldau({ cluster }: Site, line: string): Promise<{ status: unknown; output: string; notes: string }> {
  const lines = Object.entries(LOGIN).map(([key, value]) => `${key}=${value}\n`);
  writeFileSync(join(folder, "root.properties"), lines.join(""));
  const args = [launcher, ...line.split(" "), "--command-config", "root.properties"];
  const options = { cwd: folder, env: { MOLDAU_BOOTSTRAP: cluster.bootstrap.join() } };
  return new Promise((resolve) =>
    execFile(process.execPath, args, options, (error, out, err) =>
      resolve({ status: error === null ? 0 : error.code, output: out + (error === null ? "" : err), notes: err }),
    ),
  );
}

async function run(site: Site, line: string): Promise<string> {
  const { status, output } = await moldau(site, line);
  if (status !== 0) throw new Error(`moldau ${line}: ${output}`);
  return output;
}

function apply(site: Site, text: string, flags = "") {
  writeFileSync(join(folder, "files.yaml"), text);
  return moldau(site, `apply -f files.yaml --secrets secrets --yes${flags}`);
}

async function tenancyOf({ admin }: Site) {
  const tenants = (await admin.listTenants()).map(({ name, prefix, limits, isDeleted, users }) => {
    return { name, prefix, limits, isDeleted, users: users.filter(({ isAssigned }) => isAssigned) };
  });
  return { tenants, policies: (await admin.policies({ action: "describe" })).policies };
}

/** Gives each user a new password, as after a disaster, and checks what that user then sees. */
async function expectConfined(site: Site): Promise<void> {
  expect(await tenancyOf(site)).toEqual(expected);
  for (const user of ["ada", "bob", "eve", "gone"])
    await site.admin.alterUserScramCredentials([{ user, mechanism: "SCRAM-SHA-512", password: `${user}-secret` }]);
  const topicsOf = async (user: string, timeoutMs = 20_000) => {
    await using admin = createAdmin({ ...clientOf(site, user), timeoutMs });
    return (await admin.listTopics()).map(({ name }) => name);
  };
  expect([await topicsOf("ada"), await topicsOf("bob")]).toEqual([["older", "orders"], ["orders"]]);
  await Promise.all(["eve", "gone"].map((user) => expect(topicsOf(user, 2_000)).rejects.toThrow()));
  await using ada = createAdmin(clientOf(site, "ada"));
  // A tenant's administrator is not exempt.
  await expect(
    ada.createTopic({ name: "long", configs: { "retention.ms": "-1" }, ignorePolicies: true }),
  ).rejects.toMatchObject({
    code: KafkaError.POLICY_VIOLATION,
    message: expect.stringContaining("Policy 'short'") as string,
  });
  await expect(ada.policies({ action: "delete", name: "short" })).rejects.toMatchObject({
    code: KafkaError.CLUSTER_AUTHORIZATION_FAILED,
  });
}

it("prints the permissions for all users that an idle user loses by its assignment", async () => {
  const site = await start();
  await site.admin.createTenant("shop");
  await run(site, "acl add --user * --topic orders --topic shop.news --allow read");
  await run(site, "acl add --user * --topic secrets --deny read");
  expect(await moldau(site, "tenant assign shop bob")).toMatchObject({
    status: 0,
    notes:
      "warning: outside the tenant, these permissions for all users no longer apply to User:bob:\n  read on topic orders\n",
  });
  // A member has nothing more to lose.
  expect(await moldau(site, "tenant assign shop bob --admin")).toMatchObject({ status: 0, notes: "" });
  await stop(site);
});

it("applies, compares and prunes them", async () => {
  origin = await start(BUCKET);
  await origin.admin.createTopic({ name: "shop.older", partitions: 2, configs: { "retention.ms": "-1" } });
  await origin.admin.createTopic({ name: "other" });
  const created = await apply(origin, FILES);
  expect(created.output).toMatch(/^\+ tenant shop$[^]*^\+ member shop User:ada$[^]*^\+ policy short$[^]*^\+ user bob/m);
  expect(created.status).toBe(0);
  await run(origin, "diff -f files.yaml --secrets secrets");

  await origin.admin.alterTenant("shop", { partitions: 11 });
  await origin.admin.assignTenantUser("shop", "User:bob", { admin: true });
  expect(await moldau(origin, "diff -f files.yaml --secrets secrets")).toMatchObject({
    status: 1,
    output: expect.stringMatching(/partitions: 11 -> 10[^]*admin: true -> false/) as string,
  });
  const longer = FILES.replace("retention.ms: 86400000", "retention.ms: 90000000");
  expect((await apply(origin, longer)).output).toMatch(/files.yaml:5: topic shop.orders: .*Policy 'short'/);
  expect((await apply(origin, FILES.replace("  limits:", "  prefix: s.\n  limits:"))).output).toMatch(/cannot change/);
  const loosened = longer.replace("max: 86400000", "max: 90000000").replace(", { name: eve }", "");
  expect(await apply(origin, loosened, " --owner default --prune")).toMatchObject({ status: 0 });
  expect((await tenancyOf(origin)).tenants).toMatchObject([
    {
      limits: { partitions: 10, storedBytes: 5e9 },
      users: [{ admin: true }, { admin: false }, { principal: "User:eve", isBlocked: true }],
    },
  ]);
});

it("exports them with the users, and omits a blocked user", async () => {
  await origin.admin.alterUserScramCredentials([{ user: "eve", mechanism: "SCRAM-SHA-512", password: "eve-secret" }]);
  const exported = await run(origin, "export users policies");
  expect(exported).not.toContain("eve");
  const copy = await start();
  const withoutAdministrators = exported.split("---\n").filter((each) => !/name: (root|admin)\n/.test(each));
  expect(await apply(copy, withoutAdministrators.join("---\n"))).toMatchObject({ status: 0 });
  expect(await run(copy, "export tenants policies")).toBe(await run(origin, "export tenants policies"));
  await stop(copy);
});

it("restores them from a backup, with a topic that violates a policy and a limit", async () => {
  await origin.admin.createTenant("former");
  await origin.admin.assignTenantUser("former", "User:gone");
  await origin.admin.deleteTenant("former");
  await origin.admin.alterTenant("shop", { partitions: 3 });
  await using producer = createProducer(clientOf(origin, "root"));
  await producer.send({ topic: "shop.orders", value: "tea" });
  expected = await tenancyOf(origin);
  await run(origin, "backup backup");

  const restored = await start();
  await restored.admin.policies({ action: "set", policy: { name: "own", namePattern: "nothing" } });
  await run(restored, "restore backup");
  await restored.admin.policies({ action: "delete", name: "own" });
  await expectConfined(restored);
  await stop(restored);
});

it("restores no ACL into a cluster that cannot have the tenants", async () => {
  const site = await start();
  await site.admin.createTenant("shop", { prefix: "s." });
  expect((await moldau(site, "restore backup")).output).toMatch(/different tenant shop; --without acls/);
  expect(await site.admin.listTopics()).toEqual([]);
  await run(site, "restore backup --without acls");
  expect(await site.admin.describeAcls()).toEqual([]);
  await stop(site);
});

function mirror(site: Site, topics: string[]) {
  const source = { bootstrap: [...origin.cluster.bootstrap], properties: LOGIN };
  return site.admin.mirror({ action: "create", name: "m", source, options: { topics, groups: [], schemaTopic: null } });
}

it("withholds the ACLs of users whose tenant a mirror cannot copy, and reports what a policy rejects", async () => {
  const site = await start();
  await site.admin.createTenant("shop", { prefix: "s." });
  await site.admin.policies({ action: "set", policy: { name: "own", partitions: { max: 1 } } });
  await mirror(site, ["shop.*"]);
  await eventually(async () => {
    const { notes } = (await site.admin.mirror({ action: "describe" })).mirrors[0]!;
    const text = notes.map(({ message }) => message).join("\n");
    expect(text).toMatch(/has not copied tenant shop: .* different one/);
    expect(text).toMatch(/shop.orders.*Policy 'own' requires/);
  });
  expect(await site.admin.describeAcls()).toEqual([]);
  await stop(site);
});

it("follows them with a mirror, and keeps them after the failover", async () => {
  const standby = await start();
  await mirror(standby, ["*"]);
  const untilEqual = () => eventually(async () => expect(await tenancyOf(standby)).toEqual(await tenancyOf(origin)));
  await untilEqual();
  // These topics arrive after the policy and the limit that they violate.
  await origin.admin.alterTenant("shop", { partitions: null });
  await origin.admin.createTopic({ name: "shop.late", ignorePolicies: true });
  await origin.admin.alterTenant("shop", { partitions: 3 });
  await origin.admin.policies({ action: "set", policy: { name: "brief", partitions: { max: 9 } } });
  await origin.admin.assignTenantUser("shop", "User:guest");
  await untilEqual();
  await until(async () => (await standby.admin.listTopics()).some(({ name }) => name === "shop.late"));
  await origin.admin.deleteTopic("shop.late");
  await origin.admin.policies({ action: "delete", name: "brief" });
  await origin.admin.releaseTenantUser("shop", "User:guest");
  await untilEqual();

  await run(origin, "cluster upload");
  await stop(origin);
  await run(standby, "mirror failover m --yes");
  await standby.admin.deleteTopics(["shop.late"]);
  await run(standby, "mirror delete m --yes");
  await expectConfined(standby);
  await stop(standby);
});

it("restores them from the bucket", async () => {
  await expectConfined(await start({ ...BUCKET, "moldau.remote.storage.restore": "true" }));
});
