import { SeededRandom } from "@moldau/base";
import {
  anchoredGateway,
  clientPlanOf,
  clientPlanRecords,
  applyRecords,
  LOAD_REPORT_INTERVAL_MS,
  NO_CLIENT_PLAN,
  poolMarker,
  routeKey,
} from "@moldau/metadata";
import { imageWith } from "../testing/gateways";
import { planClients } from "./plan-clients";
import { PoolBalance } from "./pool-balance";
import { type LoadedGateway, meanOf, type RouteLoad } from "./pool-load";

function gateway(nodeId: number, routes: RouteLoad[], rest: Partial<LoadedGateway> = {}): LoadedGateway {
  const sum = (field: "load" | "connections") => routes.reduce((all, route) => all + route[field], 0);
  return {
    nodeId,
    rack: null,
    routes,
    total: sum("load"),
    connections: sum("connections"),
    shared: 0,
    sharedAddress: "",
    ...rest,
  };
}

const clients = (length: number, load = () => 1) =>
  Array.from({ length }, (_, share) => ({ share, brokerId: 1, load: load(), connections: 1 }));
const planFor = (...gateways: LoadedGateway[]) =>
  planClients({ gateways, brokerIds: [1], plan: NO_CLIENT_PLAN, rackOf: () => "a", isUneven: () => true });

it("evens out 100 unequal clients of one broker with one plan", () => {
  for (let seed = 1; seed <= 200; seed++) {
    const random = new SeededRandom(seed);
    const count = 2 + (seed % 7);
    const routes = clients(100, () => 1 + 9 * random.next());
    const homes = routes.map(() => Math.floor(count * random.next() ** 2));
    const placed = (pins = NO_CLIENT_PLAN.pins) =>
      Array.from({ length: count }, (_, id) =>
        gateway(
          id,
          routes.filter((route, i) => (pins[routeKey(route)] ?? homes[i]) === id),
        ),
      );
    const mean = gateway(0, routes).total / count;
    for (const { total } of placed(planFor(...placed())?.pins)) expect(Math.abs(total / mean - 1)).toBeLessThan(0.2);
  }
});

it.each([
  ["a few quiet clients", gateway(0, clients(10))],
  [
    "one heavy connection",
    gateway(
      0,
      clients(1, () => 5_000),
    ),
  ],
  ["clients of the only gateway in the broker's rack", gateway(0, clients(100), { rack: "a" })],
])("does not move %s", (_what, busy) => expect(planFor(busy, gateway(1, []))).toBeUndefined());

it("leaves no client with all its brokers at one gateway", () => {
  const routes = (brokerId: number, load: number) => clients(40, () => load).map((route) => ({ ...route, brokerId }));
  const pool = { brokerIds: [1, 2, 3], plan: NO_CLIENT_PLAN, rackOf: () => null, isUneven: () => true };
  expect(planClients({ ...pool, gateways: [gateway(0, routes(1, 9)), gateway(1, routes(2, 1))] })).toBeUndefined();
  const gateways = [gateway(0, [...routes(1, 9), ...routes(2, 9)], { total: 5_000 }), gateway(1, routes(3, 1))];
  const shares = Object.keys(planClients({ ...pool, gateways })!.pins).map((key) => parseInt(key));
  expect(shares).toEqual(routes(1, 9).map(({ share }) => share));
});

it("moves a part of the clients that cannot be told apart", () => {
  const crowd = gateway(0, [{ share: 7, brokerId: 1, load: 100, connections: 100 }]);
  expect(planFor(crowd, gateway(1, []))).toEqual({
    pins: {},
    crowds: [7],
    sheds: { 0: 0.5 },
    crowdMove: { share: 7, brokerId: 1, gatewayId: 1 },
  });
});

it("splits a light crowd if the moves of heavier ones would only swap their loads", () => {
  const swapping = (brokerId: number) =>
    Array.from({ length: 20 }, (_, share) => ({ share, brokerId, load: 200, connections: 10, following: 10 }));
  const light = { share: 99, brokerId: 1, load: 190, connections: 10 };
  const gateways = [gateway(0, [...swapping(1), light], { total: 5_000 }), gateway(1, swapping(2))];
  const plan = { ...NO_CLIENT_PLAN, crowds: gateways[0]!.routes.map(({ share }) => share) };
  const pool = { gateways, plan, brokerIds: [1, 2], rackOf: () => null, isUneven: () => true };
  expect(planClients(pool)?.crowdMove).toEqual({ share: 99, brokerId: 1, gatewayId: 1 });
});

