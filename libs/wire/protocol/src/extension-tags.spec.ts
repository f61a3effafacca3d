import { KafkaError } from "@moldau/base";
import { type CallName, type CallRequest, extensionCalls, type NeededAcl } from "@moldau/extensions";
import { callTag, readResponseTag, receiveCall, responseTag } from "./extension-tags";
import { ApiKey } from "./generated";

const { INVALID_REQUEST, CLUSTER_AUTHORIZATION_FAILED, GROUP_AUTHORIZATION_FAILED } = KafkaError;
const report = { kind: "sql" as const, groupId: "g", instance: "i", clientId: "c", internalTopics: [], workloads: [] };
const workload = { kind: "streams", name: "g" } as const;
const tagOf = (name: CallName, text: string) => [{ tag: extensionCalls[name].tag, data: Buffer.from(text) }];

/** A request of each call, with the tag, the data and the size limit of release 0.5. */
const released: { [Name in CallName]?: [request: CallRequest<Name>, tag: number, data: string, bytesMax?: number] } = {
  trace: ["00-é", 77_002, "00-é", 256],
  rebalances: [true, 77_001, ""],
  formerTopicIds: [true, 77_024, "true"],
  missingTopics: [true, 77_023, "true"],
  acceptDataLoss: [true, 77_064, ""],
  nodes: [true, 77_003, ""],
  pipeline: [{ stages: true }, 77_020, '{"stages":true}', 1_024],
  serviceReport: [report, 77_021, JSON.stringify(report), 2_097_152],
  workloads: [{ action: "describe" }, 77_070, '{"action":"describe"}', 2_097_152],
  mirror: [{ action: "describe" }, 77_022, '{"action":"describe"}', 1_048_576],
  balancerStatus: [true, 77_046, "true", 4],
  compareReplicas: [["a"], 77_064, '["a"]', 262_144],
  decommission: [{ brokerId: 1, action: "start" }, 77_045, '{"brokerId":1,"action":"start"}', 1_000],
};

it.each(Object.keys(released) as CallName[])("%s has the bytes and the size limit of release 0.5", (name) => {
  const [request, tag, data, bytesMax] = released[name]!;
  const sent = callTag(name, request);
  expect([sent.tag, Buffer.from(sent.data).toString()]).toEqual([tag, data]);
  expect(receiveCall(name, [sent], () => true)).toEqual({ request });
  expect(receiveCall(name, [], () => true)).toBeUndefined();

  const isAccepted = (bytes: number) =>
    receiveCall(name, tagOf(name, data + " ".repeat(bytes - Buffer.byteLength(data))), () => true)?.request !==
    undefined;
  // The data of a marker are never read.
  expect([isAccepted(bytesMax ?? 100), isAccepted((bytesMax ?? 100) + 1)]).toEqual([true, bytesMax === undefined]);
});

it("gives a tag one meaning in each carrier", () => {
  const rows = Object.values(extensionCalls);
  const uses = rows.flatMap(({ carriers, tag }) => carriers.map((carrier) => `${carrier} ${tag}`));
  expect(new Set(uses).size).toBe(uses.length);
  expect(rows.flatMap(({ carriers }) => carriers).filter((name) => !(name in ApiKey))).toEqual(["RequestHeader"]);
});

it.each(["serviceReport", "workloads", "mirror", "compareReplicas", "decommission", "listJobs", "changeJob"] as const)(
  "%s rejects a malformed request",
  (name) => {
    for (const text of ["", "{", "null", "1", "[1]", '{"action":"other"}'])
      expect(receiveCall(name, tagOf(name, text), () => true)?.error?.errorCode).toBe(INVALID_REQUEST);
  },
);

it.each<[CallName, CallRequest<CallName>, acls: string[], denial: number | "admitted" | "ignored"]>([
  ["nodes", true, ["DESCRIBE CLUSTER"], "ignored"],
  ["pipeline", { stages: true }, [], "admitted"],
  ["serviceReport", report, ["READ GROUP g"], GROUP_AUTHORIZATION_FAILED],
  ["workloads", { action: "describe" }, [], "admitted"],
  ["workloads", { action: "stop", workload }, ["ALTER CLUSTER", "READ GROUP g"], GROUP_AUTHORIZATION_FAILED],
  ["workloads", { action: "retire", workload }, ["ALTER CLUSTER"], CLUSTER_AUTHORIZATION_FAILED],
  ["mirror", { action: "check", topic: "not a topic" }, [], "admitted"],
  ["mirror", { action: "describe" }, ["DESCRIBE CLUSTER"], CLUSTER_AUTHORIZATION_FAILED],
  ["mirror", { action: "failover", name: "east" }, ["ALTER CLUSTER"], CLUSTER_AUTHORIZATION_FAILED],
  ["balancerStatus", true, ["DESCRIBE CLUSTER"], CLUSTER_AUTHORIZATION_FAILED],
  ["compareReplicas", [], ["DESCRIBE CLUSTER"], CLUSTER_AUTHORIZATION_FAILED],
  ["decommission", { brokerId: 1, action: "check" }, ["ALTER CLUSTER"], CLUSTER_AUTHORIZATION_FAILED],
])("%s %j needs one of %j", (name, request, acls, denial) => {
  const outcome = (granted: (acl: string) => boolean) => {
    const hasAcl = ({ operation, type, name = "" }: NeededAcl) => granted(`${operation} ${type} ${name}`.trim());
    const received = receiveCall(name, [callTag(name, request)], hasAcl);
    return received ? (received.error?.errorCode ?? "admitted") : "ignored";
  };
  for (const acl of acls) expect(outcome((each) => each === acl)).toBe("admitted");
  expect(outcome((each) => !acls.includes(each))).toBe(denial);
});

it("ignores a response in another format", () => {
  const summary = { startedAtMs: 1, reason: "member a joins", generation: 3, tookMs: 12, members: [], removed: ["b"] };
  expect(readResponseTag("rebalances", [responseTag("rebalances", [summary])])).toEqual([summary]);
  expect(readResponseTag("rebalances", tagOf("rebalances", "[1, null, {}]"))).toEqual([]);
  for (const name of ["rebalances", "nodes", "pipeline"] as const)
    for (const text of ["{", '{"reason":1}']) expect(readResponseTag(name, tagOf(name, text))).toBeUndefined();
});
