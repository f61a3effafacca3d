import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { backUp, restore } from "@moldau/backup";
import { createAdmin } from "@moldau/client";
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
