import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until } from "@moldau/e2e-support";
import { loadConfig } from "@moldau/config";
import {
  chooseFreePorts,
  type ClusterShape,
  planTopology,
  type HostContext,
  type Role,
  type RoleContext,
  startHost,
} from "@moldau/host";
import { brokerRole } from "@moldau/roles-broker";
import { controllerRole } from "@moldau/roles-controller";
import { coordinatorRole } from "@moldau/roles-coordinator";
import { createGatewayRole } from "@moldau/roles-gateway";
import { createTestTelemetry } from "@moldau/telemetry";

const dataDir = mkdtempSync(join(tmpdir(), "moldau-stop-"));
afterAll(() => rmSync(dataDir, { recursive: true, force: true }));

it("a node with several roles serves clients until its leaders and shards have moved", async () => {
  const steps: string[] = [];
  const watched = (role: Role): Role => ({
    name: role.name,
    // The host gives every role the same stubs.
    async start(context: RoleContext) {
      const running = await role.start(context as HostContext);
      const noting = (step: "drain" | "stop") => () => {
        steps.push(`${step} ${role.name}`);
        return running[step]();
      };
      return { ...running, drain: noting("drain"), stop: noting("stop") };
    },
  });
  const roles = [controllerRole, brokerRole, coordinatorRole, createGatewayRole()].map(watched);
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
    roles: plan.roles.map((name) => roles.find((role) => role.name === name)!),
  }));
  const host = await startHost({ nodes, telemetry: createTestTelemetry(), onFatal: (error) => console.error(error) });
  await until(() => host.notReady().length === 0);
  await host.stop();
  const order = ["gateway", "coordinator", "broker", "controller"];
  expect(steps).toEqual(["drain", "stop"].flatMap((step) => order.map((role) => `${step} ${role}`)));
});