it("moves a crowd only among the gateways of its broker's rack", () => {
  const crowd = (load: number) => [{ share: 7, brokerId: 1, load, connections: load }];
  const gateways = [gateway(0, crowd(100), { rack: "a" }), gateway(1, [], { rack: "a" }), gateway(2, crowd(300))];
  expect(planFor(...gateways)?.sheds).toEqual({ 0: 0.5 });
});

/** Adds gateways to the two that 96 clients of one share use, and carries out plans until the pool is even. Returns their number. */
function plansForCrowd(seed: number, sizes: { gateways: number; brokers: number; following: number }): number {
  const random = new SeededRandom(seed);
  const brokerIds = Array.from({ length: sizes.brokers }, (_, id) => id);
  const empty = Array.from({ length: sizes.gateways }, (_, id) => gateway(id, []));
  const otherLoads = empty.map(() => (random.next() * 15 * sizes.brokers) / sizes.gateways);
  const pool = { brokerIds, rackOf: () => null, isUneven: () => true, plan: { ...NO_CLIENT_PLAN, crowds: [7] } };
  const addresses = (gateways: LoadedGateway[], anchor: { brokerId: number; gatewayId: number }) =>
    brokerIds.map((id) => anchoredGateway({ ...pool, gateways }, anchor, id)!.nodeId);
  const crowd = Array.from({ length: 96 }, (_, i) => ({
    follows: i < sizes.following,
    at: addresses(empty.slice(0, 2), { brokerId: 0, gatewayId: Math.floor(2 * random.next()) }),
  }));
  const clientsAt = (nodeId: number, brokerId: number) => crowd.filter(({ at }) => at[brokerId] === nodeId);
  const reportOf = ({ nodeId }: LoadedGateway) => {
    const routes = brokerIds.flatMap((brokerId) => {
      const here = clientsAt(nodeId, brokerId);
      const following = here.filter(({ follows }) => follows).length;
      return here.length === 0 ? [] : { share: 7, brokerId, load: here.length, connections: here.length, following };
    });
    return gateway(nodeId, routes, { total: gateway(nodeId, routes).total + otherLoads[nodeId]! });
  };
  for (let plans = 0; plans < 20; plans++) {
    const gateways = empty.map(reportOf);
    if (gateways.every(({ total }) => Math.abs(total / meanOf(gateways) - 1) < 0.18)) return plans;
    const { sheds = {}, crowdMove } = planClients({ ...pool, gateways }) ?? {};
    for (const [nodeId, fraction] of Object.entries(sheds)) {
      const leaves = (_: unknown, i: number) => Math.round(i * fraction) !== Math.round((i + 1) * fraction);
      for (const client of clientsAt(Number(nodeId), crowdMove!.brokerId).filter(leaves)) {
        if (client.follows) client.at = addresses(gateways, crowdMove!);
        else client.at[crowdMove!.brokerId] = crowdMove!.gatewayId;
      }
    }
  }
  return Infinity;
}

describe.each([0, 32, 64, 96])("a crowd in which %i clients reconnect to all brokers after a move", (following) => {
  it.each([3, 4, 5, 6, 8])("is even on %i gateways after as many plans at most", (gateways) => {
    for (const brokers of [1, 2, 3, 5, 6])
      for (let seed = 1; seed <= 10; seed++)
        expect(plansForCrowd(seed, { gateways, brokers, following })).toBeLessThanOrEqual(gateways);
  });
});

it("sheds the excess behind a load balancer", () => {
  const behind = (nodeId: number, total: number) =>
    gateway(nodeId, [], { total, shared: total, connections: total, sharedAddress: "lb" });
  expect(planFor(behind(0, 80), behind(1, 40))?.sheds).toEqual({ 0: 0.25 });
});

it.each([
  ["plans rarely if the moves do not help", 2, 23],
  ["does not plan while a gateway is silent", 3, 0],
])("%s", (_what, length, plansInAnHour) => {
  const image = imageWith(...Array.from({ length }, () => ({ markers: [poolMarker("")] })));
  const balance = new PoolBalance("");
  let plans = 0;
  for (let nowMs = 0; nowMs < 3_600_000; nowMs += LOAD_REPORT_INTERVAL_MS)
    for (const load of [gateway(0, clients(40)), gateway(1, [])])
      if (balance.report(image, load.nodeId, load, nowMs)) plans++;
  expect(plans).toBe(plansInAnHour);
});

/** Runs a pool for an hour. `loadOf` is a gateway's load as a multiple of the usual one. Returns the seconds of the plans. */
function plansOf(length: number, loadOf: (nodeId: number, seconds: number) => number): number[] {
  const image = imageWith(...Array.from({ length }, () => ({ markers: [poolMarker("")] })));
  const balance = new PoolBalance("");
  const plans: number[] = [];
  for (let nowMs = 0; nowMs < 3_600_000; nowMs += LOAD_REPORT_INTERVAL_MS) {
    for (let nodeId = 0; nodeId < length; nodeId++) {
      const load = loadOf(nodeId, nowMs / 1_000);
      const routes = clients(20, () => load).map((route) => ({ ...route, share: route.share + 20 * nodeId }));
      if (balance.report(image, nodeId, gateway(nodeId, routes), nowMs)) plans.push(nowMs / 1_000);
    }
  }
  return plans;
}

