// A share group and a streams group of Apache Kafka move to Moldau, by a backup and by an import.
import assert from "node:assert/strict";
import { join } from "node:path";
import { createAdmin, createProducer, createShareConsumer } from "@moldau/client";
import { ReferenceCluster } from "../../support/apache-kafka/reference.mjs";
import { startLocalCluster, until } from "../../support/cluster/index";
import { playStreamsMember } from "../conformance/tools/streams-member";
import { commandFor } from "./command";

const config = {
  "offsets.topic.replication.factor": "1",
  "offsets.topic.num.partitions": "2",
  "share.coordinator.state.topic.replication.factor": "1",
  "share.coordinator.state.topic.min.isr": "1",
  "share.coordinator.state.topic.num.partitions": "3",
  "group.streams.initial.rebalance.delay.ms": "0",
};
const JOBS = ["0", "1", "2", "3", "4", "5"];
const application = { groupId: "counter", topology: "jobs,#counter-counts-changelog" };

/** Takes the waiting jobs and releases them, apart from those in `accepted`. Returns `value@attempt` for each job. */
async function takeJobs(bootstrap: string, accepted: readonly string[] = []): Promise<string[]> {
  await using consumer = createShareConsumer({ bootstrap: [bootstrap], groupId: "workers" });
  await consumer.subscribe(["jobs"]);
  const records = await until("the group has jobs", async () => {
    const polled = await consumer.poll(500);
    return polled.length > 0 && polled;
  });
  for (const record of records)
    consumer.acknowledge(record, accepted.includes(String(record.value)) ? "accept" : "release");
  await consumer.commit();
  return records.map(({ value, deliveryCount }) => `${String(value)}@${deliveryCount}`);
}

async function setUp(bootstrap: string): Promise<void> {
  await using admin = createAdmin({ bootstrap: [bootstrap] });
  await using producer = createProducer({ bootstrap: [bootstrap] });
  await admin.createTopic({ name: "jobs", partitions: 1 });
  await producer.sendAll(JOBS.map((value) => ({ topic: "jobs", value })));
  const settings = { "share.auto.offset.reset": "earliest", "share.delivery.count.limit": "9" };
  await admin.alterConfigs({ type: "group", name: "workers" }, settings);
  await admin.commitOffsets("counter", [{ topic: "jobs", partition: 0, offset: 3 }]);
  await playStreamsMember(bootstrap, application);
  assert.deepEqual(
    await takeJobs(bootstrap, ["0", "1", "4"]),
    JOBS.map((job) => `${job}@1`),
  );
  // Kafka stores a new start offset only with the next acknowledgement.
  assert.deepEqual(await takeJobs(bootstrap), ["2@2", "3@2", "5@2"]);
}

async function expectGroups(bootstrap: string, jobs: readonly string[]): Promise<void> {
  await using admin = createAdmin({ bootstrap: [bootstrap] });
  const settings = await admin.describeConfigs({ type: "group", name: "workers" });
  assert.equal(settings.find(({ name }) => name === "share.delivery.count.limit")?.value, "9");
  assert.deepEqual(await takeJobs(bootstrap), jobs);
  await playStreamsMember(bootstrap, application);
  const [group] = await admin.describeStreamsGroups(["counter"]);
  assert.deepEqual(
    group!.members.map(({ assignment }) => assignment),
    [[{ topic: "jobs", partitions: [0] }]],
  );
  assert.deepEqual(
    (await admin.committedOffsets("counter")).map(({ offset }) => offset),
    [3],
  );
}

export async function testGroupTypes(directory: string): Promise<void> {
  const [location, imported] = [join(directory, "groups-backup"), join(directory, "groups-imported")];
  const kafka = new ReferenceCluster({ dir: join(directory, "groups-kafka"), options: config });
  await kafka.start();
  await setUp(kafka.bootstrap);
  const atKafka = commandFor({}, [kafka.bootstrap]);
  await atKafka(`backup ${location}`, { prints: /2 groups/ });
  await kafka.stop({ keep: true });

  const args = ["-o", "group.streams.initial.rebalance.delay.ms=0"];
  const target = await startLocalCluster({ data: join(directory, "groups-restored"), args });
  await commandFor({}, target.bootstrap)(`restore ${location}`, { prints: /restored and verified/ });
  await expectGroups(target.bootstrap[0]!, ["2@1", "3@1", "4@1", "5@1"]);
  await target.stop();
  console.log("restored: the share group continues at its start offset, and the streams group at its offsets");

  await atKafka(`import --kafka-data ${join(directory, "groups-kafka", "node-1")} --data-dir ${imported}`, {
    prints: /streams.version 1/,
  });
  const moved = await startLocalCluster({ data: imported, args });
  await expectGroups(moved.bootstrap[0]!, ["2@3", "3@3", "5@3"]);
  await moved.stop();
  console.log("imported: the share group also keeps its finished records and delivery counts");
}
