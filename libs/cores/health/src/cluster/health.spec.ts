import { assessHealth } from "./health";
import type { HealthFacts, TopicFacts } from "./health-facts";

function topic(name: string, ...partitions: { leader: number; replicas: number[]; isr: number[] }[]): TopicFacts {
  return {
    name,

    partitions: partitions.map((facts, partition) => ({ ...facts, partition })),
  };
}

const brokers = (...ids: number[]) => ids.map((nodeId) => ({ nodeId, roles: ["broker"], state: "up" as const }));
const well: HealthFacts = {
  nodes: brokers(1, 2),
  controllerId: 1,
  quorum: undefined,
  topics: [topic("a", { leader: 1, replicas: [1, 2], isr: [2, 1] })],
  minInSync: new Map(),
};

const after = (change: Partial<HealthFacts>) => {
  const { status, problems } = assessHealth({ ...well, ...change });
  return { status, problems };
};

it("finds no problem in a healthy cluster", () => {
  expect(after({})).toEqual({ status: "healthy", problems: [] });
});

it("omits the last release's advice on a deleted setting, and keeps unknown findings", () => {
  const findings = ["cluster-creation-allowed", "of-a-later-release"].map((id) => ({
    id,
    check: "gateways",
    level: "warning",
    message: id,
  }));
  const facts = { ...well, pipeline: { findings, counts: {} } } as HealthFacts;
  expect(assessHealth(facts).warnings).toEqual(["of-a-later-release"]);
});

it("reports a full disk as unhealthy", () => {
  expect(
    after({
      logDirs: [{ brokerId: 2, dirs: [{ path: "/data", error: null, totalBytes: 9, usableBytes: 0, replicas: [] }] }],
    }),
  ).toEqual({
    status: "unhealthy",
    problems: ["1 disk full, so writes are rejected until space is freed: /data of broker 2"],
  });
});

it.each([
  [1, "unhealthy", "writes are rejected"],
  [2, "degraded", "other replicas lead"],
])("judges the full disk of broker %i by whether it has a leader", (fullId, status, effect) => {
  const replicas = [{ topic: "a", partition: 0, bytes: 1, offsetLag: 0, isFuture: false }];
  const logDirs = [1, 2].map((brokerId) => ({
    brokerId,
    dirs: [{ path: "/data", error: null, totalBytes: 9, usableBytes: brokerId === fullId ? 0 : 9, replicas }],
  }));
  const problems = [`1 disk full, so ${effect} until space is freed: /data of broker ${fullId}`];
  expect(after({ logDirs })).toEqual({ status, problems });
});

it("reports degraded while all partitions can still be written", () => {
  expect(after({ topics: [topic("a", { leader: 1, replicas: [1, 2], isr: [1] })] })).toEqual({
    status: "degraded",
    problems: ["1 partition under-replicated: a-0"],
  });
  expect(after({ nodes: brokers(1) })).toEqual({
    status: "degraded",
    problems: ["1 node with replicas not running: 2"],
  });
  const voters = [
    { id: 201, logEndOffset: 5 },
    { id: 202, logEndOffset: -1 },
  ];
  expect(after({ quorum: { leaderId: 201, highWatermark: 5, voters } })).toEqual({
    status: "degraded",
    problems: ["1 controller not responding: 202"],
  });
  const heard = [
    { id: 201, logEndOffset: 5, lastFetchTimestamp: 100_000 },
    { id: 202, logEndOffset: 5, lastFetchTimestamp: 94_000 },
    { id: 203, logEndOffset: 5, lastFetchTimestamp: 99_900 },
  ];
  expect(after({ quorum: { leaderId: 201, highWatermark: 5, voters: heard } }).problems).toEqual([
    "1 controller not responding: 202",
  ]);
});

it("reports unhealthy if a partition cannot be read or written", () => {
  const lacking = [topic("a", { leader: 1, replicas: [1, 2], isr: [1] })];
  expect(after({ topics: lacking, minInSync: new Map([["a", 2]]) }).problems).toEqual([
    "1 partition below min.insync.replicas: a-0",
    "1 partition under-replicated: a-0",
  ]);
  expect(after({ controllerId: -1 })).toEqual({ status: "unhealthy", problems: ["no controller is active"] });
  expect(after({ nodes: [] }).problems[0]).toBe("no broker is up");
  const offline = Array.from({ length: 7 }, () => ({ leader: -1, replicas: [1], isr: [1] }));
  expect(after({ topics: [topic("b", ...offline)] })).toEqual({
    status: "unhealthy",
    problems: ["7 partitions offline: b-0, b-1, b-2, b-3, b-4 and 2 more"],
  });
});

it("a quorum with a leader counts as an active controller", () => {
  const quorum = { leaderId: 201, highWatermark: 5, voters: [{ id: 201, logEndOffset: 3 }] };
  expect(assessHealth({ ...well, controllerId: -1, quorum })).toMatchObject({
    status: "healthy",
    quorum: { leaderId: 201, voters: [{ id: 201, behind: 2, silentMs: 0 }] },
  });
  expect(after({ quorum: { ...quorum, leaderId: -1 } }).problems).toEqual(["the controller quorum has no leader"]);
});

it("counts a lagging replica only if it is not just being added", () => {
  const topics = [topic("a", { leader: 1, replicas: [1, 2, 3], isr: [1] })];
  const moving = (...adding: number[]) =>
    after({ nodes: brokers(1, 2, 3), topics, reassigning: [{ topic: "a", partition: 0, adding }] });
  expect(moving(2, 3)).toEqual({ status: "healthy", problems: [] });
  expect(moving(3)).toEqual({ status: "degraded", problems: ["1 partition under-replicated: a-0"] });
});

it("needs a running coordinator, but not every gateway that has ever registered", () => {
  const down = (nodeId: number, role: string) => ({ nodeId, roles: [role], state: "down" as const });
  expect(after({ nodes: [...brokers(1, 2), down(301, "gateway")] }).status).toBe("healthy");
  expect(after({ nodes: [...brokers(1, 2), down(101, "coordinator")] })).toEqual({
    status: "unhealthy",
    problems: ["no coordinator is running: groups and transactions are unavailable"],
  });
});
