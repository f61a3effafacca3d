// A failback that copies a topic in full gives it a new id, which must not look like a deletion.
import { createProducer } from "@moldau/client";
import { eventually, quietPeriod } from "@moldau/e2e-support";
import { type Site, startTwoClusters } from "./two-clusters";

jest.setTimeout(240_000);

const name = "site";
let primary: Site, standby: Site;

beforeAll(async () => {
  // The query does not run at the standby, so the offsets that return are those of the primary.
  [primary, standby] = await startTwoClusters({}, { sql: true });
});
afterAll(() => Promise.all([primary?.stop(), standby?.stop()]));

async function send(site: Site, key: string): Promise<void> {
  await using producer = createProducer(site.cluster.client);
  await producer.send({ topic: "visits", key, value: "home" });
}

async function sql(ksql: string): Promise<string> {
  const response = await fetch(`${primary.cluster.sqlUrl}/ksql`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ ksql }),
  });
  if (!response.ok) throw new Error(await response.text());
  return response.text();
}

function expectCounts(counts: number[]): Promise<void> {
  const read = async () => (await primary.read("counts")).map((each) => Number(each.split(":")[1]));
  return eventually(async () => expect(await read()).toEqual(counts), { timeoutMs: 60_000 });
}

async function untilCaughtUp(site: Site, source: Site): Promise<void> {
  const { groupId } = (await source.admin.listGroups()).find((each) => each.groupId.includes("CTAS_COUNTS"))!;
  // A mirror copies committed offsets without their leader epochs.
  const offsetsAt = async ({ admin }: Site) =>
    new Set((await admin.committedOffsets(groupId)).map((each) => ({ ...each, leaderEpoch: -1 })));
  await eventually(
    async () => {
      const topics = (await site.status(name)).topics.filter((each) => !each.name.includes(".unmirrored"));
      expect(new Set(topics.map(({ state }) => state))).toEqual(new Set(["copying"]));
      expect(await offsetsAt(site)).toEqual(await offsetsAt(source));
    },
    { timeoutMs: 90_000 },
  );
  await site.untilCopied(name, source);
}

test("a query continues on the topics that a failback has replaced, and still notices a deletion", async () => {
  await primary.cluster.createTopics({ visits: { configs: { "cleanup.policy": "compact" } } });
  await sql(`CREATE STREAM visits (id STRING KEY, page STRING) WITH (KAFKA_TOPIC='visits', VALUE_FORMAT='DELIMITED');
    CREATE TABLE counts WITH (KAFKA_TOPIC='counts') AS SELECT id, COUNT(*) AS n FROM visits GROUP BY id;`);
  await send(primary, "ada");
  await expectCounts([1]);
  const describe = () => primary.admin.describeTopics(["visits", "counts"]);
  const before = await describe();
  const from = ({ cluster }: Site) => ({ name, source: { bootstrap: [...cluster.bootstrap] } });
  await standby.admin.mirror({ action: "create", ...from(primary), isStandby: true });
  await untilCaughtUp(standby, primary);
  // A failover stops a query that was not idle.
  await quietPeriod(3_000);
  await standby.failOver(name);
  const { review } = await standby.untilStatus(name, (status) => status.review);
  expect(review!.workloads).toMatchObject([{ kind: "query", isStopped: false }]);
  await send(primary, "stranded");
  await expectCounts([1, 1]);

  await primary.admin.mirror({ action: "create", ...from(standby), isFailback: true });
  await untilCaughtUp(primary, standby);
  await eventually(async () => expect((await primary.promote(name)).promotion!.reasons).toEqual([]));
  await send(primary, "ada");
  await expectCounts([1, 2]);
  expect(await sql("DESCRIBE counts EXTENDED;")).not.toContain("deleted");
  const incidents = async () =>
    (await primary.admin.describeWorkloads())!.workloads
      .flatMap((each) => each.incidents.map(({ message }) => message))
      .join();
  expect(await incidents()).not.toMatch(/deleted|recreated/);

  await eventually(() => primary.admin.mirror({ action: "delete", name }));
  expect(await describe()).toMatchObject(before.map(({ topicId }) => ({ formerTopicIds: [topicId] })));
  await primary.admin.deleteTopic("counts");
  await primary.admin.createTopic({ name: "counts", partitions: 1 });
  await eventually(async () => expect(await incidents()).toContain("counts was deleted and created again"), {
    timeoutMs: 90_000,
  });
});
