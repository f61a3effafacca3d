import assert from "node:assert/strict";
import { type Admin, createAdmin } from "@moldau/client";
import { eventually, until } from "../../support/cluster";
import { checkLargeCluster } from "./large-cluster";
import { CONTROLLER, PATIENCE, Site } from "./site";
import { PARTITIONS, TOPIC, Workload } from "./workload";

const THROTTLE = "moldau.balancer.throttle.bytes.per.second";
const MEASURED_ROUNDS = 30;

test("planner with 100,000 partitions", () => console.log(checkLargeCluster()));

describe("processes", () => {
  let site: Site;
  let admin: Admin;
  let workload: Workload;

  beforeAll(async () => {
    site = new Site({
      "moldau.balancer.mode": "full",
      "moldau.balancer.repair.after.ms": 5_000,
      "min.insync.replicas": 2,
      // A throttle lets the first fetch through, which must not complete a copy.
      "replica.fetch.max.bytes": 32_768,
    });
    await site.start(CONTROLLER);
    await Promise.all([1, 2, 3, 4].map((id) => site.start(id)));
    admin = createAdmin({ bootstrap: site.bootstrap });
    await admin.createTopic({ name: TOPIC, partitions: PARTITIONS, replicationFactor: 3 });
    workload = new Workload(site.bootstrap);
    await rounds(MEASURED_ROUNDS);
  });
  afterAll(async () => {
    await Promise.allSettled([workload?.stop(), admin?.close()]);
    await site.close();
  });

  function rounds(count: number): Promise<unknown> {
    const wanted = workload.rounds + count;
    return until("the producer makes progress", () => workload.rounds >= wanted, PATIENCE);
  }

  /** Every partition has three replicas on these brokers, and all are in sync. */
  async function assertWhole(brokers: readonly number[]): Promise<void> {
    const partitions = (await admin.describeTopics()).flatMap((topic) => topic.partitions);
    const wrong = partitions.filter(
      ({ replicas, isr }) => replicas.length !== 3 || isr.filter((id) => brokers.includes(id)).length !== 3,
    );
    assert.deepEqual(wrong, []);
  }

  const setThrottle = (value: string | null) => admin.alterConfigs({ type: "broker", name: "" }, { [THROTTLE]: value });

  test("a killed broker's replicas are replaced without a command", async () => {
    await site.stop(2, "SIGKILL");
    await eventually(() => assertWhole([1, 3, 4]), PATIENCE);
    assert.match(await site.moldau("balancer status --all"), /finished +broker 2 is lost/);
  });

  test("a new broker gets its share of the traffic without a command", async () => {
    await site.start(5);
    const brokers = [1, 3, 4, 5];
    // The brokers' own counters are independent of the balancer's figures.
    const counted = () => Promise.all(brokers.map((id) => site.metric(id, /_bytesin_total\{.*"orders"/)));
    const shares = await eventually(async () => {
      const moves = () => site.metric(CONTROLLER, /^moldau_balancer_moves_total/);
      const movesBefore = await moves();
      const before = await counted();
      await rounds(MEASURED_ROUNDS);
      const bytes = (await counted()).map((after, index) => after - before[index]!);
      const percents = bytes.map((each) => (100 * each * bytes.length) / bytes.reduce((sum, one) => sum + one));
      assert(
        percents.every((each) => Math.abs(each - 100) <= 20),
        `traffic in percent of the mean: ${percents.join(", ")}`,
      );
      assert.equal(await moves(), movesBefore, "the balancer has not come to rest");
      await assertWhole(brokers);
      return percents.map(Math.round);
    }, PATIENCE);
    console.log(`traffic in percent of the mean: ${shares.join(", ")}\n${await site.moldau("balancer status")}`);
  });

  test("a throttled decommission reports its obstacle, survives the controller, and can be cancelled", async () => {
    assert.match(await site.moldau("balancer mode advise"), /^advise/);
    await setThrottle("1");
    assert.match(await site.moldau("broker decommission 3 --no-wait"), /gets no new replicas/);
    assert.match(await site.moldau("broker decommission 4"), /cannot be drained.*add a broker.*status 1$/s);
    await until("moves have started", async () => (await admin.listReassignments()).length > 0, PATIENCE);
    await site.stop(CONTROLLER, "SIGKILL");
    await site.start(CONTROLLER);
    await until(
      "the copies have stalled",
      () => site.metric(CONTROLLER, /^moldau_balancer_obstacles.*drain/),
      PATIENCE,
    );
    assert.match(await site.moldau("cluster health"), /broker 3 is being decommissioned.*not catching up/s);
    assert.match(await site.moldau("broker decommission 3 --cancel"), /accepts replicas again/);
    await eventually(() => assertWhole([1, 3, 4, 5]), PATIENCE);
    await setThrottle(null);
  });

  test("decommissioned brokers get no new topics, and are unregistered after their stop", async () => {
    await admin.decommissionBroker(3);
    await admin.createTopic({ name: "later", partitions: 8, replicationFactor: 3 });
    const [later] = await admin.describeTopics(["later"]);
    assert(later!.partitions.every(({ replicas }) => !replicas.includes(3)));
    assert.match(await site.moldau("broker decommission 2"), /broker 2 is empty and unregistered\nstatus 0$/);
    assert.match(await site.moldau("broker decommission 3"), /broker 3 is empty; stop it.*\nstatus 0$/);
    await site.stop(3, "SIGTERM");
    await until(
      "broker 3 is unregistered",
      async () => (await admin.describeNodes()).nodes.every(({ nodeId }) => nodeId !== 3),
      PATIENCE,
    );
    await eventually(() => assertWhole([1, 4, 5]), PATIENCE);
  });

  test("no record is lost, and no throttle is left", async () => {
    await workload.stop();
    await workload.verify(admin);
    const resources = [{ type: "topic", name: TOPIC } as const, { type: "broker", name: "1" } as const];
    const entries = (await Promise.all(resources.map((each) => admin.describeConfigs(each)))).flat();
    assert.deepEqual(
      entries.filter(({ name, isDefault }) => name.includes("throttle") && !isDefault),
      [],
    );
    console.log(`${workload.rounds * PARTITIONS} acknowledged records were read once each, in order`);
  });
});
