import { planNextMoves } from "@moldau/balancer";
import { atOnce, KafkaError } from "@moldau/base";
import type { DecommissionRequest } from "@moldau/extensions";
import { cordonedBrokers, isCordoned, ownMovesOf } from "@moldau/metadata";
import { remedied } from "@moldau/e2e-support";
import { on, World } from "../testing/world";
import { alterPartitionReassignments } from "../topics/reassign-partitions";
import { BalancerMemory, type BalancerSettings } from "./balancer-memory";
import { decommissionBroker, removeDrainedBroker } from "./decommission";
import { executePlan } from "./execute-plan";
import { MoveProgress } from "./move-progress";

const settings: BalancerSettings = {
  mode: "repair",
  repairAfterMs: 1_000,
  settleMs: 500,
  restMs: 9_000,
  idleRate: 10,
  movesPerBroker: 4,
  movesMax: 200,
};
let world: World;
let memory: BalancerMemory;

beforeEach(() => {
  world = new World();
  for (const id of [1, 2, 3, 4, 5]) world.node(id);
  world.create({ assignments: on([3, 1, 2]) });
  memory = new BalancerMemory(world.image, 0);
});

const clusterAt = (nowMs: number) => memory.clusterAt(world.image, settings, nowMs);
const planAt = (nowMs: number) => ({ plan: atOnce(planNextMoves(clusterAt(nowMs), settings)), basis: world.image });
const execute = (planned: ReturnType<typeof planAt>) =>
  world.decide(atOnce(executePlan(world.image, world.settings, planned)));
const replicas = () => world.image.topicsByName.get("t")!.partitions[0]!.replicas;
const decommission = (brokerId: number, action: DecommissionRequest["action"] = "start") =>
  world.decide(atOnce(decommissionBroker(world.image, clusterAt(0), { brokerId, action })));

function change(event: "fence" | "unfence", nodeId: number, nowMs: number): void {
  world[event](nodeId);
  memory.noteBrokers(world.image, nowMs);
}

function reassign(to: number[]): void {
  const topics = [{ name: "t", partitions: [{ partitionIndex: 0, replicas: to }] }];
  world.decide(
    alterPartitionReassignments(world.image, world.settings, {
      topics,
      timeoutMs: 0,
      allowReplicationFactorChange: true,
    }),
  );
}

it("a broker's return, and a new controller, restart its timer", () => {
  change("fence", 3, 0);
  change("unfence", 3, 900);
  change("fence", 3, 901);
  expect([1_900, 1_901].map((nowMs) => planAt(nowMs).plan.moves.length)).toEqual([0, 1]);
  memory = new BalancerMemory(world.image, 5_000);
  expect([5_999, 6_000].map((nowMs) => planAt(nowMs).plan.moves.length)).toEqual([0, 1]);
});

it.each([
  ["an operator has moved the partition", () => reassign([1, 2, 5])],
  ["the broker has returned", () => world.unfence(3)],
  ["the target was cordoned", () => decommission(4)],
])("a plan is dropped if %s meanwhile", (_, event) => {
  change("fence", 3, 0);
  const planned = planAt(1_000);
  event();
  expect([planned.plan.moves.length, execute(planned)]).toEqual([1, []]);
});

it("an operator takes a move over, even with the same target", () => {
  decommission(3);
  const [started] = execute(planAt(0));
  reassign([...started!.move.to]);
  decommission(3, "cancel");
  expect([ownMovesOf(world.image).size, execute(planAt(0))]).toEqual([0, []]);
});

it("a cancelled decommission restores the replicas in their order, also under a new controller", () => {
  decommission(3);
  execute(planAt(0));
  expect(replicas()).toEqual([4, 1, 2, 3]);
  memory = new BalancerMemory(world.image, 0);
  decommission(3, "cancel");
  execute(planAt(0));
  expect(replicas()).toEqual([3, 1, 2]);
});

it("a decommission is checked, cordons, and unregisters only an empty broker that has stopped", () => {
  const remove = (id: number) => world.decide(atOnce(removeDrainedBroker(world.image, id)));
  expect(decommission(9)).toMatchObject({ errorCode: KafkaError.BROKER_ID_NOT_REGISTERED });
  expect([decommission(5, "check"), isCordoned(world.image, 5)]).toEqual([
    { replicas: 0, bytes: 0, warnings: [] },
    false,
  ]);
  decommission(5);
  decommission(3);
  expect(decommission(2)).toMatchObject({ errorCode: KafkaError.POLICY_VIOLATION });
  // It is empty, but the drain of broker 3 needs it.
  expect(decommission(4)).toMatchObject({ errorCode: KafkaError.POLICY_VIOLATION });
  for (const topic of [{ assignments: on([5]) }, { replicationFactor: 4 }]) {
    expect(JSON.stringify(world.create({ name: "new", ...topic }))).toContain("being decommissioned");
  }
  expect(remove(5)).toBe(false);
  for (const id of [3, 4, 5]) world.fence(id);
  expect([3, 4, 5].map(remove)).toEqual([false, false, true]);
  world.node(5);
  expect(isCordoned(world.image, 5)).toBe(false);
});

