import { DynamicConfig, loadConfig } from "@moldau/config";
import type { DivideQuotasRequest } from "@moldau/contracts";
import type { RoleContext } from "@moldau/host";
import { QuotaShares, ShareLedger } from "@moldau/quotas";
import { createTestTelemetry } from "@moldau/telemetry";
import { ConnectionQuotas } from "../connections/connection-quotas";
import type { Call } from "../requests/call";
import { ClientQuotas } from "./client-quotas";
import { ClusterQuotas } from "./cluster-quotas";

const limits = {
  producer_byte_rate: 1e6,
  consumer_byte_rate: 1e6,
  request_percentage: 20,
  connection_creation_rate: 50,
};
type Key = keyof typeof limits;

beforeEach(() => jest.useFakeTimers({ now: 0 }));
afterEach(() => jest.useRealTimers());

/** Gateways with one quota in virtual time. Amounts are in seconds of the quota, and rates in multiples of it. */
function cluster(key: Key, count: number, scope = "cluster") {
  const clock = { monotonicMs: () => Date.now() };
  const entity = new Map([[key === "connection_creation_rate" ? "ip" : "user", null]]);
  const image = {
    clientQuotas: new Map([["", { entity, values: new Map([[key, limits[key]]]) }]]),
    brokers: new Map(Array.from({ length: count }, (_, id) => [id, { roles: ["gateway"] }])),
  };
  const state = { ledger: new ShareLedger(0) as ShareLedger | undefined, reports: 0, throttleMsMax: 0 };
  const divideQuotas = ({ nodeId, demands }: DivideQuotasRequest) => {
    state.reports++;
    const grants = state.ledger?.report(nodeId, demands, Date.now());
    return grants ? Promise.resolve({ errorCode: 0, grants }) : Promise.reject(new Error("no controller"));
  };
  const config = new DynamicConfig(loadConfig({ overrides: new Map([["moldau.quota.scope", scope]]) }));
  const shared = {
    config,
    clock,
    observer: { image },
    peers: { controller: () => ({ divideQuotas }) },
    telemetry: createTestTelemetry(),
  };
  const gateways = [...image.brokers.keys()].map((nodeId) => {
    jest.advanceTimersByTime(310);
    const shares = new QuotaShares();
    const reports = new ClusterQuotas({ nodeId, ...shared } as unknown as RoleContext<"gateway">, shares);
    const quotas = new ClientQuotas(config, clock, shares);
    quotas.follow(image);
    return { reports, quotas, connections: new ConnectionQuotas(config, clock, () => image, shares), served: 0 };
  });

  function request(gateway: (typeof gateways)[number], amount: number): number {
    const { quotas, connections } = gateway;
    const length = amount * limits[key];
    const call = {
      user: "alice",
      clientId: "app",
      client: {},
      body: { length },
      workMs: 10 * length,
      channel: { mute: () => undefined },
    } as unknown as Call;
    const throttleMs = {
      producer_byte_rate: () => quotas.countProduce(call),
      consumer_byte_rate: () => quotas.countFetch(call, length),
      request_percentage: () => quotas.produceThrottleMs(call, 0),
      connection_creation_rate: () => connections.arrived("192.0.2.7", "PLAINTEXT").afterMs,
    }[key]();
    if (throttleMs === 0 || key === "producer_byte_rate" || key === "request_percentage") gateway.served += amount;
    state.throttleMsMax = Math.max(state.throttleMsMax, throttleMs);
    return throttleMs;
  }

  /** Each gateway has one client that tries to reach its rate. Returns the rates that they got. */
  const nextMs = gateways.map(() => 0);
  async function load(rates: readonly number[], seconds: number, amount = 0.02): Promise<number[]> {
    for (const gateway of gateways) gateway.served = 0;
    for (let step = 0; step < seconds * 200; step++) {
      rates.forEach((rate, i) => {
        if (rate > 0 && nextMs[i]! <= Date.now())
          nextMs[i] = Date.now() + Math.max((1000 * amount) / rate, request(gateways[i]!, amount));
      });
      jest.advanceTimersByTime(5);
      await Promise.resolve();
    }
    return gateways.map(({ served }) => served / seconds);
  }
  return { state, gateways, load };
}

