import { placementProblem } from "@moldau/admin-kit";
import type { BrokerLocation } from "@moldau/base";
import { assessHealth, diagnose as diagnoseAll, type DoctorFacts as AllFacts } from "@moldau/health";

type DoctorFacts = Omit<AllFacts, "health" | "placementProblem"> & { locations: BrokerLocation[] };

const running = [1, 2, 3].map((nodeId) => ({ nodeId, roles: ["broker"], state: "up" as const }));
const diagnose = (facts: DoctorFacts) =>
  diagnoseAll({
    ...facts,
    placementProblem: placementProblem(
      facts.topics.flatMap(({ name, partitions }) => partitions.map((each) => ({ topic: name, ...each }))),
      facts.locations,
    ),
    health: assessHealth({ ...facts, nodes: running, controllerId: 1, quorum: undefined }),
  });

const onMachines = (machines: string) => [...machines].map((machine, i) => ({ nodeId: i + 1, rack: null, machine }));
const well: DoctorFacts = {
  bootstrap: [{ address: "k:9092", problem: undefined }],
  nodes: [{ nodeId: 1, address: "k:9092", problem: undefined }],
  controllerAheadMs: 20,
  logDirs: [{ brokerId: 1, dirs: [{ path: "/data", error: null, totalBytes: 1000, usableBytes: 500, replicas: [] }] }],
  topics: [
    {
      name: "orders",
      topicId: "AAAAAAAAAAAAAAAAAAAAAQ",
      internal: false,
      partitions: [{ partition: 0, leader: 1, leaderEpoch: 0, replicas: [1, 2, 3], isr: [1, 2, 3] }],
    },
  ] as unknown as DoctorFacts["topics"],
  minInSync: new Map([["orders", 2]]),
  brokers: 3,
  locations: onMachines("abc"),
  voters: ["a", "b", "c"].map((host, i) => ({ id: 201 + i, host })),
  processes: [{ address: "k:9644", clockAheadMs: 0, openFiles: 100, openFilesMax: 100_000 }],
};
const found = (facts: Partial<DoctorFacts>) =>
  diagnose({ ...well, ...facts }).flatMap(({ check, level }) => (level === "ok" ? [] : `${level}: ${check}`));
const withTopic = (change: object, minInSync = 2): Partial<DoctorFacts> => {
  const [topic] = well.topics;
  const partitions = [{ ...topic!.partitions[0]!, ...change }];
  return { topics: [{ ...topic!, partitions }], minInSync: new Map([["orders", minInSync]]) };
};

it("reports each check as ok for a healthy cluster", () => {
  expect(found({})).toEqual([]);
  expect(diagnose(well).map(({ check }) => check)).toEqual([
    "listeners",
    "clocks",
    "controllers",
    "brokers",
    "replication",
    "disks",
    "restore",
    "processes",
    "open files",
  ]);
});

it.each<[string, Partial<DoctorFacts>, string[]]>([
  [
    "a listener that clients cannot reach",
    { nodes: [{ nodeId: 2, address: "localhost:9092", problem: "connection refused" }] },
    ["error: listeners"],
  ],
  [
    "a bootstrap address that is dead",
    { bootstrap: [{ address: "x:1", problem: "no such host" }] },
    ["warning: listeners"],
  ],
  ["a clock a few seconds off", { controllerAheadMs: -5_000 }, ["warning: clocks"]],
  [
    "a process's clock minutes off",
    { processes: [{ ...well.processes[0]!, clockAheadMs: 300_000 }] },
    ["error: clocks"],
  ],
  [
    "voters that share a machine",
    { voters: ["a", "a", "c"].map((host, i) => ({ id: 201 + i, host })) },
    ["warning: quorum"],
  ],
  [
    "no source for the clocks",
    { controllerAheadMs: undefined, processes: [] },
    ["skipped: clocks", "skipped: open files"],
  ],
  [
    "a disk that is nearly full",
    {
      logDirs: [
        { brokerId: 1, dirs: [{ path: "/data", error: null, totalBytes: 1000, usableBytes: 100, replicas: [] }] },
        { brokerId: 2, dirs: [{ path: "/data", error: null, totalBytes: 1000, usableBytes: 10, replicas: [] }] },
      ],
    },
    ["warning: disks", "error: disks"],
  ],
  [
    "a volume of unknown size",
    { logDirs: [{ brokerId: 1, dirs: [{ path: "/d", error: null, totalBytes: -1, usableBytes: -1, replicas: [] }] }] },
    ["skipped: disks"],
  ],
  ["a partition without a leader", withTopic({ leader: -1, isr: [] }), ["error: replication", "warning: replication"]],
  ["replicas that are behind", withTopic({ isr: [1, 2] }), ["warning: replication"]],
  ["a single replica on one machine", { ...withTopic({ replicas: [1], isr: [1] }, 1), isOneMachine: true }, []],
  ["a single replica among three brokers", withTopic({ replicas: [1], isr: [1] }, 1), ["warning: replication"]],
  ["no room for one broker to restart", withTopic({}, 3), ["warning: replication"]],
  ["few files", { processes: [{ address: "k:1", openFiles: 5, openFilesMax: 1024 }] }, ["warning: open files"]],
  [
    "files nearly used up",
    { processes: [{ address: "k:1", openFiles: 900, openFilesMax: 1024 }] },
    ["error: open files"],
  ],
  ["a process without an answer", { processes: [{ address: "k:1", problem: "no answer" }] }, ["skipped: open files"]],
])("finds %s, and suggests a fix", (_, facts, expected) => {
  expect(found(facts)).toEqual(expected);
  for (const { level, fix } of diagnose({ ...well, ...facts })) {
    if (level === "error" || level === "warning") expect(fix).toBeTruthy();
  }
});

it("finds replicas on one machine only if another machine could hold them", () => {
  expect(found({ locations: onMachines("aaaa") })).toEqual([]);
  expect(found({ locations: onMachines("aabb") })).toEqual([]);
  expect(diagnose({ ...well, locations: onMachines("aabc") })).toContainEqual({
    check: "placement",
    id: "unsafe-placement",
    level: "warning",
    message: expect.stringContaining("orders-0 (brokers 1 and 2 share machine a)"),
    fix: "moldau rebalance apply",
  });
});