it("the decommission of a service's first node includes its other processes", () => {
  world.node(6, { host: "a", port: 9_000 });
  world.node(1006, { host: "a", port: 9_100 });
  world.node(2006, { host: "b", port: 9_200 });
  expect(decommission(1006)).toMatchObject({ warnings: [expect.stringContaining("decommission 6")] });
  expect(cordonedBrokers(world.image)).toEqual([1006]);
  expect(decommission(6, "cancel")).toMatchObject({ siblings: [1006] });
  expect(cordonedBrokers(world.image)).toEqual([]);
  decommission(6);
  expect(cordonedBrokers(world.image)).toEqual([6, 1006]);
});

it("steady traffic needs no new plan, and idle partitions cost no work", () => {
  world.create({ name: "idle", numPartitions: 200 });
  const topicId = world.image.topicsByName.get("t")!.id;
  const stepsWith = (producedBytes: number) => {
    const partitions =
      producedBytes === 0 ? [] : [{ topicId, partition: 0, sizeBytes: 1, producedBytes, consumedBytes: 0 }];
    const reports = new Map([[3, { elapsedMs: 1_000, directories: [], copies: [], partitions }]]);
    return [...memory.load.update(world.image, reports, { weight: 1, idleRate: 10 })].length;
  };
  stepsWith(1_000);
  const { version } = memory.load;
  expect([stepsWith(1_020), memory.load.version]).toEqual([2, version]);
  expect([stepsWith(0), stepsWith(0), memory.load.version]).toEqual([1, 0, version + 1]);
});

it("a copy needs an operator only if its partition grows faster than it", async () => {
  decommission(3);
  const { topicId, partition } = execute(planAt(0))[0]!.move;
  const progress = new MoveProgress(memory.load);
  const obstaclesAt = (nowMs: number, { sizeBytes, copied }: { sizeBytes: number; copied: number }) => {
    const partitions = [{ topicId, partition, sizeBytes, producedBytes: 0, consumedBytes: 0 }];
    const report = { elapsedMs: 1, directories: [], partitions, copies: [{ topicId, partition, sizeBytes: copied }] };
    atOnce(memory.load.update(world.image, new Map([[4, report]]), { weight: 1, idleRate: 10 }));
    progress.update(world.image, { nowMs, patienceMs: 10 });
    return progress.obstacles;
  };
  expect(obstaclesAt(0, { sizeBytes: 100, copied: 10 })).toEqual([]);
  let obstacles = obstaclesAt(10, { sizeBytes: 100, copied: 10 });
  expect(obstacles).toMatchObject([{ needsOperator: false }]);
  await remedied(
    "copy-paused",
    () => obstacles,
    () => (obstacles = obstaclesAt(20, { sizeBytes: 200, copied: 50 })),
  );
  expect(obstacles).toMatchObject([{ needsOperator: true }]);
  await remedied(
    "copy-falling-behind",
    () => obstacles,
    () => (obstacles = obstaclesAt(30, { sizeBytes: 200, copied: 150 })),
  );
  expect(obstacles).toEqual([]);
});

it("a growing partition whose copy waits behind another one needs no operator", () => {
  world.create({ name: "other", assignments: on([3, 1, 2]) });
  decommission(3);
  const moves = execute(planAt(0)).map(({ move }) => move);
  const progress = new MoveProgress(memory.load);
  for (const nowMs of [0, 5, 10]) {
    const partitions = moves.map((move) => ({ sizeBytes: 100 + nowMs, producedBytes: 0, consumedBytes: 0, ...move }));
    const copies = moves.map((move, index) => ({ sizeBytes: 5 * nowMs * index, ...move }));
    const reports = new Map([[4, { elapsedMs: 1, directories: [], partitions, copies }]]);
    atOnce(memory.load.update(world.image, reports, { weight: 1, idleRate: 10 }));
    progress.update(world.image, { nowMs, patienceMs: 10 });
  }
  expect(progress.obstacles).toMatchObject([{ needsOperator: false, examples: ["t-0"] }]);
});
