import { atOnce, KafkaError } from "@moldau/base";
import type { TopicPolicy } from "@moldau/extensions";
import { type MirrorChange, storedDocuments } from "@moldau/metadata";
import { type CompileNamePattern, policiesOf, policiesOfTenant, PolicyCheck } from "@moldau/policies";
import { alterConfigs, incrementalAlterConfigs } from "../configuration/alter-configs";
import { changeMirror } from "../mirrors/change-mirror";
import { createRequest, on, World } from "../testing/world";
import { createPartitions } from "../topics/create-partitions";
import { createTopics } from "../topics/create-topics";
import { alterPartitionReassignments } from "../topics/reassign-partitions";
import { changeTenant } from "../tenants/change-tenant";
import { changePolicy } from "./change-policy";

type Configs = Record<string, string | null>;
type Topic = Omit<Parameters<typeof createRequest>[0][number], "configs">;

const { NONE, POLICY_VIOLATION } = KafkaError;
const WEEK = 604_800_000;
const compile: CompileNamePattern = (source) => ({
  size: 1000,
  matches: (name) => new RegExp(`^(${source})$`).test(name),
});

let world: World;
let check: PolicyCheck;
const policies = () => (check = new PolicyCheck(world.image, { compile, staticConfig: new Map() }));
const set = (policy: Partial<TopicPolicy>) =>
  world.decide(changePolicy(world.image, { action: "set", policy: { name: "p", ...policy } }, compile));
const listOf = (configs: Configs) =>
  Object.entries(configs).map(([name, value]) => ({ name, value, configOperation: value === null ? 1 : 0 }));

function create(topic: Topic, configs: Configs = {}, validateOnly = false) {
  const request = { ...createRequest([{ ...topic, configs: listOf(configs) }]), validateOnly };
  return world.decide(createTopics({ ...world.context, policies: policies() }, request))[0]!;
}

function alter(configs: Configs, { decide = incrementalAlterConfigs, resourceType = 2, resourceName = "t" } = {}) {
  const request = { resources: [{ resourceType, resourceName, configs: listOf(configs) }], validateOnly: false };
  return world.decide(decide(world.image, world.settings, request, undefined, policies()))[0]!;
}

function grow(count: number) {
  const request = { topics: [{ name: "t", count, assignments: null }], timeoutMs: 0, validateOnly: false };
  return world.decide(createPartitions(world.image, request, world.random, world.admit, undefined, policies()))[0]!;
}

function move(replicas: number[] | null) {
  const topics = [{ name: "t", partitions: [{ partitionIndex: 0, replicas }] }];
  const request = { topics, timeoutMs: 0, allowReplicationFactorChange: true };
  const decision = alterPartitionReassignments(world.image, world.settings, request, policies());
  return world.decide(decision).responses[0]!.partitions[0]!;
}

const violated = (name = "t") =>
  atOnce(policies().violationsOf(world.image.topicsByName.get(name)!)).map(({ rule }) => rule);

beforeEach(() => {
  world = new World();
  for (const id of [1, 2, 3, 4]) world.node(id);
  world.apply([storedDocuments.tenants.tenant.record({ name: "shop", prefix: "shop.", limits: {} }, "shop")]);
});

