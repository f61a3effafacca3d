import { KafkaError } from "@moldau/base";
import { leavesTurns } from "@moldau/e2e-support";
import {
  ApiKey,
  readDeleteGroupsResponse,
  readOffsetDeleteResponse,
  writeDeleteGroupsRequest,
  writeOffsetDeleteRequest,
} from "@moldau/protocol";
import { FakeCluster, type FakeCoordinator, ORDERS_ID, partitionRecord } from "./testing/fake-cluster";
import { apis } from "./testing/group-client";

const { NONE, UNKNOWN_TOPIC_OR_PARTITION, GROUP_ID_NOT_FOUND } = KafkaError;
const PARTITIONS = 5_000;

describe("requests about thousands of partitions", () => {
  let cluster: FakeCluster;
  let one: FakeCoordinator;
  beforeEach(async () => {
    cluster = new FakeCluster(1);
    cluster.write(Array.from({ length: PARTITIONS }, (_, partition) => partitionRecord(ORDERS_ID, partition)));
    one = await cluster.startCoordinator(1);
    cluster.assignAll(1, 1);
    await one.ready();
  });
  afterEach(() => cluster.stop());

  const all = Array.from({ length: PARTITIONS }, (_, partitionIndex) => partitionIndex);
  const commit = async (options: { generationIdOrMemberEpoch?: number; metadata?: string } = {}) => {
    const { metadata = "", ...rest } = options;
    const partitions = all.map((partitionIndex) => ({
      partitionIndex,
      committedOffset: partitionIndex,
      committedMetadata: metadata,
    }));
    const beyond = [{ partitionIndex: PARTITIONS, committedOffset: 1 }];
    const topics = [
      { name: "nothing", partitions: beyond },
      { name: "orders", partitions: [...partitions.slice(0, 7), ...beyond, ...partitions.slice(7)] },
    ];
    const reply = await one.call(apis.commit, { groupId: "g", ...rest, topics });
    expect(reply.topics[0]!.partitions).toEqual([
      { partitionIndex: PARTITIONS, errorCode: UNKNOWN_TOPIC_OR_PARTITION },
    ]);
    return reply.topics[1]!.partitions;
  };
  const codesOf = (partitions: readonly { errorCode: number }[]) => [
    ...new Set(partitions.map(({ errorCode }) => errorCode)),
  ];

  it("commits offsets in batches of limited size, and answers in the order of the request", async () => {
    const partitions = await commit({ metadata: "€".repeat(1_000) });
    expect(partitions.map(({ partitionIndex }) => partitionIndex)).toEqual([
      ...all.slice(0, 7),
      PARTITIONS,
      ...all.slice(7),
    ]);
    expect(partitions.filter(({ errorCode }) => errorCode !== NONE)).toEqual([
      { partitionIndex: PARTITIONS, errorCode: UNKNOWN_TOPIC_OR_PARTITION },
    ]);
    const { batches } = cluster.shardOf("g");
    expect(Math.max(...batches.map(({ length }) => length))).toBeLessThan(1_000_000);
  });

  it("stops after the shard refuses a whole batch", async () => {
    expect(codesOf(await commit({ generationIdOrMemberEpoch: 5 }))).toEqual([
      KafkaError.GROUP_ID_NOT_FOUND,
      UNKNOWN_TOPIC_OR_PARTITION,
    ]);
  });

  it("returns offsets in the order of the request, or of all partitions without a list", async () => {
    await commit();
    const partitionIndexes = [...all].reverse();
    const topics = [
      { name: "orders", partitionIndexes },
      { name: "none", partitionIndexes: [] },
      { name: "unknown", partitionIndexes: [3] },
    ];
    const asked = await one.call(apis.fetch, { groups: [{ groupId: "g", topics }] });
    const [orders, none, unknown] = asked.groups[0]!.topics;
    expect(orders!.partitions.map(({ committedOffset }) => committedOffset)).toEqual(partitionIndexes);
    expect([none!.partitions, unknown!.partitions[0]!.committedOffset]).toEqual([[], -1]);
    const told = await one.call(apis.fetch, { groups: [{ groupId: "g", topics: null }] });
    expect(told.groups[0]!.topics.map(({ name, partitions }) => [name, partitions.length])).toEqual([
      ["orders", PARTITIONS],
    ]);
  });

  it("does not block the event loop", async () => {
    // For partitions that do not exist there is no append, which would end the turn anyway.
    const partitionIndexes = Array.from({ length: 200_000 }, (_, partitionIndex) => partitionIndex);
    const ask = () => one.call(apis.fetch, { groups: [{ groupId: "g", topics: [{ name: "t", partitionIndexes }] }] });
    await ask();
    expect(await leavesTurns(1 / 2, ask)).toBe(true);
  });

  it("filters groups by the known names of a long filter", async () => {
    await commit();
    const names = Array.from({ length: 20_000 }, (_, i) => `state-${i}`);
    const list = async (statesFilter: string[], typesFilter: string[] = []) =>
      (await one.call(apis.list, { statesFilter, typesFilter })).groups.map(({ groupId }) => groupId);
    expect(await list([...names, "EMPTY"], [...names, "Classic"])).toEqual(["g"]);
    expect(await list(names)).toEqual([]);
    expect(await list(["stable"])).toEqual([]);
    expect(await list([], ["consumer"])).toEqual([]);
  });

  it("deletes many offsets, and groups with many offsets", async () => {
    await commit();
    const offsetDelete = {
      key: ApiKey.OffsetDelete,
      version: 0,
      write: writeOffsetDeleteRequest,
      read: readOffsetDeleteResponse,
    };
    const partitions = all.slice(0, 2_500).map((partitionIndex) => ({ partitionIndex }));
    const deleted = await one.call(offsetDelete, { groupId: "g", topics: [{ name: "orders", partitions }] });
    expect([deleted.errorCode, deleted.topics[0]!.partitions.length, codesOf(deleted.topics[0]!.partitions)]).toEqual([
      NONE,
      2_500,
      [NONE],
    ]);
    const deleteGroups = {
      key: ApiKey.DeleteGroups,
      version: 2,
      write: writeDeleteGroupsRequest,
      read: readDeleteGroupsResponse,
    };
    const before = cluster.shardOf("g").batches.length;
    const { results } = await one.call(deleteGroups, { groupsNames: ["g", "none"] });
    expect(results.map(({ errorCode }) => errorCode)).toEqual([NONE, GROUP_ID_NOT_FOUND]);
    expect(cluster.shardOf("g").batches.length - before).toBeGreaterThan(2);
    expect((await one.call(apis.list, {})).groups).toEqual([]);
    const fetched = await one.call(apis.fetch, { groups: [{ groupId: "g", topics: null }] });
    expect(fetched.groups[0]!.topics).toEqual([]);
  });
});
