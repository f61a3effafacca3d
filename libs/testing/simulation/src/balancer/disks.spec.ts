// The balancer in a cluster whose brokers have two disks each.
import { SeededRandom } from "@moldau/base";
import { violationsOf } from "@moldau/history";
import { ownMovesOf } from "@moldau/metadata";
import { replaceGlobals } from "../time/virtual-globals";
import { VirtualTime } from "../time/virtual-time";
import { World } from "../world";
import { drawBalancerPlan } from "./balancer-plan";
import { partitionsOf } from "./move-checks";

const TOTAL_BYTES = 1_000_000;
let restore: () => void;
afterEach(() => restore());

it("plans nothing while idle, relieves a full disk within its broker, and repairs a failed one", async () => {
  const time = new VirtualTime();
  restore = replaceGlobals(time, new SeededRandom(1));
  const plan = drawBalancerPlan(1);
  const keys = Object.entries({
    "log.dirs": "/a,/b",
    "moldau.balancer.mode": "repair",
    "moldau.balancer.throttle.bytes.per.second": "1000000",
  });
  const nodes = plan.nodes
    .filter(({ role, nodeId }) => role !== "broker" || nodeId <= 4)
    .map((node) => ({ ...node, config: new Map([...node.config, ...keys].filter(([key]) => key !== "broker.rack")) }));
  const world = new World({ ...plan, nodes, partitions: 4 }, time, { keepLines: false });
  const image = () => world.admin.client.observer.image;
  const until = async (condition: () => boolean) => {
    for (let looks = 0; looks < 100 && !condition(); looks++) await time.run(time.nowMs + 200);
    expect(condition()).toBe(true);
  };
  const { disk } = world.nodes.get(1)!;
  const orders = () => partitionsOf(image()).flatMap(({ topic, state }) => (topic === "orders" ? state : []));
  const countOn = (index: number) =>
    orders().filter(({ directories }) => directories.includes(image().brokers.get(1)!.logDirs[index]!)).length;
  const plans = () =>
    plan.controllers.reduce(
      (sum, id) => sum + world.nodes.get(id)!.counters.get("moldau_balancer_plans_total")!.value,
      0,
    );

  world.startNodes();
  await until(() => world.isReady);
  world.createTopics(() => undefined);
  await time.run(time.nowMs + 2_500);
  const plansBefore = plans();
  await time.run(time.nowMs + 2_000);
  expect([plansBefore > 0, plans()]).toEqual([true, plansBefore]);

  world.startProducer();
  await until(
    () => new Set(world.history.flatMap((event) => (event.type === "send" ? event.partition : []))).size === 4,
  );
  await time.run(time.nowMs + 500);
  const replicas = countOn(0) + countOn(1);
  expect(countOn(0)).toBeGreaterThan(0);
  disk.space = async (path) => ({ totalBytes: TOTAL_BYTES, usableBytes: TOTAL_BYTES * (path === "/a" ? 0.15 : 0.9) });
  await until(() => countOn(1) === replicas && ownMovesOf(image()).size === 0);

  disk.failing = (_, path) => (path.startsWith("/b") ? "EIO" : undefined);
  await until(() => orders().every(({ replicas, isr }) => !replicas.includes(1) && isr.length === 3));
  expect([...world.violations, ...violationsOf(world.history)]).toEqual([]);
});
