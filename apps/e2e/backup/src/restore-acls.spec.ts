import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { backUp, restore } from "@moldau/backup";
import { type Acl, createAdmin } from "@moldau/client";
import { eventually } from "@moldau/e2e-support";
import { directoryStore } from "@moldau/object-store";
import { startCluster } from "@moldau/testkit";

const root = mkdtempSync(join(tmpdir(), "moldau-bucket-"));
afterAll(() => rmSync(root, { recursive: true }));

const bucket = {
  "remote.log.storage.system.enable": "true",
  "moldau.remote.storage.url": pathToFileURL(join(root, "bucket")).href,
};
const superUser = { "super.users": "User:ANONYMOUS" };
const authorizer = { "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer" };

it("enforces restored ACLs although the new cluster's configuration has no authorizer", async () => {
  {
    await using former = await startCluster({
      config: { ...bucket, ...authorizer, ...superUser },
      offsetsTopic: false,
    });
    await using admin = createAdmin(former.client);
    await admin.createTopic({ name: "payroll" });
    const resource = { resourceType: "topic", resourceName: "payroll", patternType: "literal" } as const;
    await admin.createAcls([
      { ...resource, principal: "User:alice", host: "*", operation: "read", permission: "allow" },
    ]);
  }
  const restoring = { "moldau.remote.storage.restore": "true", "moldau.remote.storage.restore.force": "true" };
  const expectTopics = async (config: object, names: string[]) => {
    const options = {
      dataDir: join(root, "data"),
      config: { ...bucket, ...restoring, ...config },
      offsetsTopic: false,
    };
    await using restored = await startCluster(options);
    await using admin = createAdmin(restored.client);
    await eventually(async () => expect((await admin.listTopics()).map(({ name }) => name)).toEqual(names));
  };
  await expectTopics({}, []);
  await expectTopics(superUser, ["payroll"]);
});

it("restores the backup of a cluster that denies by default to an open one only without ACLs", async () => {
  const store = directoryStore(join(root, "backup"));
  await using closed = await startCluster({ config: { ...authorizer, ...superUser } });
  await closed.createTopics({ payroll: { records: ["salary"] } });
  await backUp(store, { client: closed.client });
  for (const config of [{}, { ...authorizer, "allow.everyone.if.no.acl.found": "true" }]) {
    await using open = await startCluster({ config });
    const { client } = open;
    for (const selection of [{}, { prefix: "old." }])
      await expect(restore(store, { client, ...selection })).rejects.toThrow("every client could read them here");
    await restore(store, { client, without: ["acls"] });
    await open.waitForRecords("payroll", 1);
  }
});

const allow = (principal: string, operation: Acl["operation"], resourceName: string, more: Partial<Acl> = {}): Acl => ({
  ...{ resourceType: "topic", resourceName, patternType: "literal", host: "*", permission: "allow" },
  ...{ principal, operation, ...more },
});

it("backs up only what no ACL can hide, and restores the ACLs of topics before their records", async () => {
  const store = directoryStore(join(root, "partial"));
  await using cluster = await startCluster({
    sasl: { users: { backup: "secret" } },
    config: { ...authorizer, "super.users": "User:admin", "allow.everyone.if.no.acl.found": "true" },
  });
  await cluster.createTopics({ "shop.orders": { records: ["tea"] }, "bank.ledger": { records: ["money"] } });
  await using admin = createAdmin(cluster.client);
  const closing = [allow("User:bank", "all", "bank.", { patternType: "prefixed" })];
  await admin.createAcls(closing);
  const client = { ...cluster.client, sasl: { mechanism: "PLAIN", username: "backup", password: "secret" } } as const;
  await expect(backUp(store, { client })).rejects.toThrow("may not describe all topics that match bank.*,");
  await expect(backUp(store, { client, topics: ["*.*"] })).rejects.toThrow("may not describe");
  expect(await backUp(store, { client, exclude: ["bank.*"] })).toMatchObject({ topics: 1 });
  expect(await backUp(store, { client: cluster.client })).toMatchObject({ topics: 2 });

  for (const name of ["shop.orders", "bank.ledger"]) await admin.deleteTopic(name);
  await admin.deleteAcls([{ resourceType: "topic" }]);
  await expect(restore(store, { client })).rejects.toThrow("this user may not fill bank.ledger");
  expect(await admin.describeAcls()).toEqual([]);
  const stop = new AbortController();
  const onProgress = () => stop.abort(new Error("interrupted"));
  await expect(restore(store, { client: cluster.client, signal: stop.signal, onProgress })).rejects.toThrow(
    "interrupted",
  );
  expect(await admin.describeAcls()).toEqual(closing);

  await restore(store, { client: cluster.client, topics: ["bank.ledger"], prefix: "old." });
  expect(await admin.describeAcls()).toContainEqual(allow("User:bank", "all", "old.bank.ledger"));
});
