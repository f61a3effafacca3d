import type { Uuid } from "@moldau/base";
import type { PartitionImage } from "@moldau/metadata";
import { IsrGate } from "./isr-gate";

/** The gate of broker 1, whose partitions are led by broker 2 and lack it in their ISR unless `partitions` say otherwise. */
function setUp(timeoutMs: number, partitions: Partial<PartitionImage>[]) {
  const world = { nowMs: 0, isRegistered: true, partitions, warnings: [] as string[] };
  const partition = (_topic: Uuid, index: number) =>
    ({ replicas: [1, 2], isr: [2], adding: [], leader: 2, ...world.partitions[index] }) as PartitionImage;
  const gate = new IsrGate({
    nodeId: 1,
    clock: { monotonicMs: () => world.nowMs },
    timeoutMs,
    image: () => (world.isRegistered ? { partition } : undefined),
    replicas: () => partitions.map((_, i) => ({ topicId: "t" as Uuid, partition: i, name: `orders-${i}` })),
    warn: (message) => world.warnings.push(message),
  });
  return { world, gate };
}

it("opens when all of its replicas are in sync, and stays open", () => {
  const { world, gate } = setUp(-1, [{ isr: [1, 2] }, {}]);
  gate.notReady();
  world.nowMs = 1e12;
  expect(gate.notReady()).toEqual(["1 of its replicas are not in sync yet, the first is orders-1"]);
  world.partitions[1] = { isr: [2, 1] };
  expect(gate.notReady()).toEqual([]);
  world.partitions[1] = {};
  expect(gate.notReady()).toEqual([]);
});

it("does not believe metadata from before its start", () => {
  const { world, gate } = setUp(1_000, [{ isr: [1, 2] }]);
  world.isRegistered = false;
  expect(gate.notReady()).toHaveLength(1);
});

it.each([
  ["has no leader", { leader: -1 }],
  ["is being moved here", { adding: [1] }],
  ["was moved away", { replicas: [2, 3] }],
])("does not wait for a partition that %s", (_name, partition) => {
  expect(setUp(-1, [partition]).gate.notReady()).toEqual([]);
});

it("gives up after its limit with one warning", () => {
  const { world, gate } = setUp(1_000, [{}]);
  const at = (nowMs: number) => Object.assign(world, { nowMs }) && gate.notReady().length;
  expect([5_000, 5_999, 6_000, 7_000].map(at)).toEqual([1, 1, 0, 0]);
  expect(world.warnings).toEqual([expect.stringContaining("orders-0")]);
});

it.each([
  ["another follower keeps up", [{ replicas: [1, 2, 3], isr: [2, 3] }, { isr: [1, 2] }], 1],
  ["it is behind two leaders", [{}, { replicas: [1, 3], leader: 3, isr: [3] }], 1],
  ["one leader has lost all followers", [{ replicas: [1, 2, 3] }, {}], 0],
])("with inSync, judges a later lag when %s", (_name, later, reasons) => {
  const { world, gate } = setUp(-1, [{ isr: [1, 2] }, { isr: [1, 2] }]);
  expect(gate.notReady({ inSync: true })).toEqual([]);
  world.partitions = later;
  expect(gate.notReady()).toEqual([]);
  expect(gate.notReady({ inSync: true })).toHaveLength(reasons);
});
