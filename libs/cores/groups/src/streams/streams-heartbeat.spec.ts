// Requests that are too large for a transcript, and the ACLs under which internal topics are created.
import { KafkaError } from "@moldau/base";
import { type StreamsGroupHeartbeatRequest, Writer, writeStreamsGroupHeartbeatResponse } from "@moldau/protocol";
import { Timeline } from "@moldau/timeline";
import { GroupMachine } from "../index";
import { FakeTopics } from "../testing/fake-topics";
import { testGroupConfig } from "../testing/group-config";
import { streamsHeartbeatOf } from "../testing/streams-words";
import type { StreamsHeartbeatReply } from "./streams-calls";

/** Returns a function that sends a heartbeat to a new shard, and checks that its response can be encoded. */
function shardWith(topics: Record<string, number>) {
  const cluster = new FakeTopics();
  for (const [name, count] of Object.entries(topics)) cluster.set(name, count);
  cluster.groupOverrides.set("g", { streams: { initialRebalanceDelayMs: 0 } });
  const machine = new GroupMachine(new Timeline(), testGroupConfig, cluster);
  return (words: Record<string, string>, fields: Partial<StreamsGroupHeartbeatRequest> = {}) => {
    const body = { ...streamsHeartbeatOf(new Map(Object.entries({ member: "a", ...words }))), ...fields };
    const caller = { apiVersion: 1, clientId: "c", clientHost: "/h" };
    const reply = machine.handle(0, { call: "streamsHeartbeat", caller, body }, 0).replies[0]!.reply;
    writeStreamsGroupHeartbeatResponse(new Writer(), reply as StreamsHeartbeatReply, 1);
    return reply as StreamsHeartbeatReply;
  };
}

it.each([
  ["a long subtopology id", { subtopologyId: "0".repeat(256), partitions: [0] }, "longer than 255"],
  ["too many tasks", { subtopologyId: "0", partitions: new Array<number>(100_001).fill(0) }, "100001 tasks"],
])("rejects a report with %s, even while the topology is not ready", (_, tasks, text) => {
  const heartbeat = shardWith({});
  const epoch = String(heartbeat({ topology: "missing" }).memberEpoch);
  expect(heartbeat({ epoch, owned: "" }, { activeTasks: [tasks] })).toMatchObject({
    errorCode: KafkaError.INVALID_REQUEST,
    errorMessage: expect.stringContaining(text),
  });
});

it("rejects a topology that lists too many topics", () => {
  expect(shardWith({ input: 1 })({ topology: "input,".repeat(10_001) })).toMatchObject({
    errorCode: KafkaError.STREAMS_INVALID_TOPOLOGY,
    errorMessage: expect.stringContaining("10001 topics"),
  });
});

it("lists a repeated source topic once in the endpoints", () => {
  const { partitionsByUserEndpoint } = shardWith({ input: 2 })({ topology: "input,input", endpoint: "host:1" });
  expect(partitionsByUserEndpoint![0]!.activePartitions).toEqual([{ topic: "input", partitions: [0, 1] }]);
});

it("shortens statuses and errors that would not fit into a response", () => {
  const names = Array.from({ length: 200 }, (_, index) => String(index).padEnd(200, "x"));
  const heartbeat = shardWith(Object.fromEntries(names.map((name, index) => [name, index + 1])));
  expect(heartbeat({ topology: `${names.join()},join` }).status).toEqual([
    { statusCode: 2, statusDetail: expect.stringMatching(/^Following topics do not have the same .*\.\.\.$/) },
  ]);
  expect(heartbeat({ member: "m".repeat(32_767), epoch: "1" }).errorCode).toBe(KafkaError.UNKNOWN_MEMBER_ID);
});

it("does not create the topics of a topology with the ACLs of a member that has sent another one", () => {
  const heartbeat = shardWith({ input: 1 });
  expect(heartbeat({ topology: "input,#other", topologyEpoch: "1" }).missingTopics).toMatchObject([{ name: "other" }]);
  expect(heartbeat({ member: "b", topology: "input" })).toMatchObject({ errorCode: 0, missingTopics: [] });
});
