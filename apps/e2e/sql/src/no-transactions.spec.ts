import { eventually } from "@moldau/e2e-support";
import { Fixture, SqlCaller } from "./testing/fixture";

const fixture = new Fixture({
  config: {
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "allow.everyone.if.no.acl.found": "true",
  },
});

it("commits with at-least-once if transactions are denied, and warns that the offsets are not protected", async () => {
  const { admin } = fixture;
  const ids = { resourceType: "transactional-id", patternType: "literal", resourceName: "*" } as const;
  await admin.createAcls([{ ...ids, principal: "User:*", host: "*", operation: "all", permission: "deny" }]);
  await eventually(() => expect(admin.fenceProducer("any")).rejects.toThrow());
  const { url } = await fixture.start("a", { runtime: { processingGuarantee: "at_least_once", commitIntervalMs: 20 } });
  const sql = new SqlCaller(url);
  await sql.run(`
    CREATE STREAM sales (n INT) WITH (kafka_topic='sales', partitions=1, value_format='JSON');
    CREATE STREAM copied AS SELECT * FROM sales;`);
  await eventually(() => expect(fixture.warnings.join()).toContain("not protected without transactions"));
  await sql.run("INSERT INTO sales VALUES (1);");
  const { groupId } = (await admin.listGroups()).find((group) => group.groupId.includes("COPIED"))!;
  await eventually(async () => expect(await admin.committedOffsets(groupId)).toMatchObject([{ offset: 1 }]));
});
