// For each problem: the facts in which it appears, and what its remedy changes in them.
import type {
  BalancerStatus,
  MirrorNote,
  MirrorStatus,
  ServiceReport,
  WorkloadRecord,
  WorkloadReport,
} from "@moldau/extensions";
import {
  ConfigResourceType,
  emptyImage,
  EPHEMERAL_MARKER,
  imageOf,
  type MetadataImage,
  recordLossRecord,
  storedDocuments,
  storeWorkload,
} from "@moldau/metadata";
import { assessHealth, checksOfSilentCluster, type HealthOptions } from "./cluster/health";
import type { BrokerLogDirs, HealthFacts, ReplicaFacts } from "./cluster/health-facts";
import { connectionFindings } from "./doctor/connection-findings";
import { diagnose, type DoctorFacts } from "./doctor/doctor";
import { examinePipeline } from "./pipeline/examine-pipeline";
import { type GatheredFacts, type GroupFacts, mergeFacts } from "./pipeline/pipeline-facts";
import { differingSettings, processFindings, type ProcessState } from "./pipeline/process-findings";
import { workloadFindings } from "./pipeline/workload-findings";

const ROLES = [["controller", "broker", "coordinator", "gateway"], ["broker"], ["broker"]];
const DAY_MS = 86_400_000;

/** Three brokers, of which the first has all roles. Each field changes a cluster without problems. */
interface World extends Partial<GatheredFacts> {
  down?: number[];
  /** A gateway without an id, and whether it is running. */
  pooled?: "running" | "lost";
  /** The replicas of each topic's only partition. */
  topics?: Record<string, number[]>;
  seen?: Partial<HealthFacts>;
  hidden?: "offline" | "under-replicated";
  /** As Apache Kafka, the cluster does not examine itself. */
  isForeign?: boolean;
  isSilent?: boolean;
  dir?: Partial<BrokerLogDirs["dirs"][number]>;
  replicas?: Partial<ReplicaFacts>[];
  balancer?: Partial<BalancerStatus>;
  mirror?: Partial<MirrorStatus>;
  process?: Partial<ProcessState>;
  records?: Partial<WorkloadRecord>[];
  /** Of the first partition of `orders`. */
  losses?: { from: number; to: number; isAborted?: true }[];
  /** The replicas of `orders`, if an earlier release has created it. */
  earlierReplicas?: number[];
  groupConfig?: Record<string, string>;
  options?: HealthOptions;
  doctor?: Partial<DoctorFacts>;
  connection?: Partial<Parameters<typeof connectionFindings>[0][number]>;
}

function partitionsOf({ topics = { orders: [1, 2, 3] }, down = [] }: World) {
  return Object.entries(topics).map(([name, replicas]) => {
    const isr = replicas.filter((id) => !down.includes(id));
    return { name, partitions: [{ partition: 0, leader: isr[0] ?? -1, replicas, isr, adding: [] }] };
  });
}

function imageIn(world: World): MetadataImage {
  const { records = [], losses = [], down = [], pooled, earlierReplicas, groupConfig = {} } = world;
  const blank = { groups: [], inputs: [], outputs: [], stateTopics: [], incidents: [], target: "running" };
  const complete = records.map((each) => ({ ...blank, ...each }) as WorkloadRecord);
  const stored = imageOf(
    [
      ...complete.flatMap((each) => storeWorkload(emptyImage(), each, each)),
      ...losses.map((range) => recordLossRecord(emptyImage(), { topicId: "id", partition: 0 }, range)),
      ...storedDocuments.replication.earlierTopics.records(emptyImage(), earlierReplicas && ["id"]),
    ],
    { offset: 0, epoch: 0 },
  );
  const nodes = ROLES.map((roles, i) => ({ nodeId: i + 1, roles, fenced: down.includes(i + 1), endpoints: new Map() }));
  if (pooled) {
    nodes[0]!.roles = ROLES[0]!.slice(0, -1);
    nodes.push({
      nodeId: 1_768_734_825,
      roles: ["gateway"],
      fenced: pooled === "lost",
      endpoints: new Map([[EPHEMERAL_MARKER, {}]]),
    });
  }
  return {
    brokers: new Map(nodes.map((node) => [node.nodeId, node])),
    topicsByName: new Map(partitionsOf(world).map((topic) => [topic.name, topic])),
    topicsById: new Map([["id", { name: "orders", partitions: [{ replicas: earlierReplicas, adding: [] }] }]]),
    configs: (type: number, name: string) =>
      type === ConfigResourceType.GROUP ? new Map(Object.entries(groupConfig)) : stored.configs(type, name),
    configuredResources: () => stored.configuredResources(),
  } as unknown as MetadataImage;
}