const sum = (rates: number[]) => rates.reduce((a, b) => a + b);
function expectQuota(rates: number[]): void {
  expect(sum(rates)).toBeGreaterThan(0.8);
  expect(sum(rates)).toBeLessThan(1.2);
}

it.each(Object.keys(limits) as Key[])("%s holds under skewed load, a failover and a shift of the load", async (key) => {
  const { state, load } = cluster(key, 3);
  const skewed = [4, 0.2, 0.05];
  expectQuota(await load(skewed, 15));
  const steady = await load(skewed, 10);
  expectQuota(steady);
  expect(steady.slice(1)).toEqual([expect.closeTo(0.2), expect.closeTo(0.05)]);
  state.ledger = undefined;
  expectQuota(await load(skewed, 10));
  state.ledger = new ShareLedger(Date.now());
  expectQuota(await load(skewed, 3));
  expectQuota(await load([0, 4, 4], 10));
  expectQuota(await load([4, 4, 4], 10));
  state.ledger = new ShareLedger(Date.now());
  expectQuota(await load([4, 4, 4], 3));
});

it("each gateway allows the whole quota by default", async () => {
  const { state, load } = cluster("producer_byte_rate", 3, "gateway");
  expect(sum(await load([4, 4, 4], 10))).toBeGreaterThan(3);
  expect(state.reports).toBe(0);
});

it.each(["producer_byte_rate", "consumer_byte_rate"] as const)("%s holds for batches above a share", async (key) => {
  const { load } = cluster(key, 3);
  expectQuota(await load([4, 4, 4], 40, 1));
});

it("a client at one of 20 gateways gets its quota without a long wait, and costs no reports once it is idle", async () => {
  const { state, load } = cluster("producer_byte_rate", 20);
  expectQuota(await load([4], 20, 1));
  expect(state.throttleMsMax).toBeLessThan(3_000);
  await load([], 15);
  state.reports = 0;
  await load([], 3);
  expect(state.reports).toBe(0);
});

it("the share of a lost gateway goes to the others", async () => {
  const { gateways, load } = cluster("producer_byte_rate", 2);
  await load([4, 4], 5);
  gateways[1]!.reports.stop();
  await load([4], 6);
  expectQuota(await load([4], 5));
});

it("gateways that never reach a controller divide the quota equally", async () => {
  const { state, load } = cluster("producer_byte_rate", 3);
  state.ledger = undefined;
  expectQuota(await load([4, 4, 4], 20));
});

it("consumers that share a quota at one gateway take turns, also after one has left", () => {
  const { quotas } = cluster("consumer_byte_rate", 1).gateways[0]!;
  const consumers = [0, 1, 2, 3, 4].map((id) => ({ id, nextMs: 0, megabytes: 0, mute: () => undefined }));
  for (let step = 0; step < 4_000; step++) {
    if (step === 10) consumers.pop();
    for (const channel of consumers.filter(({ nextMs }) => nextMs <= Date.now())) {
      const call = { user: "alice", client: {}, clientId: "app", channel } as unknown as Call;
      const bytes = quotas.fetchBytesMax(call);
      const throttleMs = quotas.countFetch(call, bytes);
      channel.nextMs = Date.now() + throttleMs;
      if (throttleMs === 0) channel.megabytes += bytes / 1e6;
    }
    jest.advanceTimersByTime(10);
  }
  const rates = consumers.map(({ megabytes }) => megabytes / 40);
  expectQuota(rates);
  expect(Math.min(...rates)).toBeGreaterThan(0.2);
});
