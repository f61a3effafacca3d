import assert from "node:assert/strict";
import { createAdmin } from "@moldau/client";
import { simulateDelay } from "@moldau/e2e-support";
import { eventually } from "../../support/cluster";
import { Application, LIBRARIES } from "./application";
import { startLoadBalancer } from "./load-balancer";
import { bootstrapOf, metricOf, type Node, PATIENCE, type Site } from "./site";

/** With one consumer for each library, these are 100 clients. */
const PRODUCERS = [33, 32, 32];
const PARTITIONS = 3;
const RATE = 2;
/** The consumers fetch twice a second, so that no client outweighs a gateway's share. */
const FETCH_MIN_BYTES = 1_000_000;
const GOAL = { deviationPercent: 20, withinMs: 120_000, windowMs: 9_000 };

/** Each scenario has a pool of the same name. In `same-id`, no gateway can tell the producers apart. */
export const SCENARIOS = ["direct", "same-id", "load-balancer"] as const;

/** Scales a pool from 2 gateways to 6, and with kills to 1. The coordinator is killed and replaced too. */
export async function checkScaling(site: Site, pool: (typeof SCENARIOS)[number]): Promise<string> {
  const gateways: Node[] = [];
  const front = pool === "load-balancer" ? bootstrapOf([await startLoadBalancer(gateways)]) : undefined;
  const keys = { "moldau.gateway.pool": pool, ...(front && { "advertised.listeners": `SASL_SSL://${front}` }) };
  const add = (length: number) =>
    Promise.all(Array.from({ length }, async () => gateways.push(await site.start("gateway", keys))));
  const admin = createAdmin(site.client());
  const applications = LIBRARIES.map((library) => new Application(library, { site, topic: `${pool}-${library}` }));
  const progress = () => Promise.all(applications.map((each) => each.acknowledges(200)));
  const errors = () => applications.flatMap((each) => each.errors);
  const assertNoErrors = () => assert.deepEqual(errors(), []);
  try {
    await add(2);
    const bootstrap = front ?? bootstrapOf(gateways);
    for (const [i, application] of applications.entries()) {
      const name = `${pool}-${application.library}`;
      await admin.createTopic({ name, partitions: PARTITIONS });
      await application.consume(bootstrap, name, FETCH_MIN_BYTES);
      const ids = Array.from({ length: PRODUCERS[i]! }, (_, n) => (pool === "same-id" ? "till" : `${name}-${n}`));
      await application.produce(bootstrap, { rate: RATE, ids });
    }
    await progress();
    await untilEven(gateways);
    await add(4);
    await untilEven(gateways);
    assertNoErrors();

    const former = site.coordinator;
    site.coordinator = await site.start("coordinator");
    await former.program.stop("SIGKILL");
    for (const [i, { program }] of gateways.slice(1).entries()) {
      const signal = i % 2 === 0 ? "SIGKILL" : "SIGTERM";
      await program.stop(signal);
      await progress();
      // kafkajs does not retry an interrupted authentication, which a gateway can prevent only if it is not killed.
      console.log(`  errors so far, after ${signal} of a gateway: ${errors().length}`);
    }
    await Promise.all(applications.map((each) => each.recovers(2 * PARTITIONS)));
    await Promise.all(applications.map((each) => each.finish()));
    assertNoErrors();
    assert.equal(await metricOf(site.gateway, "moldau_gateway_rack_bytes_total"), 0, "a client has left its pool");
    await eventually(async () => assert.equal(await metricOf(site.gateway, "moldau_node_absent"), 0), PATIENCE);
    const health = await site.moldau("cluster health");
    assert.match(health, /status 0$/);
    assert.doesNotMatch(health, /warning/);
    const records = applications.reduce((sum, { acknowledged }) => sum + acknowledged.size, 0);
    return `${pool}: all ${records} acknowledged records were consumed, no application saw an error, and the cluster is healthy`;
  } finally {
    await Promise.all([admin.close(), ...applications.map(({ program }) => program.stop("SIGKILL"))]);
    await Promise.all(gateways.map(({ program }) => program.stop()));
  }
}

/** The gateways' request counters are independent of the figures by which the controller balances. */
async function untilEven(gateways: readonly Node[]): Promise<void> {
  const counted = () =>
    Promise.all(gateways.map((each) => metricOf(each, "kafka_network_requestmetrics_requests_total")));
  const changedMs = performance.now();
  // The first window has the logins of the moved clients, so two in a row must be even.
  for (let evenWindows = 0; evenWindows < 2;) {
    const [sinceMs, before] = [performance.now() - changedMs, await counted()];
    await simulateDelay(GOAL.windowMs);
    const requests = (await counted()).map((after, i) => after - before[i]!);
    const mean = requests.reduce((sum, each) => sum + each) / requests.length;
    const percents = requests.map((each) => Math.round((100 * each) / mean));
    console.log(`  ${Math.round(sinceMs / 1_000)} s after the change, in percent of even: ${percents.join(", ")}`);
    evenWindows = percents.every((each) => Math.abs(each - 100) <= GOAL.deviationPercent) ? evenWindows + 1 : 0;
    assert(evenWindows > 0 || sinceMs < GOAL.withinMs, "the gateways are not even");
  }
}

export async function checkEmptyPool(site: Site): Promise<void> {
  const health = (pattern: RegExp) =>
    eventually(async () => assert.match(await site.moldau("cluster health"), pattern), PATIENCE);
  const keys = { "moldau.gateway.pool": "batch" };
  await (await site.start("gateway", keys)).program.stop("SIGKILL");
  await health(/pool batch has no running gateway.*status 1$/s);
  await site.start("gateway", keys);
  await health(/status 0$/);
}
