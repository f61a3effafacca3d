import { extensionCalls, type ServiceReport, type WorkloadRecord, type WorkloadReport } from "@moldau/extensions";
import { type ClientFlow, examinePipeline, type GatheredFacts, type GroupFacts, mergeFacts } from "@moldau/health";
import {
  ConfigResourceType,
  emptyImage,
  imageOf,
  type MetadataImage,
  type MetadataRecord,
  type Mirror,
  mirroredGroupRecord,
  mirrorRecord,
  storeWorkload,
} from "@moldau/metadata";
import { AclOperation, CLUSTER_NAME } from "@moldau/security";
import { remedied } from "@moldau/e2e-support";
import { finding } from "@moldau/problems";
import { ServiceReports } from "./service-reports";
import { visiblePipeline } from "./visible-pipeline";

const TOPICS = ["in", "out", "app-sums-changelog", "app-v2-sums-changelog", "app-events", "configs"];
const QUERY_GROUP = "_moldau-sql-default_-query_Q_0123456789ab";

interface Scene extends Partial<GatheredFacts> {
  gateway?: object;
  leader?: number;
  records?: Partial<WorkloadRecord>[];
  metadata?: MetadataRecord[];
  uptimeMs?: number;
  config?: Record<string, string>;
  /** The only resources that the caller may describe. */
  describes?: string[];
}

const NOW_MS = 1e9;

function examine({
  gateway,
  leader = 1,
  config = {},
  describes,
  missing = [],
  records = [],
  metadata = [],
  uptimeMs = 1e6,
  ...facts
}: Scene) {
  const blank = { groups: [], inputs: [], outputs: [], stateTopics: [], incidents: [], target: "running" };
  const stored = imageOf(
    records
      .map((each) => ({ ...blank, ...each }) as WorkloadRecord)
      .flatMap((each) => storeWorkload(emptyImage(), each, each))
      .concat(metadata),
    { offset: 0, epoch: 0 },
  );
  const partitions = [{ leader, replicas: [1], isr: [1], adding: [] }];
  const image = {
    brokers: new Map([
      [1, { nodeId: 1, roles: ["coordinator", "broker"], endpoints: new Map() }],
      [3, { nodeId: 3, roles: ["broker"], endpoints: new Map() }],
      [2, { nodeId: 2, roles: ["gateway"], endpoints: new Map(), ...gateway }],
    ]),
    topicsByName: new Map(TOPICS.map((name) => [name, { name, partitions }])),
    configs: (type: number, name: string) =>
      type === ConfigResourceType.GROUP ? new Map(Object.entries(config)) : stored.configs(type, name),
    configuredResources: () => stored.configuredResources(),
  } as unknown as MetadataImage;
  return visiblePipeline(
    examinePipeline({ missing, ...mergeFacts([facts]) }, image, { uptimeMs, nowMs: NOW_MS }),
    image,
    {
      requester: { principal: "User:ada", host: "" },
      access: {
        allows: (_, operation, __, name) =>
          !describes || (operation === AclOperation.DESCRIBE && describes.includes(name)),
      },
      wantsStages: true,
    },
  );
}

const group = (facts: Partial<GroupFacts>): GroupFacts => ({
  groupId: "app",
  kind: "streams",
  members: 1,
  clientIds: [],
  topics: ["in"],
  lag: 9,
  lagSeconds: 0,
  rate: null,
  stillSeconds: 0,
  deadLettersPending: 0,
  retentionUsed: 0,
  ...facts,
});
const sink = (facts: Partial<WorkloadReport> = {}): WorkloadReport => ({
  name: "mail",
  detail: "",
  state: "running",
  groupId: "connect-mail",
  reads: ["out"],
  writes: [],
  rate: 1,
  errors: 0,
  ...facts,
});
const worker = (facts: Partial<ServiceReport> = {}, ageMs = 0, knownMs = 1e9) => {
  const report: ServiceReport = {
    kind: "connect",
    groupId: "g",
    instance: "a",
    clientId: "w",
    internalTopics: ["configs"],
    workloads: [sink()],
    ...facts,
  };
  return { report, ageMs, knownMs };
};
const flow = (direction: ClientFlow["direction"], clientId: string, topic: string): ClientFlow => ({
  direction,
  clientId,
  topic,
  principal: "User:bob",
  rate: 2,
  errors: 0,
  errorCode: 0,
});
const failed = worker({ workloads: [sink({ state: "failed", error: "bad card 4711" })] });
const unattended = { members: 0, lagSeconds: 40, stillSeconds: 40 };
const idleQueue = [group({ kind: "queue", ...unattended })];
const connect = (service: Partial<WorkloadRecord> = {}): Partial<WorkloadRecord>[] => [
  { kind: "connect", name: "g", stateTopics: ["configs"], isStandalone: true, ...service },
  { kind: "connector", name: "mail", service: "g" },
];
const restored = (ageMs: number, isStandalone: boolean): Scene => ({
  records: connect({ target: "stopped", isCopy: true, isStandalone, changedMs: NOW_MS - ageMs }),
});
const acceptedLoss = { key: "lost-jobs:in", message: "", repair: "", atMs: 0, isAcknowledged: true };
const inRuntime = (members: number): Scene => ({
  groups: [group(unattended), group({ groupId: "host", topics: [], members })],
  records: [{ kind: "streams", name: "app", groups: ["app", "host"] }],
});
const stoppedConnect = ["warning connect connect", "warning connectors mail"];

