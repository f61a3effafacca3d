import { planImport, type PlanOptions, translate } from "@moldau/kafka-import";
import { imageOf, type MetadataImage, type MetadataRecord, record } from "@moldau/metadata";
import { foundDirectory } from "../testing/kafka-node";

const T = "AAAAAAAAAAAAAAAAAAAAAQ";
const OFFSETS = "AAAAAAAAAAAAAAAAAAAAAg";
const usual: PlanOptions = { keepNodeIds: false, withoutSecurity: false, unclean: false, staleReplicas: false };

type Replicas = { replicas: number[]; isr: number[]; adding?: number[]; removing?: number[]; leaderEpoch?: number };

function partition(topicId: string, partitionId: number, wanted: Replicas, more: object = {}): MetadataRecord {
  const { replicas, isr, adding = [], removing = [], leaderEpoch = 4 } = wanted;
  return record("PartitionRecord", {
    partitionId,
    topicId,
    replicas,
    isr,
    addingReplicas: adding,
    removingReplicas: removing,
    leader: isr[0] ?? -1,
    leaderRecoveryState: 0,
    leaderEpoch,
    partitionEpoch: 7,
    directories: [],
    ...more,
  });
}

function kafka(records: MetadataRecord[]): MetadataImage {
  return imageOf(records, { offset: 100, epoch: 3 });
}

const topic = record("TopicRecord", { name: "t", topicId: T });
const at = (...partitions: number[]) => partitions.map((each) => ({ topic: "t", topicId: T, partition: each }));
const shown = (plan: ReturnType<typeof planImport>) =>
  plan.partitions.get(T)!.map(({ replicas, isr }) => `${replicas.join()} isr ${isr.join()}`);

it("turns one broker into one node, and reports dropped replicas", () => {
  const image = kafka([
    topic,
    partition(T, 0, { replicas: [5, 6], isr: [6, 5] }),
    partition(T, 1, { replicas: [5], isr: [5] }),
  ]);
  const plan = planImport([foundDirectory(5, at(0, 1))], image, usual);
  expect(plan.nodes.map(({ nodeId, kafkaNodeId }) => [nodeId, kafkaNodeId])).toEqual([[1, 5]]);
  expect(shown(plan)).toEqual(["1 isr 1", "1 isr 1"]);
  expect(plan.notes).toEqual([
    "Kafka's node 5 becomes node 1",
    "1 partitions have fewer replicas than in Kafka, because only directories of one broker were given",
  ]);
});

it("numbers nodes from 1 in the order of Kafka's ids, or keeps those ids; replicas keep their order", () => {
  const image = kafka([topic, partition(T, 0, { replicas: [12, 10, 11], isr: [11, 10] })]);
  const directories = [11, 12, 10].map((id) => foundDirectory(id, at(0)));
  expect(shown(planImport(directories, image, usual))).toEqual(["3,1,2 isr 2,1"]);
  expect(shown(planImport(directories, image, { ...usual, keepNodeIds: true }))).toEqual(["12,10,11 isr 11,10"]);
});

it("finds a broker's partitions in all of its log.dirs; a controller's directory adds metadata, but no node", () => {
  const image = kafka([
    topic,
    partition(T, 0, { replicas: [1], isr: [1] }),
    partition(T, 1, { replicas: [1], isr: [1] }),
  ]);
  const controller = foundDirectory(3000, [], { stoppedCleanly: false });
  const plan = planImport(
    [controller, foundDirectory(1, at(0), { path: "/a" }), foundDirectory(1, at(1), { path: "/b" })],
    image,
    usual,
  );
  expect(plan.nodes).toHaveLength(1);
  expect(plan.replicas.map((each) => each.directory.path)).toEqual(["/a", "/b"]);
});

it("uses replicas that were in sync, and others only with --stale-replicas", () => {
  const image = kafka([topic, partition(T, 0, { replicas: [1, 2, 3], isr: [3] })]);
  const two = [foundDirectory(1, at(0)), foundDirectory(2, at(0))];
  expect(() => planImport(two, image, usual)).toThrow(
    "t-0: the replicas in these directories were not in sync and may lack the newest records; add the directories of broker 3, or use --stale-replicas to accept them",
  );
  expect(shown(planImport(two, image, { ...usual, staleReplicas: true }))).toEqual(["1,2 isr 1"]);
});

