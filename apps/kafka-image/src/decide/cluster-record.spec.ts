import * as fc from "fast-check";
import {
  type Candidate,
  type ClusterRecord,
  EMPTY_RECORD,
  foreignBrokers,
  type Membership,
  memberStep,
  nextStep,
  withoutZooKeeper,
} from "./cluster-record";

const candidate = (nodeId: number | undefined, token: string, clusterId?: string): Candidate => ({
  nodeId,
  token,
  address: `${token}:9092`,
  storedClusterId: clusterId,
  hasMetadata: clusterId !== undefined,
  brokersNeeded: 1,
  newClusterId: `of-${token}`,
});

/** Takes the steps of one broker, with nobody else acting. */
function alone(self: Candidate, from: ClusterRecord, { listedForMs = Infinity, wasListed = false } = {}) {
  for (let record = from; ;) {
    const step = nextStep(self, record, { wasListed, listedForMs });
    if (step.kind !== "write") return { step, record };
    record = step.record;
  }
}

function afterRoundOf(self: Candidate, clusterId: string, record: ClusterRecord, hasMetadata = true): ClusterRecord {
  const step = memberStep({ ...self, nodeId: self.nodeId!, clusterId, hasMetadata }, record);
  return step.kind === "write" ? step.record : record;
}

const [a, b] = [candidate(7, "a"), candidate(2, "b")];
const founded = alone(a, EMPTY_RECORD).record;

test("any id may create the cluster, and others join once its founder has the log", () => {
  expect(alone(a, founded).step).toEqual({ kind: "create", nodeId: 7, clusterId: "of-a", others: [] });
  const { record } = alone(b, founded);
  expect(alone(b, afterRoundOf(a, "of-a", record, false)).step).toEqual({ kind: "wait" });
  const joined = alone(b, afterRoundOf(a, "of-a", record)).step;
  expect(joined).toMatchObject({ kind: "join", nodeId: 2, clusterId: "of-a", others: [{ address: "a:9092" }] });
  expect(alone({ ...b, address: "a:9092" }, afterRoundOf(a, "of-a", record)).step).toMatchObject({ kind: "reject" });
});

test("after ZooKeeper has lost the record, a broker with data precedes an empty one, or else exits", () => {
  const old = candidate(1, "c", "old");
  const { step, record } = alone(old, alone(b, EMPTY_RECORD, { listedForMs: 0 }).record);
  expect(step).toMatchObject({ kind: "resume", clusterId: "old" });
  expect(alone(b, afterRoundOf(old, "old", record)).step).toMatchObject({ kind: "join", clusterId: "old" });
  expect(alone(old, founded).step).toEqual({ kind: "reject", reason: expect.stringContaining("has cluster of-a") });
});

test("if ZooKeeper outlasts the volumes, a new cluster begins once every broker has returned empty", () => {
  const both = afterRoundOf(a, "of-a", alone(b, founded).record);
  const first = alone(candidate(7, "a2"), both);
  expect(first.step).toEqual({ kind: "wait" });
  expect(alone(candidate(2, "b2"), first.record).step).toMatchObject({ kind: "create", clusterId: "of-b2" });
});

test("empty brokers that are too few for their replication factor wait longer for brokers with data", () => {
  const [first, second] = [a, b].map((self) => ({ ...self, brokersNeeded: 2 }));
  const { step, record } = alone(first!, EMPTY_RECORD, { listedForMs: 10_000 });
  expect(step).toEqual({ kind: "wait" });
  expect(alone(second!, record, { listedForMs: 10_000 }).step).toMatchObject({ kind: "create" });
  expect(alone(first!, record).step).toMatchObject({ kind: "create" });
});

test("a directory with a cluster id but without the log creates no cluster", () => {
  expect(alone({ ...a, storedClusterId: "old" }, EMPTY_RECORD).step).toEqual({ kind: "wait" });
});

test("a second broker with a running member's id exits, and one without an id gets a free one", () => {
  const twin = candidate(7, "twin");
  const restored = afterRoundOf(a, "of-a", alone(twin, founded, { listedForMs: 0 }).record);
  expect(alone(twin, restored, { wasListed: true }).step).toMatchObject({ kind: "reject" });
  const { record } = alone(candidate(undefined, "y"), alone(candidate(undefined, "x"), founded).record);
  expect(record.brokers.map(({ nodeId }) => nodeId)).toEqual([7, 1001, 1002]);
});

test("brokers that do not use the record prevent a cluster beside theirs", () => {
  expect(foreignBrokers({ kafkaIds: ["2"], earlierCount: 0 }, true)).toContain("Apache Kafka");
  expect(foreignBrokers({ kafkaIds: [], earlierCount: 1 }, false)).toContain("Upgrade one of them");
  expect(foreignBrokers({ kafkaIds: [], earlierCount: 1 }, true)).toBeUndefined();
});

test("the lines for a broker without ZooKeeper state a generated id", () => {
  expect(withoutZooKeeper(a)).not.toContain("KAFKA_BROKER_ID");
  expect(withoutZooKeeper(candidate(undefined, "x"))).toContain(
    "KAFKA_BROKER_ID: 1001\n  KAFKA_CONTROLLER_QUORUM_VOTERS: 1001@x:9092",
  );
});

interface Container {
  stored?: string;
  process?: { self: Candidate; membership?: Membership };
}

const EVENTS = ["round", "round", "round", "round", "round", "round", "log", "kill", "wipe", "forget"] as const;

test("in any order of starts, kills and lost data, running brokers have one cluster after a round of each", async () => {
  let sharedRuns = 0;
  const events = fc.array(fc.tuple(fc.constantFrom(...EVENTS), fc.nat(2)), { minLength: 60, maxLength: 120 });
  const property = fc.property(events, (steps) => {
    const containers: Container[] = [{}, {}, {}];
    let record = EMPTY_RECORD;
    let starts = 0;
    let hasForgotten = false;
    const clusters = () => containers.flatMap(({ process }) => process?.membership?.clusterId ?? []);
    const round = (container: Container): void => {
      const nodeId = containers.indexOf(container);
      const process = (container.process ??= { self: candidate(nodeId, `t${starts++}`, container.stored) });
      const { self, membership } = process;
      const step = membership
        ? memberStep({ ...self, ...membership, hasMetadata: container.stored !== undefined }, record)
        : nextStep(self, record, { wasListed: false, listedForMs: Infinity });
      if (step.kind === "write") record = step.record;
      else if (step.kind === "reject") delete container.process;
      else if (step.kind !== "wait") process.membership = step;
    };
    for (const [event, index] of steps) {
      const container = containers[index]!;
      if (event === "round") round(container);
      else if (event === "log") container.stored ??= container.process?.membership?.clusterId;
      else if (event === "kill") delete container.process;
      else if (event === "wipe") containers[index] = {};
      else [record, hasForgotten] = [EMPTY_RECORD, true];
      // While ZooKeeper keeps its data, not even a round is needed.
      if (!hasForgotten) expect(new Set(clusters()).size).toBeLessThan(2);
    }
    for (const container of containers) if (container.process?.membership) round(container);
    expect(new Set(clusters()).size).toBeLessThan(2);
    if (clusters().length > 1) sharedRuns++;
  });
  await fc.assert(property, { numRuns: 300 });
  expect(sharedRuns).toBeGreaterThan(10);
});
