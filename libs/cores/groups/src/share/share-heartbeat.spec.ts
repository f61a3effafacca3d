import { KafkaError } from "@moldau/base";
import { Timeline } from "@moldau/timeline";
import { emptyCluster } from "../consumer/cluster-view";
import type { GroupRequest } from "../group-calls";
import { decodeGroupRecord, encodeGroupRecord } from "../group-log";
import { GroupMachine } from "../group-machine";
import { testGroupConfig } from "../testing/group-config";

const [groupId, topicId] = ["jobs", "b3JkZXJzQUFBQUFBQUFBQQ"];
const cluster = { ...emptyCluster, topic: () => ({ id: topicId, partitionCount: 2 }), topicName: () => "orders" };
const newMachine = () => new GroupMachine(new Timeline(), { ...testGroupConfig, groupShareMaxSize: 3 }, cluster);

let machine: GroupMachine;
let log: ReturnType<typeof encodeGroupRecord>[];

function ask(request: GroupRequest, at = machine): unknown {
  const { entries, replies } = at.handle(1, request, 5);
  for (const entry of entries) {
    at.replay(entry);
    if (entry.kind !== "marker") log.push(encodeGroupRecord(entry));
  }
  return replies[0]!.reply;
}

function beat(memberId: string, memberEpoch = 0): unknown {
  const body = {
    groupId,
    memberId,
    memberEpoch,
    rackId: null,
    takesAllPartitions: false,
    subscribedTopicNames: ["orders"],
  };
  return ask({ call: "shareHeartbeat", caller: { clientId: "c", clientHost: "/h" }, body, mayInitialize: true });
}

/** A machine that has loaded the last record of each key. */
function afterCompaction(): GroupMachine {
  const keys = log.map(({ key }) => key.join());
  const loaded = newMachine();
  for (const { key, value } of log.filter((_, i) => keys.lastIndexOf(keys[i]!) === i)) {
    loaded.replay(decodeGroupRecord(key, value)!);
  }
  return loaded;
}

beforeEach(() => {
  [machine, log] = [newMachine(), []];
  expect(beat("a")).toBe("needsState");
  ask({ call: "shareBeginInitialize", groupId });
  ask({ call: "shareEndInitialize", groupId, partitions: new Map([[topicId, [0, 1]]]) });
  for (const memberId of ["a", "b", "c"]) beat(memberId);
});

it("a full group admits only its own members", () => {
  expect(beat("d")).toMatchObject({ errorCode: KafkaError.GROUP_MAX_SIZE_REACHED });
  expect(beat("a")).toMatchObject({ errorCode: KafkaError.NONE });
});

it("the compacted log has the same group", () => {
  beat("b", -1);
  beat("c");
  const describe = { call: "shareDescribe", groupId } as const;
  expect(ask(describe, afterCompaction())).toEqual(ask(describe));
  expect(ask(describe)).toMatchObject({ members: [{ memberId: "a" }, { memberId: "c" }] });
});

it("a deleted group leaves only tombstones", () => {
  for (const memberId of ["a", "b", "c"]) beat(memberId, -1);
  expect(ask({ call: "deleteGroup", groupId })).toBe(KafkaError.NONE);
  const lastValues = new Map(log.map(({ key, value }) => [key.join(), value]));
  expect(new Set(lastValues.values())).toEqual(new Set([null]));
  expect(afterCompaction().state.shareGroups.size).toBe(0);
});