function pipelineIn(world: World): HealthFacts["pipeline"] {
  const { missing = [], settings = [], groups, services, lostJobs } = world;
  const image = imageIn(world);
  const process = {
    nodeId: 1,
    certificates: [],
    maxOf: () => 0,
    hadUncleanElection: false,
    busyShareMin: 0,
    failedShareMin: 0,
  };
  const own = [...processFindings({ ...process, ...world.process }), ...differingSettings(settings)];
  const facts = { missing, ...mergeFacts([{ groups, services, lostJobs, findings: own }]) };
  const { findings, stages, troubled, counts } = examinePipeline(facts, image, { uptimeMs: 1e6, nowMs: 1e6 });
  findings.push(
    ...stages.flatMap((stage) => stage.finding ?? []),
    ...troubled.flatMap((each) => workloadFindings(each, image)),
  );
  return { findings, counts, hiddenPartitions: world.hidden ?? "in-sync" };
}

function problemsIn(world: World): Set<string> {
  const { down = [], replicas = [], balancer, mirror } = world;
  const dir = { path: "/data", error: null, totalBytes: 100, usableBytes: 50, ...world.dir };
  const logs = replicas.map((each, partition) => ({ topic: "orders", partition, bytes: 1, ...each }));
  const copying = { name: "old", phase: "mirroring", lagRecords: 0, lagSeconds: 0, topics: [], notes: [] };
  const facts: HealthFacts = {
    nodes: ROLES.map((roles, i) => ({ nodeId: i + 1, roles, state: down.includes(i + 1) ? "down" : "up" })),
    controllerId: down.includes(1) ? -1 : 1,
    quorum: undefined,
    topics: partitionsOf(world),
    minInSync: new Map([["orders", 2]]),
    logDirs: [{ brokerId: 1, dirs: [{ replicas: logs, ...dir }] }],
    balancer: balancer && {
      mode: "repair",
      brokers: [],
      running: [],
      planned: [],
      advised: [],
      obstacles: [],
      recent: [],
      ...balancer,
    },
    mirrors: mirror && [{ ...copying, ...mirror } as MirrorStatus],
    pipeline: world.isForeign ? undefined : pipelineIn(world),
    ...world.seen,
  };
  const checks = world.isSilent ? checksOfSilentCluster([]) : assessHealth(facts, world.options).checks;
  const nothing = {
    bootstrap: [],
    nodes: [],
    voters: [],
    processes: [],
    placementProblem: undefined,
    controllerAheadMs: 0,
  };
  const { topics, minInSync, logDirs } = facts;
  const report = { address: "a:1", error: null, ...world.connection };
  const found = [
    ...checks.flatMap(({ findings }) => findings),
    ...diagnose({ health: { checks }, topics, minInSync, logDirs, brokers: 3, ...nothing, ...world.doctor }),
    ...connectionFindings([report], { user: undefined, nowMs: 0, reword: (message) => message }),
  ];
  return new Set(found.flatMap(({ id }) => id ?? []));
}

