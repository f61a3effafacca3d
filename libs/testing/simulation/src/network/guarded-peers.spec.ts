import type { KafkaCall } from "@moldau/contracts";
import { type ClusterRole, noContext, type Peers } from "@moldau/rpc";
import { guardedPeers } from "./guarded-peers";

const CREATE_TOPICS = 19;
const ADD_RAFT_VOTER = 80;

it.each<[ClusterRole, number, string[]]>([
  ["gateway", CREATE_TOPICS, []],
  ["controller", ADD_RAFT_VOTER, []],
  ["controller", CREATE_TOPICS, ["only a gateway may send this request"]],
  ["coordinator", CREATE_TOPICS, ["Controller.handle: the method is restricted to gateway, controller"]],
])("checks the method and the claims of a call: a %s forwards API %i", async (role, apiKey, expected) => {
  const controller = { handle: () => Promise.resolve("reply") };
  const violations: string[] = [];
  const peers = guardedPeers(
    { controller: () => controller } as unknown as Peers,
    { nodeId: 1, role, processRoles: [role, "gateway"] },
    (error) => violations.push(error.message),
  );
  expect(await peers.controller().handle({ apiKey } as KafkaCall, noContext)).toBe("reply");
  expect(violations).toEqual(expected.map((text): unknown => expect.stringContaining(text)));
});
