import * as contracts from "@moldau/contracts";
import { methodCallers, ruleOf } from "./method-callers";
import { claimRefusal, clusterRefusal, methodRefusal } from "./may-call";
import { identityOf, identityUri, type NodeIdentity, parseIdentityUri, type RoleName } from "./node-identity";

interface ServiceDefinition {
  readonly name: string;
  readonly fullName: string;
  readonly methods: object;
}

const methodsOf = ({ methods }: ServiceDefinition) => Object.keys(methods).filter((key) => key !== "pipe");

const services = Object.entries(contracts)
  .filter(([name]) => name.endsWith("Definition"))
  .map(([, definition]) => definition as unknown as ServiceDefinition);

const of = (...roles: RoleName[]): NodeIdentity => ({ clusterId: undefined, roles, nodeId: 7 });

it("has a rule for every method of every service, and for nothing else", () => {
  const inProto = services.map((service) => [service.fullName, methodsOf(service).sort()]);
  const inTable = Object.entries(methodCallers).map(([service, rules]) => [service, Object.keys(rules).sort()]);
  expect(Object.fromEntries(inTable)).toEqual(Object.fromEntries(inProto));
});

it("shows who may call what", () => {
  const lines = services.flatMap((service) =>
    methodsOf(service).map((key) => `${service.name}.${key}: ${ruleOf(service.fullName, key)!.callers.join(" ")}`),
  );
  expect(lines).toEqual([
    "Broker.append: gateway coordinator",
    "Broker.read: gateway coordinator broker",
    "Broker.subscribe: gateway",
    "Broker.listOffsets: gateway coordinator broker",
    "Broker.epochEnds: gateway broker",
    "Broker.deleteRecords: gateway coordinator",
    "Broker.describeLogDirs: gateway",
    "Broker.alterReplicaLogDirs: gateway controller",
    "Broker.describeProducers: gateway",
    "Broker.inspectLog: broker",
    "Broker.readForRepair: broker",
    "Broker.claim: coordinator",
    "Broker.writeMarkers: coordinator gateway",
    "Broker.appendDeadLetters: broker",
    "Broker.share: gateway",
    "Broker.describeSharePartitions: coordinator",
    "Broker.shareJobs: coordinator",
    "Broker.reportLoad: controller",
    "Broker.describeReplicas: controller",
    "Broker.appendMirrored: gateway",
    "Broker.describeMirrored: gateway",
    "Broker.awaitMirrored: gateway",
    "Controller.registerNode: broker coordinator gateway",
    "Controller.heartbeat: broker coordinator gateway",
    "Controller.alterPartition: broker",
    "Controller.assignReplicasToDirs: broker",
    "Controller.reportRecordLoss: broker coordinator",
    "Controller.reportRewinds: broker",
    "Controller.allocateProducerIds: coordinator gateway",
    "Controller.divideQuotas: gateway",
    "Controller.reportClientLoad: gateway",
    "Controller.changeMirror: gateway",
    "Controller.changeWorkloads: broker gateway",
    "Controller.admitConnections: gateway",
    "Controller.exchangeTenantUsage: broker coordinator gateway",
    "Controller.changeTenant: gateway",
    "Controller.handle: gateway controller",
    "Controller.recoverReply: gateway controller",
    "Controller.watchMetadata: controller broker coordinator gateway",
    "Coordinator.handle: gateway broker coordinator",
    "Coordinator.verifyTransaction: broker coordinator",
    "Coordinator.writeMarkers: coordinator gateway broker",
    "Coordinator.prepareShards: coordinator",
    "Coordinator.findGroups: gateway",
    "Coordinator.findTransactions: broker",
    "Node.describe: controller gateway",
    "Node.alterLoggers: gateway",
    "Node.traces: controller broker coordinator gateway",
    "Node.report: controller broker coordinator gateway",
    "Quorum.step: controller",
    "Quorum.inspectVoter: controller",
    "Quorum.reinstateVoter: controller",
  ]);
});