it.each<[string, Scene, string[]]>([
  ["a working pipeline", { groups: [group({})], services: [worker()] }, []],
  ["lost jobs", { groups: [group({ kind: "queue" })], lostJobs: [["app", 2]] }, ["warning queues app"]],
  [
    "lost jobs that are acknowledged",
    {
      groups: [group({ kind: "queue" })],
      lostJobs: [["app", 2]],
      records: [{ kind: "queue", name: "app", incidents: [acceptedLoss] }],
    },
    [],
  ],
  ["a topology between two commits of its runtime", inRuntime(1), []],
  ["a topology whose runtime is lost", inRuntime(0), ["degraded streams app"]],
  ["a stopped gateway", { gateway: { fenced: true, inControlledShutdown: true } }, []],
  ["a lost gateway", { gateway: { fenced: true } }, ["degraded gateways 2"]],
  [
    "a task that has failed on one of two workers",
    { services: [worker({ instance: "b" }), failed] },
    ["degraded connectors mail"],
  ],
  ["a paused connector", { services: [worker({ workloads: [sink({ state: "paused", lagSeconds: 999 })] })] }, []],
  [
    "the only worker lost",
    { services: [worker({}, 20_000)] },
    ["degraded connect connect", "degraded connectors mail"],
  ],
  [
    "one of two workers lost",
    { services: [worker({}, 20_000), worker({ instance: "b" })] },
    ["degraded connect connect"],
  ],
  ["a replaced worker", { services: [worker({}, 20_000), worker({ instance: "b" }, 0, 5_000)] }, []],
  ["one of two workers stopped", { services: [worker({ isStopped: true }, 20_000), worker({ instance: "b" })] }, []],
  [
    "a worker that does not report",
    { groups: [group({ kind: "connect", topics: [] })] },
    ["unsupported connectors", "unsupported connect connect"],
  ],
  ["a query without any server", { groups: [group({ groupId: QUERY_GROUP, ...unattended })] }, ["degraded queries Q"]],
  ["an application without instances", { groups: [group(unattended)] }, ["degraded streams app"]],
  ["an application that hangs", { groups: [group({ lagSeconds: 130, stillSeconds: 130 })] }, ["degraded streams app"]],
  ["an application that catches up", { groups: [group({ lagSeconds: 900 })] }, ["warning streams app"]],
  [
    "a nightly consumer",
    { groups: [group({ kind: "group", members: 0, lagSeconds: 9_000 })] },
    ["warning consumers app"],
  ],
  ["a queue without workers", { groups: idleQueue }, ["degraded queues app"]],
  [
    "a sink without its topic",
    { services: [worker({ workloads: [sink({ reads: ["typo"] })] })] },
    ["warning connectors mail"],
  ],
  [
    "a deleted sink",
    { services: [worker()], groups: [group({ groupId: "connect-old", kind: "group", ...unattended })] },
    [],
  ],
  ["a paused queue", { groups: idleQueue, config: { "moldau.share.paused": "true" } }, []],
  ["a queue paused with True", { groups: idleQueue, config: { "moldau.share.paused": "True" } }, []],
  ["a delayed queue", { groups: idleQueue, config: { "moldau.share.delivery.delay.ms": "35000" } }, []],
  [
    "a queue whose worker has crashed",
    { groups: idleQueue, records: [{ kind: "queue", name: "app" }] },
    ["degraded queues app"],
  ],
  [
    "a queue whose worker has stopped",
    { groups: idleQueue, records: [{ kind: "queue", name: "app", target: "stopped" }] },
    ["warning queues app"],
  ],
  [
    "a stopped application",
    { groups: [group(unattended)], records: [{ kind: "streams", name: "app", target: "stopped" }] },
    ["warning streams app"],
  ],
  [
    "a retired application",
    { groups: [group(unattended)], records: [{ kind: "streams", name: "app", target: "retired" }] },
    [],
  ],
  ["the only worker stopped", { services: [worker({ isStopped: true })] }, stoppedConnect],
  ["a worker that stopped before a restart", { records: connect({ target: "stopped" }) }, stoppedConnect],
  [
    "a worker that was lost before a restart",
    { records: connect() },
    ["degraded connect connect", "degraded connectors mail"],
  ],
  ["a worker that may still be starting", { records: connect(), uptimeMs: 20_000 }, []],
  ["a built-in worker that was just restored", restored(5_000, false), []],
  ["a built-in worker that has not started since its restore", restored(90_000, false), stoppedConnect],
  ["a separate worker that was just restored", restored(5_000, true), stoppedConnect],
  ["a worker that starts on its first use", { records: connect({ isStandalone: false }).slice(0, 1) }, []],
  [
    "a built-in worker that has not started its connectors",
    { records: connect({ isStandalone: false }) },
    ["degraded connect connect", "degraded connectors mail"],
  ],
  ["a lost worker that is retired", { services: [worker({}, 20_000)], records: connect({ target: "retired" }) }, []],
  [
    "a lost worker whose topics are deleted",
    { services: [worker({}, 20_000)], records: connect({ stateTopics: ["gone"] }) },
    [],
  ],
  [
    "a state topic with one replica",
    { services: [worker()], records: connect({ replicationFactor: 3 }) },
    ["warning replication g"],
  ],
  [
    "a state topic that should have one replica",
    { services: [worker()], records: connect({ replicationFactor: 1 }) },
    [],
  ],
  [
    "the certificates of a service",
    { services: [worker({ certificateDays: [90, 2, -1] })] },
    ["warning certificates connect", "degraded certificates connect"],
  ],
])("judges %s", (_, scene, expected) => {
  expect(examine(scene).findings.map(({ level, check, subject }) => `${level} ${check} ${subject}`.trim())).toEqual(
    expected,
  );
});

