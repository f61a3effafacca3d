// `ModelCluster` checks the safety of every move. tools/verify/balancer runs the same model with 100,000 partitions.
import * as fc from "fast-check";
import { ModelCluster, type Shape } from "./testing/model-cluster";

const numRuns = Number(process.env["BALANCER_RUNS"] ?? 15);
const pace = { roundsMax: 1_000, finishChance: 0.7 };
const shapes = fc.record<Shape>({
  brokers: fc.integer({ min: 8, max: 14 }),
  partitions: fc.integer({ min: 1, max: 150 }),
  topics: fc.integer({ min: 1, max: 20 }),
  racks: fc.nat(4),
  brokersPerMachine: fc.integer({ min: 1, max: 2 }),
  misplaced: fc.constantFrom(0, 0.2, 1),
});
const plain = { topics: 4, racks: 0, brokersPerMachine: 1, misplaced: 1 };

it("converges to a repaired, drained and spread cluster, and no move makes a partition less safe", async () => {
  await fc.assert(
    fc.property(shapes, fc.nat(), fc.subarray(["lose", "drain", "add", "fill"]), (shape, seed, events) => {
      const cluster = new ModelCluster(shape, seed);
      const small = cluster.brokers[2]!;
      if (events.includes("lose")) cluster.stop(0, "lost");
      if (events.includes("drain")) cluster.draining.add(5);
      if (events.includes("add")) cluster.addBroker();
      if (events.includes("fill")) small.totalBytes = 1 + small.usedBytes / 0.9;
      cluster.converge(pace);
      const { usable } = cluster;
      const [racks, machines] = cluster.spanOf(usable.filter((id) => id !== 2 || !events.includes("fill")));
      const wrong = [...cluster.partitions.values()].filter(({ replicas }) => {
        const span = cluster.spanOf(replicas);
        return (
          !replicas.every((id) => usable.includes(id)) ||
          span[0] < Math.min(3, racks) ||
          span[1] < Math.min(3, machines)
        );
      });
      expect(wrong).toEqual([]);
      const isReported = cluster.plan().obstacles.some(({ goal }) => goal === "disk");
      expect(small.usedBytes / small.totalBytes > 0.8).toBe(isReported);
    }),
    { numRuns },
  );
});

it("gives a new broker its share of the traffic, after which 10 % of noise moves nothing", async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 3, max: 8 }), fc.nat(), (brokers, seed) => {
      const cluster = new ModelCluster({ brokers, partitions: 20 * brokers, ...plain }, seed);
      cluster.addBroker();
      cluster.converge(pace);
      expect(cluster.trafficDeviation).toBeLessThan(0.2);
      for (let round = 0; round < 5; round++) expect(cluster.plan(0.1).moves).toEqual([]);
    }),
    { numRuns },
  );
});

it.each([0, 2, 3])("takes a few steps for each partition, with 100 brokers in %d racks", (racks) => {
  const partitions = 3_000;
  const cluster = new ModelCluster({ ...plain, brokers: 100, partitions, racks, misplaced: 0 }, 1);
  cluster.stop(7, "lost");
  let count = 0;
  cluster.run = (steps) => {
    for (; ; count++) {
      const step = steps.next();
      if (step.done) return step.value;
    }
  };
  expect(cluster.plan().moves.filter(({ goal }) => goal === "repair")).toHaveLength(90);
  expect(count).toBeGreaterThan(partitions);
  expect(count).toBeLessThan(10 * partitions);
});
