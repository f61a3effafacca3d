import { KafkaError } from "@moldau/base";
import { loadConfig } from "@moldau/config";
import { remedied } from "@moldau/e2e-support";
import type { HealthFinding, TenantLimits } from "@moldau/extensions";
import { GroupState } from "@moldau/groups";
import type { RoleContext } from "@moldau/host";
import { imageOf, type MetadataImage, record, storedDocuments } from "@moldau/metadata";
import { ApiKey, apis } from "@moldau/protocol";
import { Timeline } from "@moldau/timeline";
import { groupConfigOf } from "../groups/group-config-of";
import { startLag } from "../lag/start-lag";
import { FakeCluster } from "../testing/fake-cluster";
import { commit } from "../testing/group-client";
import { Admission } from "./admission";

const { NONE, POLICY_VIOLATION } = KafkaError;
const tenant = (name: string, limits: TenantLimits = {}) =>
  storedDocuments.tenants.tenant.record({ name, prefix: `${name}.`, limits }, name);
const ids = (prefix: string, length: number) => Array.from({ length }, (_, i) => `${prefix}${i}`);

let cluster: FakeCluster;
beforeEach(() => (cluster = new FakeCluster(1)));
afterEach(() => cluster.stop());

/** A node whose clock advances at each reading, and whose controller knows of `elsewhere` groups of the tenant `shop`. */
function node(records: ReturnType<typeof tenant>[], settings: Record<string, string> = {}, elsewhere = 0) {
  const image = imageOf(records, { offset: 0, epoch: 0 });
  const sources: (() => Promise<{ findings: HealthFinding[] }>)[] = [];
  let nowMs = 0;
  const totals = [{ amounts: [{ tenant: "shop", value: elsewhere }] }];
  const context = {
    nodeId: 1,
    config: loadConfig({ overrides: new Map(Object.entries(settings)) }),
    clock: { monotonicMs: () => (nowMs += 100) },
    telemetry: cluster.telemetry,
    observer: {
      image,
      subscribe: (listener: (delta: null, image: MetadataImage) => void) => (listener(null, image), () => undefined),
    },
    peers: { controller: () => ({ exchangeTenantUsage: () => Promise.resolve({ errorCode: 0, elsewhere: totals }) }) },
    facts: { provide: (source: (typeof sources)[number]) => sources.push(source) },
  } as unknown as RoleContext<"coordinator">;
  const findings = async () => (await Promise.all(sources.map((source) => source()))).flatMap((each) => each.findings);
  return { context, image, findings };
}

function admissionOf(context: RoleContext<"coordinator">, groups: string[]) {
  const heap = { limitBytes: 100, bytes: 0, collect: (): void => undefined };
  const admission = new Admission(
    context,
    {
      groups: { count: () => groups.length, all: () => groups },
      transactionalIds: { count: () => 0, all: () => [] },
      offsets: () => [],
    },
    {
      limitBytes: heap.limitBytes,
      usedBytes: () => heap.bytes,
      afterFullCollection: (listener) => ((heap.collect = listener), () => undefined),
    },
  );
  const admitted = (...names: string[]) => names.filter((id) => admission.admit("groups", id) === undefined);
  return { heap, admission, admitted, [Symbol.dispose]: () => admission.stop() };
}

it("rejects each way of creating a group beyond a tenant's limit, and nothing else", async () => {
  const features = ["group.version", "streams.version"].map((name) =>
    record("FeatureLevelRecord", { name, featureLevel: 1 }),
  );
  cluster.write([...features, tenant("shop", { groups: 2 })]);
  const at = await cluster.startCoordinator(1);
  cluster.assignAll(1, 1);
  cluster.addShareState(1);
  await at.ready();
  const codes = [];
  for (const id of ["shop.a", "shop.b", "shop.c", "shop.a", "other"]) codes.push(await commit(at, id, 1));
  expect(codes).toEqual([NONE, NONE, POLICY_VIOLATION, NONE, NONE]);
  for (const key of [
    ApiKey.JoinGroup,
    ApiKey.ConsumerGroupHeartbeat,
    ApiKey.ShareGroupHeartbeat,
    ApiKey.StreamsGroupHeartbeat,
  ]) {
    const { writeRequest: write, readResponse: read, versions, name } = apis.get(key)!;
    const response = await at.call({ key, version: versions.max, write, read }, { groupId: "shop.c", memberEpoch: 0 });
    const message = key === ApiKey.JoinGroup ? {} : { errorMessage: expect.stringContaining("--max-groups") as string };
    expect([name, response]).toMatchObject([name, { errorCode: POLICY_VIOLATION, ...message }]);
  }
});

it("counts a tenant's groups at other coordinators, and reports the limit to the tenant", async () => {
  const { context, findings } = node([tenant("shop", { groups: 5 })], {}, 3);
  const groups = ["shop.a", "shop.b"];
  using subject = admissionOf(context, groups);
  const observe = async () => {
    const found = await findings();
    if (groups.length === 2) subject.admitted("shop.c");
    return found.filter((each) => each.tenant === "shop");
  };
  await remedied("tenant-limit-reached", observe, () => groups.pop());
  expect(subject.admitted("shop.c", "shop.d", "other")).toEqual(["shop.c", "other"]);
});

