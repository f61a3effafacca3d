// Compose itself reads compose.yaml; its services are then started as it says, in the order of their dependencies.
import { join } from "node:path";
import { eventually } from "../../../support/cluster";
import { delay, sh } from "../../chaos/cluster/machine";
import { check, root } from "../check";
import { type Container, startContainer, volume } from "../sandbox/container";
import { ask } from "../sandbox/http";
import { balance } from "../sandbox/load-balancer";
import type { Network } from "../sandbox/network";
import type { Task } from "../sandbox/sandbox";
import { moldauOf } from "./build-image";
import { generateAndCount, produceWithSchema } from "./http-services";

interface Service {
  command: string[] | null;
  environment: Record<string, string>;
  ports: { host_ip: string; published: string; target: number }[];
  volumes?: { source: string; target: string }[];
  healthcheck: { test: ["CMD", ...string[]] };
  depends_on?: Record<string, unknown>;
}

export async function checkCompose(task: Task, network: Network): Promise<void> {
  const model = await sh("docker-compose", "--file", join(root, "deploy/compose.yaml"), "config", "--format=json");
  const { services } = JSON.parse(model) as { services: Record<string, Service> };
  const started = new Map<string, Container>();

  async function up(name: string): Promise<void> {
    if (started.has(name)) return;
    const { command, environment: env, ports, volumes = [], healthcheck, depends_on = {} } = services[name]!;
    for (const other of Object.keys(depends_on)) await up(other);
    const place = await network.add();
    network.name(name, place.address);
    for (const { host_ip, published, target } of ports) {
      balance({ host: host_ip, port: Number(published) }, () => [{ host: place.address, port: target }]);
    }
    const mounts = volumes.map(({ source, target }) => ({ source: volume(task, source), target }));
    const container = await startContainer(task, { hostname: name, place, args: command ?? undefined, env, mounts });
    started.set(name, container);
    await eventually(() => delay(1_000).then(() => container.exec(...healthcheck.test.slice(1))));
  }

  await check("compose: services become healthy, serve at their published ports, and stop with 0", async () => {
    for (const name of Object.keys(services)) await up(name);
    await moldauOf(task.image)("topic", "create", "orders");
    await produceWithSchema({ rest: "http://127.0.0.1:8082", registry: "http://127.0.0.1:8081", topic: "orders" });
    await generateAndCount({ connect: "http://127.0.0.1:8083", sql: "http://127.0.0.1:8088" });
    await ask("http://127.0.0.1:9644/console/api/topics");
    for (const container of [...started.values()].reverse()) await container.stop(10);
    return [...started.keys()].join(", ");
  });
}