describe("a new topic", () => {
  it.each([true, false])("is rejected with each rule that it violates (validateOnly: %s)", (validateOnly) => {
    set({ namePattern: "[a-z]+", partitions: { max: 2 }, replicationFactor: { min: 2, max: 3 } });
    expect(create({ name: "t1", assignments: on([1], [2], [3]) }, {}, validateOnly)).toMatchObject({
      errorCode: POLICY_VIOLATION,
      errorMessage:
        "Policy 'p' requires that the name matches [a-z]+. " +
        "Policy 'p' requires that the number of partitions is at most 2, but it is 3. " +
        "Policy 'p' requires that the replication factor is from 2 to 3, but it is 1.",
    });
    expect(world.image.topicsByName.size).toBe(0);
    expect(create({ numPartitions: 2, replicationFactor: 3 }, {}, validateOnly).errorCode).toBe(NONE);
  });

  it.each<[NonNullable<TopicPolicy["configs"]>, Configs, string | null]>([
    [{ "retention.ms": { max: WEEK } }, {}, null],
    [{ "retention.ms": { max: WEEK } }, { "retention.ms": " -01" }, "but it is -1 (unlimited)"],
    [{ "retention.ms": { min: WEEK } }, { "retention.ms": "-1" }, null],
    [{ "retention.ms": { min: -1 } }, { "retention.ms": "5" }, "at least -1"],
    [{ "retention.ms": { min: 0, max: -1 } }, {}, null],
    [{ "retention.bytes": { max: 1e9 } }, { "retention.bytes": "-1" }, "-1 (unlimited)"],
    [{ "local.retention.ms": { max: 1000 } }, { "local.retention.ms": "-2" }, "but it is 604800000"],
    [{ "local.retention.ms": { max: 1000 } }, { "retention.ms": "1000" }, null],
    [{ "segment.bytes": { min: 1e6 } }, { "internal.segment.bytes": "100" }, "but it is 100"],
    [{ "compression.zstd.level": { max: 3 } }, { "compression.zstd.level": "-1" }, null],
    [{ "cleanup.policy": { values: ["compact", "delete"] } }, { "cleanup.policy": "delete, compact" }, null],
    [{ "cleanup.policy": { values: ["delete"] } }, { "cleanup.policy": "delete,compact" }, "is delete, but"],
    [{ "cleanup.policy": { values: ["delete"] } }, { "cleanup.policy": " , " }, "but it is empty"],
    [{ preallocate: { values: ["FALSE"] } }, { preallocate: "False " }, null],
    [{ preallocate: { values: ["false"] } }, { preallocate: "TRUE" }, "but it is true"],
  ])("under %j with %j: %s", (configs, own, problem) => {
    expect(set({ configs }).errorCode).toBe(NONE);
    expect(create({}, own).errorMessage).toEqual(problem && expect.stringContaining(problem));
  });

  it.each<[NonNullable<TopicPolicy["configs"]>[], Record<string, string>]>([
    [[{ "retention.ms": { max: WEEK } }], {}],
    [[{ "retention.ms": { max: 2000 } }, { "retention.ms": { min: 10, max: 1000 } }], { "retention.ms": "1000" }],
    [[{ "retention.ms": { min: -1 } }], { "retention.ms": "-1" }],
    [[{ "retention.bytes": { min: 5, max: 1e9 } }], { "retention.bytes": "1000000000" }],
    [[{ "local.retention.ms": { max: 2000 }, "retention.ms": { max: 1000 } }], { "retention.ms": "1000" }],
    [[{ "min.insync.replicas": { min: 2 } }], { "min.insync.replicas": "2" }],
    [
      [{ "compression.type": { values: ["lz4", "zstd"] } }, { "compression.type": { values: ["zstd"] } }],
      { "compression.type": "zstd" },
    ],
  ])("without values gets the bounds of %j", (rules, expected) => {
    rules.forEach((configs, i) => set({ name: `p${i}`, configs }));
    expect(Object.fromEntries(create({}).configs!)).toEqual(expected);
    expect(check.adjustments.get("t") ?? []).toHaveLength(Object.keys(expected).length);
    expect(violated()).toEqual([]);
  });

  it("gets bounds for a default size and for adjustable values, unless policies only warn or contradict each other", () => {
    set({ partitions: { min: 3 }, replicationFactor: { min: 2 }, configs: { "retention.ms": { max: 1000 } } });
    set({ name: "advice", warnOnly: true, configs: { "segment.ms": { max: 5 } } });
    const request = createRequest([
      { numPartitions: -1, replicationFactor: -1, configs: listOf({ "retention.ms": "-1" }) },
    ]);
    const context = { ...world.context, policies: policies(), adjustableConfigs: ["retention.ms"] };
    const configs = new Map([["retention.ms", "1000"]]);
    expect(createTopics(context, request).reply).toMatchObject([{ numPartitions: 3, replicationFactor: 2, configs }]);
    set({ name: "long", configs: { "retention.ms": { min: 2000 } } });
    expect(create({ numPartitions: 3, replicationFactor: 2 }).errorMessage).toMatch(/604800000 by default/);
  });

  it("is checked only in the scope of a policy, by the name that its users see", () => {
    set({ name: "all", namePattern: "[a-z]+|logs\\..*", except: ["*-changelog"] });
    set({ name: "logs", prefix: "logs.", namePattern: "logs\\.v\\d" });
    set({ name: "shop", tenant: "shop", namePattern: "o.*" });
    const rejecting = (name: string) => create({ name }).errorMessage?.match(/(?<=Policy ')\w+/g) ?? [];
    expect(["A", "logs.x", "shop.cart", "shop.O", "shop._moldau-mine", "x_moldau-1"].map(rejecting)).toEqual([
      ["all"],
      ["logs"],
      ["shop"],
      ["all", "shop"],
      ["all", "shop"],
      ["all"],
    ]);
    const allowed = [
      "cart",
      "logs.v1",
      "shop.orders",
      "A-changelog",
      "__consumer_offsets",
      "_schemas",
      "shop._schemas",
      "shop._moldau-connect-configs",
    ];
    expect(allowed.flatMap(rejecting)).toEqual([]);
    expect(world.image.topicsByName.size).toBe(allowed.length);
  });

  it("is created despite a policy that only warns", () => {
    set({ warnOnly: true, partitions: { min: 2 } });
    expect(create({}).errorCode).toBe(NONE);
    expect(check.warnings.get("t")).toMatchObject([{ policy: "p", rule: "partitions", warnOnly: true }]);
  });

  it("uses none of the client's quota if it is rejected", () => {
    set({ partitions: { min: 2 } });
    world.admit = jest.fn();
    create({});
    expect(world.admit).not.toHaveBeenCalled();
  });

  it("is no longer matched when its request has used up the work for patterns", () => {
    const matches = jest.fn(() => false);
    set({ namePattern: "a" });
    const limited = new PolicyCheck(world.image, { compile: () => ({ size: 1000, matches }), staticConfig: new Map() });
    const request = createRequest(Array.from({ length: 200 }, (_, i) => ({ name: String(i).padEnd(249, "x") })));
    const { reply } = createTopics({ ...world.context, policies: limited }, request);
    expect(matches.mock.calls.length).toBeLessThan(100);
    expect(reply.at(-1)!.errorMessage).toMatch(/Create fewer topics at once/);
  });
});

describe("an existing topic", () => {
  it("may keep or reduce a violation, but not increase it", () => {
    create({ numPartitions: 3 }, { "retention.ms": "5000", "cleanup.policy": "compact" });
    const configs = { "retention.ms": { min: 10, max: 1000 }, "cleanup.policy": { values: ["delete"] } };
    set({ namePattern: "x", partitions: { max: 2 }, configs });
    expect(violated()).toEqual(["name", "partitions", "retention.ms", "cleanup.policy"]);
    const retention = (value: string | null) => alter({ "retention.ms": value }).errorCode === NONE;
    expect(["5001", "-1", null, "9", "4000", "4500", "1000", "1001"].filter(retention)).toEqual(["4000", "1000"]);
    expect(alter({ "segment.ms": "5", "cleanup.policy": "compact,delete" }).errorCode).toBe(NONE);
    expect(alter({ "cleanup.policy": "" }).errorCode).toBe(POLICY_VIOLATION);
    expect(grow(4).errorCode).toBe(POLICY_VIOLATION);
    set({ partitions: { min: 6, max: 8 } });
    expect([grow(4), grow(9), grow(8)].map(({ errorCode }) => errorCode)).toEqual([NONE, POLICY_VIOLATION, NONE]);
    expect(violated()).toEqual([]);
  });

  it("cannot lose a key by its omission from AlterConfigs", () => {
    set({ configs: { "min.insync.replicas": { min: 2 } } });
    create({}, { "min.insync.replicas": "2" });
    expect(alter({ "segment.ms": "5" }, { decide: alterConfigs }).errorMessage).toMatch(/but it is 1 by default/);
  });

  it("is protected from a new default of the cluster, unless it has its own value", () => {
    set({ configs: { "retention.ms": { max: WEEK } } });
    create({});
    const changeDefault = (ms: string) => alter({ "log.retention.ms": ms }, { resourceType: 4, resourceName: "" });
    expect(changeDefault("-1").errorMessage).toMatch(/applies to topic 't'. Policy 'p' requires/);
    alter({ "retention.ms": "1000" });
    expect(changeDefault("-1").errorCode).toBe(NONE);
    expect(create({ name: "u" }).configs).toEqual(new Map([["retention.ms", String(WEEK)]]));
  });

  it("can be moved, but its replication factor changes only toward the range", () => {
    create({ assignments: on([1, 2]) });
    set({ replicationFactor: { min: 3, max: 3 } });
    const codes = [[1], [1, 2, 3, 4], [1, 3], null, [1, 2, 3], [1, 2], null].map((each) => move(each).errorCode);
    expect(codes).toEqual([POLICY_VIOLATION, POLICY_VIOLATION, NONE, NONE, NONE, POLICY_VIOLATION, NONE]);
  });
});

it("checks the topics of a mirror", () => {
  const change = (what: MirrorChange) =>
    world.decide(
      changeMirror({ ...world.context, nowMs: 1, compileNamePattern: compile, policies: policies() }, "m", what),
    ).errorMessage;
  const lists = { topics: ["*"], excludedTopics: [], groups: [], excludedGroups: [] };
  const options = { ...lists, copiesAcls: false, schemaTopic: null, bytesPerSecondMax: null };
  change({ kind: "create", source: { bootstrap: ["a:1"] }, sourceClusterId: "other", options, isFailback: false });
  set({ partitions: { max: 1 }, configs: { "retention.ms": { max: WEEK } } });
  const topic = { name: "t", sourceTopicId: "S".repeat(22), replicationFactor: 1, leaderEpochs: [0], configs: {} };
  const [larger, longer] = [
    { ...topic, leaderEpochs: [0, 0] },
    { ...topic, configs: { "retention.ms": "-1" } },
  ];
  expect(change({ kind: "add-topic", topic: larger })).toMatch(/partitions is at most 1/);
  expect(change({ kind: "add-topic", topic })).toBeNull();
  const topicId = world.image.topicsByName.get("t")!.id;
  expect(change({ kind: "follow-topic", topicId, topic: larger })).toMatch(/partitions is at most 1/);
  expect(change({ kind: "follow-topic", topicId, topic: longer })).toMatch(/unlimited/);
  expect(change({ kind: "add-topic", topic: longer, replaces: topicId })).toMatch(/unlimited/);
  set({ namePattern: "x" });
  expect(change({ kind: "add-topic", topic, replaces: topicId })).toBeNull();
});

it("shows a tenant the policies that can apply to it, and no names of others", () => {
  const rule = { partitions: { max: 9 } };
  world.apply([storedDocuments.tenants.tenant.record({ name: "ship", prefix: "ship.", limits: {} }, "ship")]);
  set({ name: "all", ...rule });
  set({ name: "own", tenant: "shop", ...rule });
  set({ name: "foreign", tenant: "ship", ...rule });
  set({ name: "logs", prefix: "logs.", ...rule });
  set({ name: "wide", prefix: "sh", except: ["ship.secret", "shop.cart", "*-x"], ...rule });
  expect(policiesOfTenant(world.image, { name: "shop", prefix: "shop." })).toMatchObject([
    { name: "all" },
    { name: "own" },
    { name: "wide", except: ["shop.cart", "*-x"] },
  ]);
});

it("deletes the policies of a tenant with it", () => {
  set({ name: "all", namePattern: "a" });
  set({ tenant: "shop", namePattern: "a" });
  world.decide(changeTenant(world.image, { action: "delete", name: "shop" }));
  expect([...policiesOf(world.image).keys()]).toEqual(["all"]);
});

it.each<[Partial<TopicPolicy>, RegExp]>([
  [{}, /has no rule/],
  [{ name: "a b", namePattern: "a" }, /name of a policy/],
  [{ prefix: "logs.*", namePattern: "a" }, /without wildcards/],
  [{ prefix: "a", tenant: "shop", namePattern: "a" }, /not to both/],
  [{ tenant: "bank", namePattern: "a" }, /no tenant bank/],
  [{ partitions: { min: 3, max: 2 } }, /minimum 3 is above the maximum 2/],
  [{ replicationFactor: { min: 0 } }, /whole number/],
  [{ configs: { "retention.m": { max: 1 } } }, /nearest is retention.ms/],
  [{ configs: { "retention.ms": { min: -1, max: 5 } } }, /above the maximum/],
  [{ configs: { "segment.ms": { max: -1 } } }, /not negative/],
  [{ configs: { "cleanup.policy": { max: 1 } } }, /not numeric/],
  [{ configs: { "cleanup.policy": { values: ["delet"] } } }, /not one of compact, delete/],
])("does not store the policy %j", (policy, problem) => {
  expect(set(policy).errorMessage).toMatch(problem);
  expect(policiesOf(world.image).size).toBe(0);
});
