import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { loadConfig } from "@moldau/config";
import { chooseFreePorts, type ClusterShape, planTopology, type Role, startHost } from "@moldau/host";
import { createTestTelemetry } from "@moldau/telemetry";

const dataDir = mkdtempSync(join(tmpdir(), "moldau-first-start-"));
afterAll(() => rmSync(dataDir, { recursive: true, force: true }));

it("a new node is marked as needing certificates before its first role starts", async () => {
  const counts = { controllers: 1, brokers: 1, coordinators: 1, gateways: 1 };
  const shape = await chooseFreePorts<ClusterShape>({
    split: false,
    advertise: "self",
    dataDir,
    port: 0,
    overrides: new Map(),
    ...counts,
  });
  const nodes = planTopology(shape).map((plan) => ({
    nodeId: plan.nodeId,
    config: loadConfig({ overrides: plan.config }),
    roles: plan.roles.map((name): Role => ({ name, start: () => Promise.reject(new Error("interrupted")) })),
  }));
  const starting = startHost({ nodes, telemetry: createTestTelemetry(), onFatal: () => undefined });
  await expect(starting).rejects.toThrow("interrupted");
  const { config } = nodes.find(({ roles }) => roles.some(({ name }) => name === "broker"))!;
  expect(config.list("log.dirs").map((directory) => existsSync(join(directory, ".protected")))).toEqual([true]);
});