it("takes the last leader, or else the eligible replicas, where a clean stop has emptied the ISR", () => {
  const stopped = (lastKnownElr: number[]) =>
    kafka([topic, partition(T, 0, { replicas: [1, 2, 3], isr: [] }, { eligibleLeaderReplicas: [2, 3], lastKnownElr })]);
  const all = [1, 2, 3].map((id) => foundDirectory(id, at(0)));
  expect(shown(planImport(all, stopped([3]), usual))).toEqual(["1,2,3 isr 3"]);
  expect(shown(planImport(all, stopped([]), usual))).toEqual(["1,2,3 isr 2,3"]);
  expect(() => planImport(all.slice(0, 2), stopped([3]), usual)).toThrow("add the directories of broker 3,");
});

it("rejects partitions without a replica", () => {
  const image = kafka([topic, ...[0, 1, 2, 3, 4, 5, 6].map((p) => partition(T, p, { replicas: [2], isr: [2] }))]);
  expect(() => planImport([foundDirectory(1, at(0), { path: "/x" })], image, usual)).toThrow(
    "no replica of t-0, t-1, t-2, t-3, t-4 and 2 more is in these directories; add the directories of broker 2, or delete the topic in Kafka first",
  );
});

it("ends a reassignment with the replicas that were in sync", () => {
  const moving = { replicas: [1, 2, 3], isr: [1, 2], adding: [2, 3], removing: [1] };
  const plan = planImport(
    [1, 2, 3].map((id) => foundDirectory(id, at(0))),
    kafka([topic, partition(T, 0, moving)]),
    usual,
  );
  expect(shown(plan)).toEqual(["1,2 isr 1,2"]);
  expect(plan.replicas.map(({ nodeId }) => nodeId)).toEqual([1, 2]);
});

it("skips directories without a topic: deleted and stray ones, and those of an earlier topic with the same name", () => {
  const image = kafka([topic, partition(T, 0, { replicas: [1], isr: [1] })]);
  const other = { topic: "t", topicId: "AAAAAAAAAAAAAAAAAAAACw", partition: 1 };
  const directory = foundDirectory(1, [...at(0), other], { leftovers: ["x-0.0123-delete"] });
  expect(planImport([directory], image, usual).notes).toEqual([
    "/kafka-1: skipped directories that belong to no topic: x-0.0123-delete, t-1",
  ]);
});

describe("refuses", () => {
  const image = kafka([topic, partition(T, 0, { replicas: [1], isr: [1] })]);

  it.each<[string, () => unknown, RegExp]>([
    ["nothing", () => planImport([], image, usual), /name at least one directory/],
    [
      "two clusters",
      () => planImport([foundDirectory(1, at(0)), foundDirectory(2, [], { clusterId: "x" })], image, usual),
      /belongs to cluster x, .* import one cluster at a time/,
    ],
    [
      "one directory twice",
      () => planImport([foundDirectory(1, at(0)), foundDirectory(1, at(0))], image, usual),
      /listed twice/,
    ],
    [
      "a partition in two directories of a broker",
      () => planImport([foundDirectory(1, at(0)), foundDirectory(1, at(0), { path: "/b" })], image, usual),
      /t-0 is in \/kafka-1 and in \/b/,
    ],
    [
      "a broker that was killed",
      () => planImport([foundDirectory(1, at(0), { stoppedCleanly: false })], image, usual),
      /was not shut down cleanly, or is still running .*--unclean/,
    ],
    [
      "only a controller",
      () => planImport([foundDirectory(1, [], { stoppedCleanly: false })], image, usual),
      /no partitions/,
    ],
    [
      "tiered storage, in any spelling that Kafka accepts",
      () =>
        planImport(
          [foundDirectory(1, at(0))],
          kafka([
            topic,
            record("ConfigRecord", {
              resourceType: 2,
              resourceName: "t",
              name: "remote.storage.enable",
              value: "True ",
            }),
          ]),
          usual,
        ),
      /topic t has segments in tiered storage/,
    ],
  ])("%s", (_, act, message) => expect(act).toThrow(message));

  it("accepts these with the respective option, and reports them", () => {
    const acl = { resourceType: 2, resourceName: "t", patternType: 3, principal: "User:a", host: "*" };
    const acls = ["a", "b", "c"].map((id) =>
      record("AccessControlEntryRecord", { id, ...acl, operation: 3, permissionType: 3 }),
    );
    const { notes } = planImport(
      [foundDirectory(1, at(0), { stoppedCleanly: false })],
      kafka([topic, partition(T, 0, { replicas: [1], isr: [1] }), ...acls]),
      {
        ...usual,
        unclean: true,
        withoutSecurity: true,
      },
    );
    expect(notes).toEqual([
      "3 ACLs are skipped: every client may read and write everything",
      "/kafka-1 was not shut down cleanly: its newest segments are checked at the first start",
    ]);
  });
});