it("does not claim that a restored service was stopped", () => {
  expect(examine(restored(5_000, true)).findings.map(({ message }) => message)).toEqual([
    expect.stringMatching(/g has not been started in this cluster$/),
    expect.stringMatching(/worker has not been started in this cluster$/),
  ]);
});

it("leaves the checks of groups open while a coordinator does not respond", () => {
  const { findings } = examine({ missing: [{ nodeId: 1, roles: ["coordinator"], reason: "no response" }] });
  expect(findings).toContainEqual(expect.objectContaining({ check: "queues", level: "unreachable" }));
});

it("folds internal topics, groups and clients into their owners", () => {
  const thread = "app-0a1b2c3d-0000-0000-0000-0123456789ab-StreamThread-1";
  const { stages } = examine({
    services: [worker()],
    groups: [
      group({}),
      group({ groupId: "app-v2", clientIds: ["rdkafka"] }),
      group({ groupId: "connect-mail", kind: "group" }),
    ],
    flows: [
      flow("produce", `${thread}-producer`, "out"),
      flow("produce", `${thread}-producer`, "app-sums-changelog"),
      flow("fetch", "rdkafka", "in"),
      flow("produce", "rdkafka", "app-events"),
      flow("fetch", "connector-consumer-mail-3", "out"),
      flow("fetch", "tail", "out"),
    ],
  });
  expect(
    stages.map(({ id, reads, writes, internalTopics }) => [reads, id, writes, internalTopics].flat().join(" ")),
  ).toEqual([
    "service:connect configs",
    "out connector:mail",
    "in streams:app out app-sums-changelog",
    "in streams:app-v2 app-v2-sums-changelog",
    "producer:rdkafka app-events",
    "out consumer:tail",
    "topic:in",
    "topic:out",
    "topic:app-events",
  ]);
});