it("rejects the largest owner first when the heap fills, and follows the groups between collections", async () => {
  const { context, findings } = node([tenant("shop"), tenant("bank")]);
  const groups = [...ids("shop.", 2000), "bank.a"];
  using subject = admissionOf(context, groups);
  const { heap } = subject;
  const admitted = () => subject.admitted("shop.new", "bank.new", "new");
  // Garbage does not count.
  heap.bytes = 90;
  expect(admitted()).toHaveLength(3);
  heap.bytes = 50;
  heap.collect();
  expect(admitted()).toEqual(["bank.new", "new"]);
  groups.push(...ids("more", 500));
  heap.bytes = 70;
  expect(admitted()).toEqual([]);
  await remedied("coordinator-memory-full", findings, () => (groups.length = 1500));
  expect(admitted()).toHaveLength(3);
});

it.each([
  { active: 1, down: 0, percentMax: 60 },
  { active: 2, down: 0, percentMax: 30 },
  { active: 1, down: 1, percentMax: 60 },
  { active: 3, down: 0, percentMax: 40 },
  { active: 2, down: 1, percentMax: 60 },
  { active: 5, down: 0, percentMax: 48 },
])("leaves room for a failover: %j", ({ active, down, percentMax }) => {
  const nodes = Array.from({ length: active + down + 1 }, (_, nodeId) => [
    record("RegisterBrokerRecord", {
      brokerId: nodeId,
      incarnationId: "",
      brokerEpoch: nodeId,
      endPoints: [],
      rack: null,
      fenced: nodeId > active,
      inControlledShutdown: false,
      logDirs: [],
    }),
    record("NodeRolesRecord", { nodeId, roles: [nodeId === 0 ? "broker" : "coordinator"] }),
  ]);
  using subject = admissionOf(node(nodes.flat()).context, ids("g", 2000));
  const { heap, admission } = subject;
  const at = (percent: number) => {
    subject.admitted("new");
    heap.bytes = percent;
    heap.collect();
    return { isAdmitted: subject.admitted("new").length === 1, isCrowded: admission.isCrowded("g0") };
  };
  expect([percentMax / 2, percentMax - 1, percentMax + 1].map(at)).toEqual([
    { isAdmitted: true, isCrowded: false },
    { isAdmitted: true, isCrowded: true },
    { isAdmitted: false, isCrowded: true },
  ]);
});

it("counts a tenant as crowded shortly before the limit of its groups", () => {
  const { context } = node([tenant("shop", { groups: 10 }), tenant("bank", { groups: 10 })]);
  using subject = admissionOf(context, [...ids("shop.", 8), ...ids("bank.", 7)]);
  expect(["shop.0", "bank.0", "other"].filter((id) => subject.admission.isCrowded(id))).toEqual(["shop.0"]);
});

it("rejects the further offsets of a few groups when they fill the heap", () => {
  using subject = admissionOf(node([tenant("shop"), tenant("bank")]).context, ["shop.a", "bank.a"]);
  const { heap, admission } = subject;
  const admitted = () => ["shop.a", "bank.a"].filter((id) => admission.admitOffsets(id, 1) === undefined);
  expect(admission.admitOffsets("shop.a", 100_000)).toBeUndefined();
  expect(admitted()).toHaveLength(2);
  heap.bytes = 50;
  heap.collect();
  expect(admitted()).toEqual(["bank.a"]);
  heap.bytes = 70;
  heap.collect();
  expect(admitted()).toEqual([]);
});

it("bounds the series of idle groups, and keeps those of a small tenant", async () => {
  const { context, image, findings } = node([tenant("shop"), tenant("bank")], {
    "moldau.group.lag.idle.series.max": "10",
  });
  const state = new GroupState(new Timeline(), groupConfigOf(context.config));
  const value = { offset: 1, leaderEpoch: -1, metadata: "", commitTimestampMs: 0, expireTimestampMs: -1 };
  for (const groupId of [...ids("shop.", 50), "bank.a"])
    for (const partition of [0, 1]) state.replay({ kind: "offset", groupId, topic: "t", partition, value });
  const withTopic = Object.create(image, { topicsByName: { value: new Map([["t", { id: "id" }]]) } }) as MetadataImage;
  const { peers, telemetry } = context;
  const lag = startLag(
    { nodeId: 1, peers, log: telemetry.log, image: () => withTopic, nowMs: () => 0, states: () => [state] },
    context,
  );
  lag.stop();
  const measured = [...telemetry.metrics.read("kafka_consumergroup_current_offset")].map(([[groupId]]) => groupId);
  expect([measured.length, measured.at(-1)]).toEqual([10, "bank.a"]);
  await remedied("idle-groups-omitted", findings, () => ids("shop.", 46).forEach((id) => state.groups.delete(id)));
});