const group = (facts: Partial<GroupFacts>): World => {
  const idle = { lag: 9, lagSeconds: 0, rate: null, stillSeconds: 0, deadLettersPending: 0, retentionUsed: 0 };
  return {
    groups: [{ groupId: "app", kind: "streams", members: 1, clientIds: [], topics: ["orders"], ...idle, ...facts }],
  };
};
const queue = (facts: Partial<GroupFacts>) => group({ kind: "queue", ...facts });
const waited = (seconds: number) => ({ lagSeconds: seconds, stillSeconds: seconds });
const worker = (facts: Partial<ServiceReport> & { ageMs?: number } = {}, sink: Partial<WorkloadReport> = {}): World => {
  const workloads: WorkloadReport[] = [
    { name: "mail", detail: "", state: "running", reads: ["orders"], writes: [], rate: 1, errors: 0, ...sink },
  ];
  const report: ServiceReport = {
    kind: "connect",
    groupId: "g",
    instance: "a",
    clientId: "w",
    internalTopics: [],
    workloads,
    ...facts,
  };
  return { services: [{ report, ageMs: facts.ageMs ?? 0, knownMs: 1e9 }] };
};
const lostWorker = worker({ ageMs: 60_000 });
const missing = (reason: GatheredFacts["missing"][number]["reason"]): World => ({
  missing: [{ nodeId: 1, roles: ["gateway"], reason }],
});
const metric = (name: string, value: number): World => ({ process: { maxOf: (each) => (each === name ? value : 0) } });
const certificate = (days: number): World => ({ process: { certificates: [{ holder: "node 1", days }] } });
const quorum = (leaderId: number, logEndOffset: number): World => ({
  seen: {
    quorum: {
      leaderId,
      highWatermark: 5,
      voters: [
        { id: 1, logEndOffset: 5 },
        { id: 2, logEndOffset },
      ],
    },
  },
});
const damage = (state: string) => ({ damage: { state, from: 5, to: 9 } });
const remote = (facts: Partial<NonNullable<ReplicaFacts["remote"]>>): World => ({
  replicas: [{ remote: { bytes: 1, uploadLagBytes: 0, uploadLagMs: 0, error: null, ...facts } }],
});
const comparison = (facts: Partial<NonNullable<HealthFacts["replicas"]>>): World => ({
  seen: { replicas: { partitions: [], omitted: 0, setAside: [], losses: [], ...facts } },
});
const draining = (decommission: "draining" | "drained"): World => ({
  balancer: { brokers: [{ nodeId: 3, replicas: 1, decommission } as BalancerStatus["brokers"][number]] },
});
const move = {
  topic: "orders",
  partition: 0,
  goal: "repair",
  reason: "broker 3 is lost",
  from: [3],
  to: [2],
  bytes: 1,
  copiedBytes: 0,
} as const;
const noted = (note: Partial<MirrorNote>, phase: MirrorStatus["phase"] = "mirroring"): World => ({
  mirror: { phase, notes: [{ level: "warning", kind: "topic", subject: "orders", message: "A note.", ...note }] },
});
const mirrored = (partition: object, lagSeconds = 0): World => ({
  mirror: {
    lagSeconds,
    topics: [{ name: "orders", state: "copying", partitions: [{ partition: 0, ...partition }] }],
  } as Partial<MirrorStatus>,
});
const application = (record: Partial<WorkloadRecord>): World => ({
  records: [{ kind: "streams", name: "app", ...record }],
});
const custom = { key: "custom", message: "Rows are lost.", repair: "Acknowledge it.", atMs: 0 };
const withTopics = (topics: World["topics"]): World => ({ topics: { orders: [1, 2, 3], ...topics } });
const files = (openFiles: number, openFilesMax: number): World => ({
  doctor: { processes: [{ address: "a:9644", openFiles, openFilesMax }] },
});
const tls = (days: number): World => ({
  connection: { tls: { protocol: "TLSv1.3", subject: "a", issuer: "CA", expiresAtMs: days * DAY_MS } },
});
const voters = (...hosts: string[]): World => ({ doctor: { voters: hosts.map((host, id) => ({ id, host })) } });
const twoDisks = (...usable: number[]): World => {
  const dirs = [...usable, 50].map((usableBytes, i) => ({
    path: `/${i}`,
    error: null,
    totalBytes: 100,
    usableBytes,
    replicas: [],
  }));
  return { seen: { logDirs: [{ brokerId: 1, dirs }] } };
};
const started = { down: [] };
const mirroring = { mirror: {} };

