// The groups of queries while no member protects them.
import { eventually } from "@moldau/e2e-support";
import type { RunningSqlServer } from "@moldau/sql-server";
import { Fixture, SqlCaller } from "./testing/fixture";

const fixture = new Fixture({});
const SALES = { topic: "sales", partition: 0 };
let server: RunningSqlServer;
let sql: SqlCaller;
let groupId: string;

const expectTotal = (n: number) =>
  eventually(async () => expect(await sql.rows("SELECT n FROM totals;")).toEqual([[n]]));
const expectWarning = (text: string) =>
  eventually(async () => expect(await sql.warningOf("SELECT n FROM totals;")).toContain(text));

it("restores offsets that are reset beside a query with at-least-once", async () => {
  const { admin } = fixture;
  server = await fixture.start("a", { runtime: { processingGuarantee: "at_least_once", commitIntervalMs: 20 } });
  sql = new SqlCaller(server.url);
  await sql.run(`
    CREATE STREAM sales (shop STRING, n INT) WITH (kafka_topic='sales', partitions=1, value_format='JSON');
    INSERT INTO sales VALUES ('a', 10);
    CREATE STREAM copied AS SELECT * FROM sales;
    CREATE TABLE totals AS SELECT shop, SUM(n) AS n FROM copied GROUP BY shop;`);
  await expectTotal(10);
  ({ groupId } = (await admin.listGroups()).find((group) => group.groupId.includes("COPIED"))!);
  const isCommitted = async () => expect(await admin.committedOffsets(groupId)).toMatchObject([{ offset: 1 }]);
  await eventually(isCommitted);
  await admin.commitOffsets(groupId, [{ ...SALES, offset: 0 }]);
  await eventually(isCommitted);
});

it("stops a query without state whose group was deleted, and continues with a warning once its offsets are set", async () => {
  const { admin } = fixture;
  await server.close();
  await admin.deleteGroup(groupId);
  sql = new SqlCaller((await fixture.start("b", { retryMaxMs: 200, aclCheckIntervalMs: 200 })).url);
  await sql.run("INSERT INTO sales VALUES ('a', 5);");
  await expectWarning("has failed");
  expect(fixture.warnings.join()).toContain(`--group ${groupId} --reset-offsets --topic sales`);
  await expectTotal(10);
  await eventually(() => admin.commitOffsets(groupId, [{ ...SALES, offset: 1 }]));
  await expectTotal(15);
  await expectWarning("may disagree with its topics");
});