it("translates metadata: no leaders, owner epochs above Kafka's leader epochs, features, and configuration with new ids", () => {
  const config = (resourceType: number, resourceName: string, name: string, value = "1") =>
    record("ConfigRecord", { resourceType, resourceName, name, value });
  const image = kafka([
    record("FeatureLevelRecord", { name: "metadata.version", featureLevel: 27 }),
    record("FeatureLevelRecord", { name: "kraft.version", featureLevel: 1 }),
    record("FeatureLevelRecord", { name: "future.version", featureLevel: 1 }),
    record("FeatureLevelRecord", { name: "streams.version", featureLevel: 1 }),
    record("FeatureLevelRecord", { name: "group.version", featureLevel: 1 }),
    record("TopicRecord", { name: "__consumer_offsets", topicId: OFFSETS }),
    partition(OFFSETS, 0, { replicas: [5], isr: [5], leaderEpoch: 11 }),
    config(4, "", "log.retention.ms"),
    config(4, "5", "num.io.threads"),
    config(4, "6", "num.io.threads"),
    config(2, "__consumer_offsets", "segment.bytes", "77"),
    config(2, "__consumer_offsets", "leader.replication.throttled.replicas", "0:5"),
    record("ProducerIdsRecord", { brokerId: 5, brokerEpoch: 9, nextProducerId: 3000 }),
    record("ClientQuotaRecord", {
      entity: [{ entityType: "user", entityName: null }],
      key: "request_percentage",
      value: 5,
      remove: false,
    }),
  ]);
  const offsets = [{ topic: "__consumer_offsets", topicId: OFFSETS, partition: 0 }];
  const plan = planImport([foundDirectory(5, offsets)], image, usual);
  const directoryId = "AAAAAAAAAAAAAAAAAAAADw";
  const { records, notes } = translate(plan, new Map([[1, directoryId]]));
  const made = imageOf(records, { offset: 100, epoch: 3 });
  expect(made.clusterId).toBe("MkU3OEVBNTcwNTJENDM2Qg");
  expect([...made.features]).toEqual([
    ["metadata.version", 25],
    ["streams.version", 1],
    ["group.version", 1],
  ]);
  expect(made.partition(OFFSETS, 0)).toMatchObject({
    replicas: [1],
    isr: [1],
    leader: -1,
    leaderEpoch: 11,
    partitionEpoch: 8,
    directories: [directoryId],
  });
  expect(made.shardOwner(OFFSETS, 0)).toEqual({ ownerId: -1, ownerEpoch: 11 });
  expect(Object.fromEntries(made.configs(4, ""))).toEqual({ "log.retention.ms": "1" });
  expect(Object.fromEntries(made.configs(4, "1"))).toEqual({ "num.io.threads": "1" });
  expect(Object.fromEntries(made.configs(2, "__consumer_offsets"))).toEqual({ "segment.bytes": "77" });
  expect(made.producerIds.nextProducerId).toBe(3000);
  expect([...made.clientQuotas.values()].map(({ values }) => Object.fromEntries(values))).toEqual([
    { request_percentage: 5 },
  ]);
  expect(made.brokers.size).toBe(0);
  expect(notes).toEqual([
    "feature metadata.version is lowered from level 27 to 25",
    "feature future.version (level 1) is not supported and is skipped",
    "skipped dynamic configuration of broker 6, whose directories were not given: num.io.threads",
    "topic __consumer_offsets: leader.replication.throttled.replicas refers to old broker ids and is skipped",
  ]);
});