const SCENARIOS: Record<string, [cause: World, remedy: World]> = {
  "no-active-controller": [{ down: [1] }, started],
  "no-quorum-leader": [quorum(-1, -1), quorum(1, 5)],
  "controllers-silent": [quorum(1, -1), quorum(1, 5)],
  "role-missing": [{ down: [1, 2, 3] }, { down: [1, 2] }],
  "no-coordinator": [{ down: [1] }, started],
  "brokers-down": [{ down: [3] }, started],
  "node-lost": [{ down: [3] }, started],
  "pool-empty": [{ pooled: "lost" }, { pooled: "running" }],
  "nodes-missing": [{ down: [3], options: { nodes: [3] } }, started],
  "node-unresponsive": [missing("no response"), { missing: [] }],
  "node-unreported": [missing("no listener"), { missing: [] }],
  "event-loop-busy": [{ process: { busyShareMin: 0.95 } }, { process: { busyShareMin: 0.5 } }],
  "requests-failing": [{ process: { failedShareMin: 0.2 } }, { process: { failedShareMin: 0.01 } }],
  "series-omitted": [metric("moldau_metric_series_omitted", 7), metric("moldau_metric_series_omitted", 0)],
  "settings-differ": [
    {
      settings: [
        [1, "k", "a"],
        [2, "k", "b"],
      ],
    },
    {
      settings: [
        [1, "k", "b"],
        [2, "k", "b"],
      ],
    },
  ],
  "certificate-expiring": [certificate(13), certificate(90)],
  "certificate-expired": [certificate(-1), certificate(90)],
  "cluster-silent": [{ isSilent: true }, { isSilent: false }],
  "check-failed": [{ seen: { mirrors: new Error("no response") } }, { seen: { mirrors: [] } }],
  "partitions-offline": [{ down: [1, 2, 3] }, { down: [1, 2] }],
  "partitions-await-brokers": [
    comparison({
      partitions: [{ topic: "orders", partition: 0, leader: -1, replicas: [], awaited: [3], mostComplete: 1 }],
    }),
    comparison({}),
  ],
  "replicas-empty": [
    comparison({
      partitions: [
        { topic: "orders", partition: 0, leader: -1, replicas: [], awaited: [], mostComplete: 1, emptied: [1] },
      ],
    }),
    comparison({}),
  ],
  "partitions-below-min-isr": [{ down: [2, 3] }, { down: [3] }],
  "partitions-under-replicated": [{ down: [3] }, started],
  "hidden-partitions-offline": [{ hidden: "offline" }, { hidden: undefined }],
  "hidden-partitions-under-replicated": [{ hidden: "under-replicated" }, { hidden: undefined }],
  "hidden-topics": [{ isForeign: true, replicas: [{ topic: "secret" }] }, withTopics({ secret: [1] })],
  "hidden-topics-at-risk": [{ isForeign: true, replicas: [{ topic: "secret" }], down: [3] }, started],
  "replica-repairing": [{ replicas: [damage("repairing")] }, { replicas: [{}] }],
  "replica-awaits-repair": [{ replicas: [damage("waiting")] }, { replicas: [damage("repairing")] }],
  "replica-beyond-repair": [{ replicas: [damage("lost")] }, { replicas: [{}] }],
  "many-replicas-damaged": [{ replicas: Array(21).fill(damage("repairing")) }, { replicas: [damage("repairing")] }],
  "unclean-election": [{ process: { hadUncleanElection: true } }, { process: {} }],
  "records-set-aside": [
    comparison({
      setAside: [
        { topic: "orders", partition: 0, brokerId: 2, path: "f", from: 5, to: 9, committedTo: 7, expiresMs: 0 },
      ],
    }),
    comparison({}),
  ],
  "topic-lacks-replicas": [{ earlierReplicas: [1] }, { earlierReplicas: [1, 2, 3] }],
  "records-lost": [{ losses: [{ from: 5, to: 9 }] }, { losses: [] }],
  "transaction-aborted": [{ losses: [{ from: 5, to: 9, isAborted: true }] }, { losses: [] }],
  "broker-draining": [draining("draining"), draining("drained")],
  "broker-drained": [draining("drained"), { balancer: {} }],
  "balancer-moving": [{ balancer: { running: [move] } }, { balancer: {} }],
  "balancer-advice": [
    { balancer: { mode: "advise", advised: [move] } },
    { balancer: { mode: "repair", running: [move] } },
  ],
  "balancer-obstacle": [
    {
      balancer: {
        obstacles: [{ goal: "repair", message: "add a broker", needsOperator: true, partitions: 0, examples: [] }],
      },
    },
    { balancer: { running: [move] } },
  ],
  "disk-full": [{ dir: { usableBytes: 0 } }, { dir: { usableBytes: 5 } }],
  "disk-full-without-leaders": [twoDisks(0), twoDisks(5)],
  "disk-almost-full": [{ dir: { usableBytes: 14 } }, { dir: { usableBytes: 114, totalBytes: 200 } }],
  "disk-offline": [{ dir: { error: { message: "EIO" } } }, { dir: {} }],
  "disk-space-unknown": [{ dir: { totalBytes: -1 } }, { dir: {} }],
  "bucket-failing": [remote({ error: "403" }), remote({})],
  "uploads-behind": [remote({ uploadLagMs: 1_000_000 }), remote({ uploadLagMs: 1_000 })],
  "metadata-upload-behind": [
    metric("moldau_remote_storage_metadata_lag_seconds", 301),
    metric("moldau_remote_storage_metadata_lag_seconds", 5),
  ],
  "bucket-fenced": [metric("moldau_remote_storage_fenced", 1), { process: {} }],
  "restore-unfinished": [withTopics({ "moldau-restore-unfinished-1": [1, 2] }), withTopics({})],
  "service-lost": [lostWorker, { records: [{ kind: "connect", name: "g", target: "retired" }] }],
  "service-failing": [worker({ problem: "has no leader" }), worker()],
  "service-stopped": [worker({ isStopped: true }), worker()],
  "service-required": [{ options: { services: ["connect"] } }, worker()],
  "service-unconfirmed": [
    { ...lostWorker, ...missing("no response") },
    { ...worker(), missing: [] },
  ],
  "service-unreported": [group({ kind: "connect", groupId: "g", topics: [] }), worker()],
  "workload-failed": [worker({}, { state: "failed" }), worker()],
  "workload-retrying": [worker({}, { state: "retrying" }), worker({}, { state: "paused" })],
  "tasks-unassigned": [worker({}, { state: "unassigned" }), worker()],
  "workload-lacks-service": [lostWorker, worker()],
  "workload-service-stopped": [worker({ isStopped: true }), worker()],
  "workload-unreported": [
    { ...lostWorker, ...missing("no listener") },
    { ...worker(), missing: [] },
  ],
  "input-missing": [worker({}, { reads: ["mails"] }), withTopics({ mails: [1, 2] })],
  "input-unattended": [group({ members: 0, ...waited(40) }), group(waited(40))],
  "commits-stalled": [group(waited(130)), group({ lagSeconds: 130 })],
  "reader-behind": [group({ lagSeconds: 400 }), group({ members: 2, lagSeconds: 100 })],
  "group-left-over": [
    { ...worker(), ...group({ kind: "group", groupId: "connect-old", members: 0, ...waited(400) }) },
    { groups: [] },
  ],
  "groups-unexamined": [{ down: [1] }, started],
  "queue-unattended": [queue({ members: 0, ...waited(40) }), { groupConfig: { "moldau.share.paused": "true" } }],
  "queue-behind": [queue({ lagSeconds: 400 }), queue({ members: 2, lagSeconds: 100 })],
  "queue-blocked": [queue({ deadLettersPending: 3, ...waited(40) }), queue(waited(40))],
  "dead-letters-waiting": [
    { seen: { stuckDeadLetters: [{ groupId: "app", records: 3, reason: "no topic" }] } },
    { seen: {} },
  ],
  "queue-near-retention": [queue({ retentionUsed: 0.6 }), queue({ retentionUsed: 0.3 })],
  "queue-lost-jobs": [{ ...queue({}), lostJobs: [["app", 2]] }, { lostJobs: [] }],
  "incident-open": [
    application({ incidents: [custom] }),
    application({ incidents: [{ isAcknowledged: true, ...custom }] }),
  ],
  "mirror-stopped": [mirrored({ stop: { kind: "expired", message: "" } }), mirrored({})],
  "mirror-source-failing": [
    noted({ level: "problem", kind: "source" }),
    noted({ level: "problem", kind: "source" }, "failed-over"),
  ],
  "mirror-incomplete": [noted({ level: "problem" }), mirroring],
  "mirror-retrying": [mirrored({ problem: "The broker is down." }, 20), mirrored({}, 20)],
  "mirror-behind": [{ mirror: { lagRecords: 9, lagSeconds: 90 } }, { mirror: { lagRecords: 9, lagSeconds: 5 } }],
  "mirror-paused": [{ mirror: { isPaused: true } }, mirroring],
  "mirror-late-writes": [noted({ kind: "write" }, "promoted"), { mirror: undefined }],
  "mirror-topic-late-writes": [noted({ kind: "write" }), mirroring],
  "mirror-data-affected": [noted({ affectsData: true }), mirroring],
  "connection-failed": [{ connection: { error: { message: "a:1 expects TLS; set security.protocol" } } }, tls(90)],
  "listener-certificate-expiring": [tls(29), tls(90)],
  "bootstrap-unreachable": [{ doctor: { bootstrap: [{ address: "b:1", problem: "refused" }] } }, { doctor: {} }],
  "advertised-address-unreachable": [
    { doctor: { nodes: [{ nodeId: 1, address: "localhost:1", problem: "refused" }] } },
    { doctor: { nodes: [{ nodeId: 1, address: "a:1", problem: undefined }] } },
  ],
  "clock-skew": [{ doctor: { controllerAheadMs: 3_000 } }, { doctor: { controllerAheadMs: 20 } }],
  "unsafe-placement": [{ doctor: { placementProblem: "replicas can fail together" } }, { doctor: {} }],
  "voters-share-machine": [voters("a", "a", "b"), voters("a", "c", "b")],
  "tenant-unlimited": [
    { doctor: { tenants: [{ name: "shop", prefix: "shop.", limits: { partitions: 5 } }] } },
    {
      doctor: {
        tenants: [
          {
            name: "shop",
            prefix: "shop.",
            limits: { partitions: 5, storedBytes: 5, groups: 5, transactionalIds: 5, users: 5, acls: 5 },
          },
        ],
      },
    },
  ],
  "query-keeps-former-defaults": [
    { doctor: { stages: [{ kind: "query", name: "CTAS_TOTALS_0", formerDefaults: "ksqlDB's dialect" }] } },
    { doctor: { stages: [{ kind: "query", name: "CTAS_TOTALS_1" }] } },
  ],
  "connector-keeps-former-defaults": [
    { doctor: { stages: [{ kind: "connector", name: "shop", formerDefaults: "enable.time.adjuster=true" }] } },
    { doctor: { stages: [{ kind: "connector", name: "shop" }] } },
  ],
  "open-files-exhausted": [files(19_000, 20_000), files(19_000, 100_000)],
  "open-files-limit-low": [files(100, 1_024), files(100, 100_000)],
};

it("finds no problem in the unchanged cluster", () => {
  expect([...problemsIn({ ...worker(), ...group({}), ...mirroring, balancer: {} })]).toEqual([]);
});

it.each(Object.entries(SCENARIOS))("%s appears, and its remedy ends it", (id, [cause, remedy]) => {
  expect([...problemsIn(cause)]).toContain(id);
  expect([...problemsIn({ ...cause, ...remedy })]).not.toContain(id);
});

it("counts the wait of a delayed job from when it was due", () => {
  const problemsAfter = (waitedSeconds: number) => [...problemsIn(queue({ lagSeconds: 3_600, waitedSeconds }))];
  expect([problemsAfter(5), problemsAfter(400)]).toEqual([[], ["queue-behind"]]);
});
