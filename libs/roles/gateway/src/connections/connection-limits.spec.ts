import { DynamicConfig, loadConfig } from "@moldau/config";
import { quietPeriod, until } from "@moldau/e2e-support";
import type { ConnectionLimits } from "@moldau/net";
import { clientLimits, followConnectionLimits } from "./connection-limits";

it("leaves the send buffer of a connection without TLS to the system, unless its key is set", () => {
  expect(clientLimits(loadConfig({}))).toMatchObject({ sendBufferBytes: -1, tlsSendBufferBytes: 262_144 });
  const overrides = new Map([["socket.send.buffer.bytes", "5000"]]);
  expect(clientLimits(loadConfig({ overrides }))).toMatchObject({ sendBufferBytes: 5_000, tlsSendBufferBytes: 5_000 });
});

it("follows changes at run time, and resolves host names", async () => {
  const config = new DynamicConfig(loadConfig({ overrides: new Map([["max.connections.per.ip", "7"]]) }));
  const told: ConnectionLimits[] = [];
  const stop = followConnectionLimits(config, (limits) => told.push(limits));
  expect(told[0]).toMatchObject({ maxConnections: 2_147_483_647, maxConnectionsPerIp: 7 });
  const set = (values: [string, string][]) => config.update({ own: new Map(values), clusterDefault: new Map() });
  set([
    ["max.connections", "5"],
    ["max.connections.per.ip.overrides", "10.0.0.1:3,localhost:9"],
  ]);
  await until("localhost is resolved", () =>
    ["127.0.0.1", "::1"].some((host) => told.at(-1)!.maxConnectionsOf.has(host)),
  );
  expect(told.at(-1)).toMatchObject({ maxConnections: 5, maxConnectionsPerIp: 7 });
  expect(told.at(-1)!.maxConnectionsOf.get("10.0.0.1")).toBe(3);
  const before = told.length;
  stop();
  set([]);
  await quietPeriod(20);
  expect(told).toHaveLength(before);
});