it("lets a process with several roles do what any of them may, and others nothing", () => {
  expect(methodRefusal(of("broker", "gateway"), "moldau.v1.Node", "alterLoggers")).toBeUndefined();
  expect(methodRefusal(of("broker"), "moldau.v1.Node", "alterLoggers")).toBe(
    "the method is restricted to gateway, but the caller's certificate names broker",
  );
  expect(methodRefusal(of("gateway"), "moldau.v1.Coordinator", "toString")).toBe("no role may call this method");
  expect(methodRefusal(of("gateway"), "toString", "handle")).toBe("no role may call this method");
});

it.each([
  ["Broker", "read", { replicaId: -1 }, of("gateway"), undefined],
  ["Broker", "read", { replicaId: -2 }, of("coordinator"), undefined],
  ["Broker", "read", { replicaId: 7 }, of("broker"), undefined],
  ["Broker", "read", { replicaId: -2 }, of("gateway"), "only a coordinator"],
  ["Broker", "read", { replicaId: 7 }, of("gateway"), "only a broker"],
  ["Broker", "read", { replicaId: 8 }, of("broker"), "claims to come from node 8"],
  ["Broker", "append", { internal: true }, of("gateway"), "only a coordinator"],
  ["Controller", "registerNode", { nodeId: 7, roles: ["gateway", "broker"] }, of("gateway"), "only a broker"],
  ["Controller", "registerNode", { nodeId: 1, roles: ["gateway"] }, of("gateway"), "claims to come from node 1"],
  ["Controller", "handle", { apiKey: 80 }, of("controller"), undefined],
  ["Controller", "handle", { apiKey: 19 }, of("controller"), "only a gateway"],
  ["Controller", "reportRecordLoss", { groupId: "g" }, of("coordinator"), undefined],
  ["Controller", "reportRecordLoss", {}, of("coordinator"), "only a broker"],
  ["Quorum", "step", { from: 1 }, of("controller"), "claims to come from node 1"],
])("checks what a request says about its sender: %s.%s %j", (service, method, request, caller, refusal) => {
  const said = claimRefusal(caller, ruleOf(`moldau.v1.${service}`, method)!, request);
  if (refusal === undefined) expect(said).toBeUndefined();
  else expect(said).toContain(refusal);
});

describe("an identity", () => {
  it("is a URI", () => {
    const identity: NodeIdentity = { clusterId: "ciWo7IWazngRchmPES6q5A", roles: ["broker", "gateway"], nodeId: 3 };
    expect(identityUri({ ...identity, roles: ["gateway", "broker"] })).toBe(
      "moldau://ciWo7IWazngRchmPES6q5A/broker,gateway/3",
    );
    expect(parseIdentityUri(identityUri(identity))).toEqual(identity);
    const any = { clusterId: undefined, roles: ["gateway"], nodeId: undefined } as const;
    expect(identityUri(any)).toBe("moldau://any/gateway/any");
    expect(parseIdentityUri("moldau://any/gateway/any")).toEqual(any);
  });

  it.each([
    "moldau://any/admin/1",
    "moldau://any//1",
    "moldau://any/broker/-1",
    "moldau://any/broker/1/2",
    "https://any/broker/1",
    "moldau://any/broker/1 ",
  ])("is not %j", (uri) => expect(parseIdentityUri(uri)).toBeUndefined());

  it("is found among other names, even behind one that imitates it", () => {
    expect(identityOf('DNS:a, URI:"moldau://any/broker,gateway/3", IP Address:127.0.0.1')?.nodeId).toBe(3);
    expect(identityOf("DNS:a, URI:moldau://any/broker/3")?.roles).toEqual(["broker"]);
    expect(identityOf('DNS:"a, URI:moldau://any/broker/3"')).toBeUndefined();
    expect(identityOf("URI:moldau://any/broker/3, URI:moldau://any/controller/3")).toBeUndefined();
    expect(identityOf("DNS:a")).toBeUndefined();
    expect(identityOf(undefined)).toBeUndefined();
  });

  it("of one cluster does not belong to another", () => {
    const a: NodeIdentity = { clusterId: "a", roles: ["broker"], nodeId: 1 };
    expect(clusterRefusal(a, { ...a, clusterId: undefined })).toBeUndefined();
    expect(clusterRefusal(a, { ...a, clusterId: "b" })).toContain("cluster a");
  });
});
