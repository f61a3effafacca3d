import { loadConfig } from "@moldau/config";
import { CLOSED_WITHOUT_BYTES } from "@moldau/net";
import { createTestTelemetry } from "@moldau/telemetry";
import { CloseConnection } from "../requests/channel";
import { clientLimits } from "./connection-limits";
import { ConnectionRecords } from "./connection-records";

it("counts ends and refusals of connections by reason, and exposes the memory that clients take", async () => {
  const telemetry = createTestTelemetry();
  const records = new ConnectionRecords(telemetry);
  const connection = { remoteAddress: "10.0.0.1", localPort: 9092 };
  for (let i = 0; i < 3; i++) records.closed(connection, "the client closed it", "client");
  records.failed(connection, new CloseConnection("malformed"));
  records.closed(connection, "malformed", "refused_request");
  records.refused("10.0.0.1", 9092, "too many", "max_connections_per_ip");
  records.follow({ connections: new Set(), queuedBytes: 300 }, 1000, ["SSL"]);
  const text = await telemetry.metrics.render();
  expect(text).toContain('connection_count{listener="SSL"} 0');
  expect(text).toContain('moldau_gateway_connections_closed_total{reason="client"} 3');
  expect(text).toContain('moldau_gateway_connections_closed_total{reason="refused_request"} 1');
  expect(text).toContain('moldau_gateway_connections_refused_total{reason="max_connections_per_ip"} 1');
  expect(text).toMatch(/memorypoolused 300\n[^]*memorypoolavailable 700\n/);
  records.stop();
});

it("warns of a failed handshake, but not of a connection that only tests a TLS port", () => {
  const telemetry = createTestTelemetry();
  const warn = jest.spyOn(telemetry.log, "warn");
  const records = new ConnectionRecords(telemetry);
  for (const reason of [CLOSED_WITHOUT_BYTES, "no shared cipher"])
    records.refused("10.0.0.1", 9093, reason, "tls_handshake");
  records.stop();
  expect(warn.mock.calls).toMatchObject([[{ reason: "no shared cipher" }, "connection rejected"]]);
});

it("takes limits from Kafka's keys, where -1 means the default or never", () => {
  const limits = (overrides: Record<string, string>) =>
    clientLimits(loadConfig({ overrides: new Map(Object.entries(overrides)) }));
  expect(limits({})).toMatchObject({ maxQueuedBytes: 268_435_456, maxIdleMs: 600_000, maxStallMs: 60_000 });
  expect(limits({ "queued.max.request.bytes": "5000", "connections.max.idle.ms": "-1" })).toMatchObject({
    maxQueuedBytes: 5000,
    maxIdleMs: Infinity,
  });
});
