// Follows docs/containers.md for three machines. systemd verifies the units; their commands run in the image's files, where, as under
// ProtectSystem=strict, only the state directory can be written.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../../../support/cluster";
import { sh } from "../../chaos/cluster/machine";
import { check, root } from "../check";
import { startContainer, volume } from "../sandbox/container";
import { ask } from "../sandbox/http";
import type { Network, Place } from "../sandbox/network";
import type { Task } from "../sandbox/sandbox";
import { moldauOf } from "./build-image";
import { produceWithSchema } from "./http-services";

const units = join(root, "deploy/systemd");
const hosts = ["node-1.example", "node-2.example", "node-3.example"];
const CLIENT = `bootstrap.servers=node-1.example:9092
security.protocol=SASL_SSL
ssl.ca.location=/etc/moldau/server-tls/ca.crt
sasl.mechanism=SCRAM-SHA-512
sasl.username=admin
sasl.password=secret
`;

interface Machine {
  readonly hostname: string;
  readonly place: Place;
  /** Its /etc/moldau. */
  readonly etc: string;
}

export async function checkUnits(task: Task, network: Network): Promise<void> {
  await check("systemd: units are valid", async () => {
    // systemd looks for the command in its own search path.
    await sh("mount", "--bind", join(task.image.root, "usr/local/bin"), "/usr/local/sbin");
    const files = ["moldau@", "moldau-registry", "moldau-rest"].map((name) => join(units, `${name}.service`));
    const { status, stderr } = spawnSync("systemd-analyze", ["verify", ...files], { encoding: "utf8" });
    assert(status === 0 && !stderr.includes("moldau"), stderr);
  });
  await check("systemd: three secured nodes, registry and proxy serve, and stop with 0", async () => {
    const machines = await prepareMachines(task, network);
    for (const machine of machines) await format(task, machine);
    const nodes = await Promise.all(machines.map((machine) => startUnit(task, machine, "moldau@")));
    for (const host of hosts) await eventually(() => ask(`http://${host}:9644/readyz`));
    await nodes[0]!.exec(
      "moldau",
      "topic",
      "create",
      "orders",
      "--command-config=/etc/moldau/registry-client.properties",
    );
    const [registry, rest] = ["https://node-2.example:8081", "https://node-3.example:8082"];
    const tls = "--tls-keystore /etc/moldau/server-tls/keystore.pem";
    const ca = readFileSync(join(machines[0]!.etc, "server-tls/ca.crt"));
    const services = [
      await startUnit(task, machines[2]!, "moldau-rest", `--listen 0.0.0.0:8082 --registry ${registry} ${tls}`),
      await startUnit(task, machines[1]!, "moldau-registry", `--listen 0.0.0.0:8081 ${tls}`),
    ];
    for (const url of [registry, rest]) await eventually(() => ask(`${url}/readyz`, { ca }));
    await produceWithSchema({ rest, registry, topic: "orders" }, { auth: "admin:secret", ca });
    for (const unit of [...services, ...nodes]) await unit.stop(unit.stopSeconds);
  });
}

async function prepareMachines(task: Task, network: Network): Promise<Machine[]> {
  const moldau = moldauOf(task.image);
  const certs = join(task.directory, "certs");
  await moldau("cert", "node", "1", "2", "3", "--roles=controller,broker,coordinator,gateway", "--dir", certs);
  await moldau("cert", "server", ...hosts, "--dir", certs);
  const machines: Machine[] = [];
  for (const [index, hostname] of hosts.entries()) {
    const etc = join(task.directory, hostname);
    mkdirSync(join(etc, "users"), { recursive: true });
    writeFileSync(join(etc, "users/admin"), "secret\n");
    for (const name of ["registry", "rest"]) writeFileSync(join(etc, `${name}-client.properties`), CLIENT);
    cpSync(join(units, "node.properties"), join(etc, "node.properties"));
    cpSync(join(certs, `node-${index + 1}`), join(etc, "node-tls"), { recursive: true });
    cpSync(join(certs, `server-${hosts[0]}`), join(etc, "server-tls"), { recursive: true });
    await sh("chown", "-R", task.image.config.User, etc);
    const place = await network.add();
    network.name(hostname, place.address);
    machines.push({ hostname, place, etc });
  }
  return machines;
}

async function format(task: Task, { hostname, place, etc }: Machine): Promise<void> {
  const container = await startContainer(task, {
    hostname,
    place,
    args: ["kafka-storage", "format", "--config", "/etc/moldau/node.properties", "--cluster-id", "units"],
    mayEnd: (lastLine) => lastLine.startsWith("Formatting"),
    mounts: [
      { source: etc, target: "/etc/moldau", readOnly: true },
      { source: volume(task, hostname), target: "/var/lib/moldau/node" },
    ],
  });
  assert.equal(await container.ended, 0, `${hostname} was not formatted`);
}

async function startUnit(task: Task, { hostname, place, etc }: Machine, name: string, options = "") {
  const unit = readFileSync(join(units, `${name}.service`), "utf8").replaceAll("%i", "node");
  const values = (key: string) => [...unit.matchAll(new RegExp(`^${key}=(.*)`, "gm"))].map((match) => match[1]!);
  const container = await startContainer(task, {
    hostname,
    place,
    args: values("ExecStart")[0]!.replace("$OPTIONS", options).split(" ").slice(1),
    env: Object.fromEntries(values("Environment").map((each) => each.split("=") as [string, string])),
    mounts: [
      { source: etc, target: "/etc/moldau", readOnly: true },
      ...values("StateDirectory").map((folder) => ({ source: volume(task, hostname), target: `/var/lib/${folder}` })),
    ],
  });
  return { ...container, stopSeconds: Number(values("TimeoutStopSec")[0]) };
}
