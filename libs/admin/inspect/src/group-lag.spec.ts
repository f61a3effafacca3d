import type { Admin, GroupDescription, TopicDescription } from "@moldau/client";
import { partitionName, type TopicPartition } from "@moldau/health";
import { readGroupLag } from "./group-lag";

interface Log {
  leader: number;
  start: number;
  end: number;
}

/** The record at offset n is from second n, and the group has committed offset 10 everywhere. As in the client, one partition fails a whole call. */
async function lagsOf(logs: Record<string, Log[]>, committed: TopicPartition[], assigned: number[] = []) {
  const logOf = ({ topic, partition }: TopicPartition): Log => {
    const log = logs[topic]?.[partition];
    if (log === undefined || log.leader < 0) throw new Error(`${topic}-${partition} has no leader`);
    return log;
  };
  const describe = (name: string): TopicDescription => ({
    name,
    topicId: "",
    internal: false,
    partitions: logs[name]!.map(({ leader }, partition) => ({
      partition,
      leader,
      leaderEpoch: 0,
      replicas: [1],
      isr: [1],
      offline: [],
    })),
  });
  const members = [{ assignment: [{ topic: "orders", partitions: assigned }] }];
  const admin: Partial<Admin> = {
    describeGroups: async () => [{ groupId: "billing", state: "Stable", members } as unknown as GroupDescription],
    committedOffsets: async () => committed.map((at) => ({ ...at, offset: 10, leaderEpoch: 0, metadata: "" })),
    describeTopics: async (names = Object.keys(logs)) => names.map(describe),
    listOffsets: async (partitions, where) =>
      new Map(partitions.map((at) => [partitionName(at), logOf(at)[where === "latest" ? "end" : "start"]])),
    recordTimestamps: async (positions) =>
      new Map(
        positions
          .filter((at) => at.offset >= logOf(at).start && at.offset < logOf(at).end)
          .map((at) => [partitionName(at), 1000 * at.offset]),
      ),
  };
  const group = await readGroupLag(admin as Admin, "billing", 100_000);
  return group!.partitions.map(({ lag, lagSeconds }) => [lag, lagSeconds]);
}

const orders = (...partitions: number[]) => partitions.map((partition) => ({ topic: "orders", partition }));
const whole = { leader: 1, start: 0, end: 50 };

it("tells the lag of the other partitions while one has no leader", async () => {
  expect(await lagsOf({ orders: [whole, { ...whole, leader: -1 }] }, orders(0, 1))).toEqual([
    [40, 90],
    [null, null],
  ]);
});

it("tells the lag in the other topics if one cannot be described", async () => {
  expect(await lagsOf({ orders: [whole] }, [...orders(0), { topic: "salaries", partition: 0 }])).toEqual([
    [40, 90],
    [null, null],
  ]);
});

it("tells the age of the first record that is left where retention has overtaken the group", async () => {
  expect(await lagsOf({ orders: [whole, { ...whole, start: 30 }, { ...whole, start: 50 }] }, orders(0, 1, 2))).toEqual([
    [40, 90],
    [40, 70],
    [40, null],
  ]);
});

it("counts all records of an assigned partition without a committed offset", async () => {
  const logs = [whole, whole, { ...whole, start: 30 }, { ...whole, start: 50 }, { ...whole, leader: -1 }, whole];
  expect(await lagsOf({ orders: logs }, orders(0), [0, 1, 2, 3, 4])).toEqual([
    [40, 90],
    [50, 100],
    [20, 70],
    [0, 0],
    [null, null],
  ]);
});