it("keeps the lag of a stuck sink that has never committed", () => {
  const { stages } = examine({ services: [worker({ workloads: [sink({ state: "retrying", lagSeconds: 45 })] })] });
  expect(stages[1]).toMatchObject({ state: "stuck", lagSeconds: 45 });
});

it("follows the caller's ACLs", () => {
  const seen = (describes?: string[]) =>
    JSON.stringify(
      examine({
        services: [failed],
        groups: [group({})],
        flows: [flow("produce", "till", "in")],
        leader: -1,
        describes,
      }),
    );
  expect(seen()).toContain("connector mail has failed: bad card 4711");
  expect(seen(["g.mail"])).toContain('"connector mail has failed"');
  expect(seen(["g.mail"])).not.toMatch(/4711|"out"/);
  expect(seen([CLUSTER_NAME])).toMatch(/a connector that this user may not describe has failed.*"offline"/);
  for (const name of [CLUSTER_NAME, "in"]) expect(seen([name])).not.toMatch(/mail|4711|app|till|bob|configs/);
  expect(seen(["in"])).toContain('"denied"');
});

it("shows an incident as far as the caller's ACLs allow", () => {
  const incidents = [{ key: "k", message: "Card 4711 is lost.", repair: "Reset it.", atMs: 0 }];
  const seen = (describes?: string[]) =>
    examine({ groups: [group({})], records: [{ kind: "streams", name: "app", inputs: ["in"], incidents }], describes });
  expect(seen().findings).toMatchObject([
    { check: "incidents", level: "degraded", message: "streams application app: Card 4711 is lost. Reset it." },
  ]);
  expect(seen().stages[0]).toMatchObject({ state: "incident", problem: expect.stringContaining("4711") });
  expect(JSON.stringify(seen([CLUSTER_NAME, "app", "in"]))).not.toContain("4711");
  expect(seen([CLUSTER_NAME]).findings).toMatchObject([{ check: "incidents", subject: "" }]);
});

it("keeps the newest report of a process, and bounds their number", () => {
  const reports = new ServiceReports();
  reports.receive(worker().report, 0);
  reports.adopt([worker({ isStopped: true }, 1_000), worker({}, 5_000)], 9_000);
  expect(reports.sightings(9_000)).toMatchObject([{ report: { isStopped: true }, ageMs: 1_000 }]);
  const accepted = Array.from({ length: 1_000 }, (_, i) => reports.receive(worker({ instance: `${i}` }).report, 9_000));
  expect(accepted.indexOf(false)).toBe(999);
  expect(reports.receive(worker({ instance: "late" }).report, 60_000)).toBe(true);
});

it("rejects malformed reports, but not the fields of a later release", () => {
  const isValid = (change: object) =>
    "request" in extensionCalls.serviceReport.read(Object.assign(worker().report, change))!;
  expect(isValid({ later: ["x"] })).toBe(true);
  expect(
    [{ kind: "x" }, { workloads: [null] }, { workloads: [{}] }, { groupId: 1 }, { later: [[1]] }].filter(isValid),
  ).toEqual([]);
});

it.each<Partial<GroupFacts>>([{ kind: "streams" }, { kind: "queue" }, { groupId: QUERY_GROUP }])(
  "does not expect %j to run on a standby",
  (facts) => {
    const lagging = group({ members: 0, lagSeconds: 900, stillSeconds: 900, ...facts });
    const findingsIn = (phase: Mirror["phase"]) => {
      const metadata = [
        mirrorRecord("m", { phase } as Mirror),
        mirroredGroupRecord(
          { name: "m", groupId: lagging.groupId },
          { mirror: "m", state: "following", isShareGroup: false, version: 1 },
        ),
      ];
      return examine({ groups: [lagging], metadata }).findings;
    };
    expect(findingsIn("mirroring")).toEqual([]);
    expect(findingsIn("failed-over")).toMatchObject([{ level: "degraded" }]);
  },
);

it("names the topic of a hanging transaction only to a user who may describe it", async () => {
  const facts = { subject: "in", topic: "in", partition: 0, producerId: 7, firstOffset: 3, abortedAfterMs: 1000 };
  const describes = [CLUSTER_NAME];
  const observe = () => examine({ findings: [finding("transaction-hanging", facts)], describes }).findings;
  await remedied("hidden-transaction-hanging", observe, () => describes.push("in"));
});
