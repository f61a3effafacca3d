// A program that prints the operations for a change of members in a large group. Its argument is the number of topics.
import { assert } from "@moldau/base";
import { Timeline } from "@moldau/timeline";
import { countOperations } from "./count-operations";
import { FakeTopics, idOf } from "./fake-topics";
import { testGroupConfig } from "./group-config";
import { GroupMachine } from "../group-machine";

type Heartbeat = Parameters<GroupMachine["handle"]>[1] & { call: "consumerHeartbeat" };

const PARTITIONS = 5_000;

/** Builds a group with this many topics. The returned function lets a member join and leave again. */
function prepareChange(topicCount: number): () => void {
  const cluster = new FakeTopics();
  const names = Array.from({ length: topicCount }, (_, i) => `topic${i}`);
  for (const name of names) {
    cluster.set(name, PARTITIONS);
    cluster.setRacks(
      name,
      Array.from({ length: PARTITIONS }, (_, i) => [`r${i % 3}`, `r${(i + 1) % 3}`]),
    );
  }
  const machine = new GroupMachine(new Timeline(), testGroupConfig, cluster);
  const send = (memberId: string, memberEpoch: number, rackId: string | null): void => {
    const joins = memberEpoch === 0;
    const body: Heartbeat["body"] = {
      groupId: "g",
      memberId,
      memberEpoch,
      instanceId: null,
      rackId,
      rebalanceTimeoutMs: joins ? 60_000 : -1,
      subscribedTopicNames: joins ? names : null,
      subscribedTopicRegex: null,
      serverAssignor: null,
      topicPartitions: joins ? [] : null,
    };
    const caller = { apiVersion: 1, clientId: "c", clientHost: "/h" } as Heartbeat["caller"];
    machine.handle(1, { call: "consumerHeartbeat", caller, body, newMemberId: "" }, 1_000);
  };
  for (let i = 0; i < 10; i++) send(`m${i}`, 0, `r${i % 3}`);
  const target = machine.state.consumerGroups.get("g")?.targetOf("m0").get(idOf("topic0")) ?? [];
  assert(target.length > 0, "the first member has no partitions");
  return () => {
    send("new", 0, "r1");
    send("new", -1, null);
  };
}

process.stdout.write(String(countOperations(() => prepareChange(Number(process.argv[2])))));