it("does not move clients for an imbalance of 7 %, although single reports deviate by up to a quarter more", () => {
  for (let seed = 1; seed <= 5; seed++) {
    const random = new SeededRandom(seed);
    expect(plansOf(5, (nodeId) => [1.07, 1, 1, 1, 0.93][nodeId]! + (random.next() - 0.5) / 2)).toEqual([]);
  }
});

it.each<[string, (nodeId: number, seconds: number) => number]>([
  ["a steady imbalance of 9 %", (nodeId) => (nodeId === 0 ? 1.09 : 0.91)],
  ["a burst of half a minute", (nodeId, seconds) => (nodeId === 0 && seconds > 600 && seconds < 630 ? 9 : 1)],
  ["bursts that alternate", (nodeId, seconds) => (seconds > 300 && Math.floor(seconds / 45) % 2 === nodeId ? 3 : 1)],
])("does not move clients for %s", (_what, loadOf) => expect(plansOf(2, loadOf)).toEqual([]));

it.each([
  [2, 0.1],
  [3, 0.15],
  [6, 0.18],
])("moves the clients of %i gateways once one deviates by more than %f of the mean", (length, threshold) => {
  const plansAt = (deviation: number) => plansOf(length, (nodeId) => [1 + deviation, 1 - deviation][nodeId] ?? 1);
  expect(plansAt(threshold - 0.01)).toEqual([]);
  expect(plansAt(threshold + 0.01)).not.toEqual([]);
});

it("gives each gateway its share of 200 clients within 5 % of them, wherever a hash has put them", () => {
  let unevenAtFirst = 0;
  for (let seed = 1; seed <= Number(process.env.ASSIGNMENT_SEEDS ?? 42); seed++) {
    const random = new SeededRandom(seed);
    const below = (end: number) => Math.floor(end * random.next());
    const [length, brokers] = [2 + (seed % 7), 1 + (seed % 3)];
    const counts = Map.groupBy(Array.from({ length: 200 }), () => below(256));
    const routes = [...counts].flatMap(([share, { length: connections }]) => {
      const first = below(length);
      return Array.from({ length: brokers }, (_, i) => {
        const home = i === 0 ? first : (first + 1 + below(length - 1)) % length;
        return { share, brokerId: 100 + i, load: connections, connections, home };
      });
    });
    let image = imageWith(...Array.from({ length }, () => ({ markers: [poolMarker("")] })));
    const reports = () => {
      const { pins } = clientPlanOf(image, "");
      const placed = Map.groupBy(routes, (route) => pins[routeKey(route)] ?? route.home);
      return Array.from({ length }, (_, nodeId) => gateway(nodeId, placed.get(nodeId) ?? []));
    };
    const deviation = () => Math.max(...reports().map(({ total }) => Math.abs(total / brokers - 200 / length)));
    if (deviation() > 10) unevenAtFirst++;
    const balance = new PoolBalance("");
    for (let nowMs = 0; nowMs < 30_000; nowMs += LOAD_REPORT_INTERVAL_MS) {
      for (const load of reports()) {
        const plan = balance.report(image, load.nodeId, load, nowMs);
        if (plan)
          image = applyRecords(image, clientPlanRecords(image, "", plan), { offset: image.offset + 1, epoch: 1 }).image;
      }
    }
    expect({ seed, isEven: deviation() <= 10 }).toEqual({ seed, isEven: true });
  }
  expect(unevenAtFirst).toBeGreaterThan(0);
});

it("moves clients once a large imbalance has lasted, and sooner after a change of the gateways", () => {
  const from = (startSeconds: number) =>
    plansOf(2, (nodeId, seconds) => (nodeId === 0 && seconds >= startSeconds ? 2 : 1))[0]! - startSeconds;
  expect(from(0)).toBeLessThan(30);
  expect(from(600)).toBeGreaterThan(60);
  expect(from(600)).toBeLessThan(120);
});

it("finishes a correction below the threshold that began it", () => {
  const deviationAt = (seconds: number) => (seconds < 25 ? 0.4 : seconds < 40 ? 0.08 : 0.05);
  expect(plansOf(2, (nodeId, seconds) => 1 + (nodeId === 0 ? 1 : -1) * deviationAt(seconds))).toEqual([21, 30, 39]);
});
