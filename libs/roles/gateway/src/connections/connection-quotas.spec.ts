import { loadConfig } from "@moldau/config";
import { until } from "@moldau/e2e-support";
import { applyRecords, emptyImage, record } from "@moldau/metadata";
import { createMetrics } from "@moldau/telemetry";
import { ConnectionQuotas } from "./connection-quotas";

function start(config: Record<string, string> = {}) {
  let image = emptyImage();
  const loaded = loadConfig({ overrides: new Map(Object.entries(config)) });
  const quotas = new ConnectionQuotas(loaded, { monotonicMs: () => 0 }, () => image);
  const set = (ip: string | null, value: number) => {
    const entity = [{ entityType: "ip", entityName: ip }];
    const change = record("ClientQuotaRecord", { entity, key: "connection_creation_rate", value, remove: value === 0 });
    image = applyRecords(image, [change], { offset: image.offset + 1, epoch: 1 }).image;
  };
  /** How many of a number of connections are accepted. */
  const served = (address: string, count: number) =>
    Array.from({ length: count }, () => quotas.arrived(address, "PLAINTEXT").kind).filter((kind) => kind === "accept")
      .length;
  return { quotas, set, served };
}

it("recognizes an address in all its forms", () => {
  const { set, served } = start();
  expect(served("127.0.0.1", 100)).toBe(100);
  set("127.0.0.1", 1);
  expect(served("::ffff:127.0.0.1", 15)).toBe(10);
  expect(served("127.0.0.1", 5)).toBe(0);
  expect(served("127.0.0.2", 50)).toBe(50);
  set("0:0:0:0:0:0:0:1", 2);
  expect(served("::1", 30)).toBe(20);
  set(null, 3);
  expect(served("10.0.0.1", 40)).toBe(30);
  // The default applies to it now; ten of its thirty connections were made already.
  set("127.0.0.1", 0);
  expect(served("127.0.0.1", 40)).toBe(20);
});

it("resolves a host name", async () => {
  const { set, served } = start();
  set("localhost", 1);
  // The first connection starts the name's resolution.
  served("10.0.0.1", 1);
  await until("the quota applies to an address", () => served("127.0.0.1", 1) + served("::1", 1) < 2);
  expect(Math.min(served("127.0.0.1", 50), served("::1", 50))).toBeLessThan(50);
});

it("delays connections above max.connection.creation.rate, and exposes their rate", async () => {
  const { quotas } = start({ "max.connection.creation.rate": "2" });
  const metrics = createMetrics();
  quotas.register(metrics);
  const waits = Array.from({ length: 22 }, () => quotas.arrived("127.0.0.1", "PLAINTEXT").afterMs);
  expect(waits.slice(0, 20)).toEqual(Array.from({ length: 20 }, () => 0));
  expect(waits.slice(20)).toEqual([500, 1000]);
  const told = await metrics.render();
  expect(told).toMatch(/kafka_server_socket_server_metrics_broker_connection_accept_rate 2\.2/);
  expect(told).toMatch(/connection_accept_rate\{listener="PLAINTEXT",ip=""\} 2\.2/);
  expect(told).toMatch(/_connection_accept_throttle_time\{listener="PLAINTEXT"\} 750/);
});
