import { KafkaError } from "@moldau/base";
import type { JoinGroupResponse } from "@moldau/protocol";
import { Shard, type ShardEffect } from "@moldau/shards";
import * as fc from "fast-check";
import {
  batchKeyOf,
  type GroupEvent,
  GroupMachine,
  type GroupRecord,
  type GroupReply,
  type GroupRequest,
  sizeOfGroupRecord,
} from "./index";
import { FakeTopics } from "./testing/fake-topics";
import { bytesOf } from "./testing/words";
import { testGroupConfig } from "./testing/group-config";

type Action =
  | { do: "join"; client: number; protocol: string }
  | { do: "sync" | "heartbeat" | "leave" | "consumer joins" | "consumer leaves"; client: number }
  | { do: "wait"; ms: number }
  | { do: "append"; refused: boolean };

const client = fc.nat(3);
const action: fc.Arbitrary<Action> = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({ do: fc.constant("join" as const), client, protocol: fc.constantFrom("a", "b") }),
  },
  { weight: 5, arbitrary: fc.record({ do: fc.constant("sync" as const), client }) },
  { weight: 2, arbitrary: fc.record({ do: fc.constantFrom("heartbeat" as const, "leave" as const), client }) },
  {
    weight: 1,
    arbitrary: fc.record({ do: fc.constantFrom("consumer joins" as const, "consumer leaves" as const), client }),
  },
  {
    weight: 3,
    arbitrary: fc.record({ do: fc.constant("wait" as const), ms: fc.constantFrom(1, 3_000, 9_000, 40_000) }),
  },
  {
    weight: 6,
    arbitrary: fc.record({ do: fc.constant("append" as const), refused: fc.constantFrom(false, false, true) }),
  },
);

/** Longer than every session, rebalance and first JoinGroup. */
const LONG_MS = 3_600_000;

/** Clients that send random requests without waiting for answers. The last one is a static member. */
class ImpatientClients {
  private readonly shard = new Shard<GroupRequest, GroupReply, GroupRecord, GroupEvent>(
    (timeline) => new GroupMachine(timeline, testGroupConfig, new FakeTopics()),
    { sizeOf: sizeOfGroupRecord, batchKeyOf, batchBytesMax: 1e6, waitingBytesMax: 1e7, refusedPauseMs: 500 },
  );
  private nowMs = 0;
  private appending = false;
  private readonly asked: { readonly client: number; readonly call: GroupRequest["call"]; answers: number }[] = [];
  private readonly members = [0, 1, 2, 3].map(() => ({ memberId: "", generation: -1 }));

  constructor() {
    this.shard.start();
    this.perform(this.shard.onClaimed({ logStartOffset: 0, markerOffset: 0 }, 0));
  }

  act(action: Action): void {
    if (action.do === "wait") return this.wait(action.ms);
    if (action.do === "append") return this.append(action.refused);
    const number = this.asked.length;
    const request = this.requestOf(action, number);
    this.asked.push({ client: action.client, call: request.call, answers: 0 });
    this.perform(this.shard.submit(number, request, this.nowMs));
  }

  /** Stops the clients and lets time pass. Returns the calls that were not answered exactly once. */
  unanswered(): string[] {
    this.append(false);
    this.wait(LONG_MS);
    return this.asked.flatMap(({ call, answers }, at) => (answers === 1 ? [] : [`${at} ${call}: ${answers} answers`]));
  }

  private wait(ms: number): void {
    const end = this.nowMs + ms;
    while (this.shard.nextDeadlineMs <= end) {
      this.nowMs = Math.max(this.shard.nextDeadlineMs, this.nowMs);
      this.perform(this.shard.tick(this.nowMs));
      this.append(false);
    }
    this.nowMs = end;
  }

  private append(refused: boolean): void {
    while (this.appending) {
      this.appending = false;
      this.perform(
        refused ? this.shard.onRefused(KafkaError.COORDINATOR_NOT_AVAILABLE, this.nowMs) : this.shard.onAppended(),
      );
    }
  }

  private perform(effects: readonly ShardEffect<GroupReply, GroupRecord, GroupEvent>[]): void {
    for (const effect of effects) {
      if (effect.do === "append") this.appending = true;
      if (effect.do !== "reply" && effect.do !== "refuse") continue;
      const asked = this.asked[effect.call]!;
      asked.answers++;
      if (effect.do === "reply" && asked.call === "join") {
        const { memberId = "", generationId = -1 } = effect.reply as Partial<JoinGroupResponse>;
        this.members[asked.client] = { memberId, generation: generationId };
      }
    }
  }

  private requestOf(action: Extract<Action, { client: number }>, number: number): GroupRequest {
    const { memberId, generation: generationId } = this.members[action.client]!;
    const groupId = "g";
    const groupInstanceId = action.client === 3 ? "static" : null;
    const caller = { apiVersion: 9, clientId: `c${action.client}`, clientHost: "/10.0.0.1" };
    switch (action.do) {
      case "join": {
        const protocols = [{ name: "range", metadata: bytesOf(`topics(${action.protocol})`) }];
        const timeouts = { sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 30_000 };
        const body = {
          groupId,
          ...timeouts,
          memberId,
          groupInstanceId,
          protocolType: "consumer",
          protocols,
          reason: null,
        };
        return { call: "join", caller, newMemberId: `m${number}`, body };
      }
      case "sync": {
        const assignments = this.members.map((member) => ({
          memberId: member.memberId,
          assignment: new Uint8Array(0),
        }));
        const names = { protocolType: null, protocolName: null };
        return { call: "sync", body: { groupId, generationId, memberId, groupInstanceId, ...names, assignments } };
      }
      case "heartbeat":
        return { call: "heartbeat", body: { groupId, generationId, memberId, groupInstanceId } };
      case "leave":
        return {
          call: "leave",
          caller,
          body: { groupId, memberId, members: [{ memberId, groupInstanceId, reason: null }] },
        };
      default: {
        const joins = action.do === "consumer joins";
        const facts = { instanceId: null, rackId: null, serverAssignor: null, subscribedTopicRegex: null };
        const body = {
          ...facts,
          groupId,
          memberId: `consumer${action.client}`,
          memberEpoch: joins ? 0 : -1,
          rebalanceTimeoutMs: 30_000,
          subscribedTopicNames: ["a"],
          topicPartitions: [],
        };
        return { call: "consumerHeartbeat", caller: { ...caller, apiVersion: 1 }, newMemberId: "", body };
      }
    }
  }
}

describe("calls of clients that do not wait", () => {
  it("are each answered exactly once", async () => {
    await fc.assert(
      fc.property(fc.array(action, { minLength: 10, maxLength: 60 }), (actions) => {
        const clients = new ImpatientClients();
        for (const each of actions) clients.act(each);
        expect(clients.unanswered()).toEqual([]);
      }),
      { numRuns: 400 },
    );
  });
});
