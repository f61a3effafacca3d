import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseProperties } from "@moldau/admin-kit";
import { loadConfig, settingsForOtherRoles } from "@moldau/config";
import { eventually, freePort, freePorts } from "@moldau/e2e-support";
import { certCommand } from "../cert/cert-command";
import { readCertificate } from "../cert/certificate-folder";
import { initCommand } from "./init-command";

let directory: string;
let folder: string;
let printed: string;
const configHome = process.env.XDG_CONFIG_HOME;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "moldau-init-"));
  folder = join(directory, "shop");
  process.env.XDG_CONFIG_HOME = join(directory, "config");
  jest.spyOn(process.stdout, "write").mockImplementation((text) => Boolean((printed += String(text))));
});
afterEach(() => {
  jest.restoreAllMocks();
  if (configHome === undefined) delete process.env.XDG_CONFIG_HOME;
  else process.env.XDG_CONFIG_HOME = configHome;
  rmSync(directory, { recursive: true, force: true });
});

async function init(line: string, ...more: string[]): Promise<string> {
  printed = "";
  await initCommand(["--dir", folder, ...(line.match(/\S+/g) ?? []), ...more]);
  return printed;
}

const SMALL = "--controllers a --brokers a b c --coordinators b --gateways c";
const settingsIn = (...path: string[]) => Object.fromEntries(parseProperties(readFileSync(join(...path), "utf8")));
const settingsOf = (node: string) => settingsIn(folder, node, "node.properties");
const edit = (file: string, before: string, after: string) =>
  writeFileSync(join(folder, file), readFileSync(join(folder, file), "utf8").replaceAll(before, after));
const savedProfile = () => join(directory, "config/moldau/profiles/shop.properties");
const filesIn = (root: string) =>
  Object.fromEntries(
    readdirSync(root, { recursive: true, encoding: "utf8" })
      .filter((name) => statSync(join(root, name)).isFile())
      .map((name) => [name.replaceAll("\\", "/"), readFileSync(join(root, name), "latin1")]),
  );

it("writes valid and private folders for names and addresses, also on shared hosts", async () => {
  const output = await init(
    "--controllers A.example.,10.0.0.2 --coordinators 10.0.0.2 --gateways [FD00:0::7] --brokers",
    "a.example, fd00::7",
  );
  expect(output).toMatch(/broker-2 +fd00::7 +19092 +9644\n/);
  expect(output).toMatch(/gateway-1 +fd00::7 +19093 +9645 +9092-9094\n/);
  expect(output).toContain("moldau doctor --profile shop");
  expect(output).toContain("2 controllers tolerate no more failures than 1");
  for (const node of ["controller-101", "controller-102", "broker-1", "broker-2", "coordinator-1", "gateway-1"]) {
    const config = loadConfig({ file: join(folder, node), strict: true });
    expect([...config.warnings(), ...settingsForOtherRoles(config.given(), config.list("process.roles"))]).toEqual([]);
    expect(config.string("moldau.cluster.certificates")).toBe(join(folder, node));
    expect(readFileSync(join(folder, node, `moldau-${node}.service`), "utf8")).toContain(
      `server /var/lib/moldau/${node}\n`,
    );
  }
  expect(settingsOf("gateway-1")).toEqual({
    "process.roles": "gateway",
    listeners: "SASL_SSL://:9092,RPC://:19093",
    "advertised.listeners": "SASL_SSL://[fd00::7]:9092,RPC://[fd00::7]:19093",
    "moldau.admin.listener": ":9645",
    "moldau.cluster.certificates": "${config.dir}",
    "ssl.keystore.location": "${config.dir}",
    "controller.quorum.bootstrap.servers": "a.example:19092,10.0.0.2:19092",
    "moldau.settings.from.controllers": "true",
  });
  expect(settingsOf("controller-102")).toMatchObject({
    "super.users": "User:admin",
  });
  expect(readCertificate(join(folder, "gateway-1")).checkIP("fd00::7")).toBeDefined();

  const files = filesIn(directory);
  const password = /password="(.+)"/.exec(settingsIn(savedProfile())["sasl.jaas.config"]!)![1]!;
  const containing = (text: string) => Object.keys(files).filter((name) => files[name]!.includes(text));
  expect(output).not.toContain(password);
  expect(containing(password).sort()).toEqual([
    "config/moldau/profiles/shop.properties",
    "shop/admin/client.properties",
  ]);
  expect(containing(files["shop/ca.key"]!)).toEqual(["shop/ca.key"]);
  if (process.platform === "win32") return;
  const secrets = [
    ...containing("PRIVATE KEY"),
    "shop",
    "shop/broker-1",
    "shop/controller-101/metadata/bootstrap.checkpoint",
  ];
  expect(secrets.filter((name) => statSync(join(directory, name)).mode & 0o077)).toEqual([]);
});

it.each([
  ["super.users", "User:ops", "User:admin;User:ops"],
  ["super.users", "User:CN=a,O=b; User:admin", "User:admin;User:CN=a,O=b"],
  ["super.users", "", "User:admin"],
  ["sasl.enabled.mechanisms", "SCRAM-SHA-256", "SCRAM-SHA-512,SCRAM-SHA-256"],
])("keeps the administrator's access with -o %s=%s", async (key, value, written) => {
  await init(`${SMALL} -o`, `${key}=${value}`);
  expect(settingsOf("controller-101")[key]).toBe(written);
  expect(settingsIn(savedProfile())["sasl.mechanism"]).toBe("SCRAM-SHA-512");
});

it("adds nodes without changing the existing ones, and keeps the user's changes", async () => {
  await init(`${SMALL} -o log.retention.hours=24`);
  writeFileSync(savedProfile(), "sasl.jaas.config=changed\n", { flag: "a" });
  writeFileSync(join(folder, "controller-101/node.properties"), "num.partitions=6\n", { flag: "a" });
  const { "cluster.json": _inventory, "admin/client.properties": _profile, ...before } = filesIn(folder);
  expect(await init(SMALL)).toContain("No node was added");
  await init("--controllers a,b,d --gateways d --brokers d");
  expect(filesIn(folder)).toMatchObject(before);
  expect(settingsOf("controller-102")).toMatchObject({
    "node.id": "102",
    "advertised.listeners": "RPC://b:19094",
    "moldau.admin.hosts": "b",
    "controller.quorum.bootstrap.servers": "a:19092,b:19094,d:19092",
    "moldau.controller.initial.voters": "101@a:19092",
    "log.retention.hours": "24",
    "num.partitions": "6",
  });
  // A formatted directory could create a second cluster.
  expect(existsSync(join(folder, "controller-102/metadata"))).toBe(false);
  expect(settingsIn(savedProfile())).toMatchObject({
    "bootstrap.servers": "c:9092,d:9092",
    "sasl.jaas.config": "changed",
  });
});

it("keeps a node whose folder was moved to its host", async () => {
  await init(SMALL);
  rmSync(join(folder, "gateway-1"), { recursive: true });
  expect(await init(SMALL)).toMatch(/No node was added[^]*no folder here.*: gateway-1\./);
  expect(await init("--gateways d --coordinators c")).toMatch(/coordinator-2 +c +19094 +9646/);
  await certCommand(["renew", "--dir", folder]);
  expect(settingsIn(savedProfile())).toMatchObject({
    "bootstrap.servers": "c:9092,d:9092",
    "moldau.admin.servers": expect.stringMatching(/^c:9645,d:9644,/) as string,
  });
  await expect(init("--names kafka.example")).rejects.toThrow("copy that folder back from c");
});

it("gives the profile and new nodes the ports that the user has edited, also after the folder is moved", async () => {
  await init(SMALL);
  edit("controller-101/node.properties", ":19092", ":7000");
  edit("gateway-1/node.properties", ":9645", ":7001");
  edit("gateway-1/node.properties", ":9092", ":7100");
  expect(await init("")).toMatch(/gateway-1 +c +19093 +7001 +7100-7103\n/);
  expect(settingsIn(savedProfile())["bootstrap.servers"]).toBe("c:7100");
  edit("gateway-1/node.properties", "//:7100", "//:7200");
  edit("gateway-1/node.properties", "//c:7100", "//kafka.example:443");
  await init("");
  rmSync(join(folder, "gateway-1"), { recursive: true });
  await init("--gateways d");
  expect(settingsOf("gateway-2")["controller.quorum.bootstrap.servers"]).toBe("a:7000");
  for (const profile of [savedProfile(), join(folder, "admin/client.properties")]) {
    expect(settingsIn(profile)).toMatchObject({
      "bootstrap.servers": "c:7200,d:9092",
      "moldau.admin.servers": expect.stringMatching(/^c:7001,d:9644,/) as string,
    });
  }
});

it("forgets a node that is marked as removed, and never reuses its id", async () => {
  await init(SMALL);
  edit("cluster.json", '"broker-3",', '"broker-3", "isRemoved": true,');
  await init("");
  expect(settingsIn(savedProfile())["moldau.admin.servers"]).toBe("c:9645,b:9645,a:9645,b:9644,a:9644");
  expect(await init("--brokers c")).toMatch(/broker-4 +c +19092/);
});

it("adds names to the gateways' certificates for the same key, and keeps an address that the user has put into the profile", async () => {
  await init(SMALL);
  const gateway = join(folder, "gateway-1");
  const { publicKey } = readCertificate(gateway);
  writeFileSync(savedProfile(), "bootstrap.servers=kafka.example:443\n", { flag: "a" });
  expect(await init("--names kafka.example,*.kafka.example")).toContain("tls.crt to c");
  expect(readCertificate(gateway).checkHost("node-1.kafka.example")).toBeDefined();
  expect(readCertificate(gateway).publicKey.equals(publicKey)).toBe(true);
  expect(settingsIn(savedProfile())["bootstrap.servers"]).toBe("kafka.example:443");
});

it("puts renewed certificates into the profile", async () => {
  await init(SMALL);
  const before = settingsIn(savedProfile());
  await certCommand(["renew", "--dir", folder]);
  const key = readFileSync(join(folder, "admin/tls.key"), "utf8");
  expect(key).not.toBe(before["moldau.admin.ssl.key"]);
  expect(settingsIn(savedProfile())).toMatchObject({
    "moldau.admin.ssl.key": key,
    "sasl.jaas.config": before["sasl.jaas.config"],
  });
});

it.each([
  ["", "also needs --controllers, --brokers, --coordinators, --gateways"],
  ["--controllers a --brokers a --gateways a", "also needs --coordinators;"],
  [`${SMALL} --brokers 3`, "not their number"],
  [`${SMALL} --brokers A.`, "lists a twice"],
  [`${SMALL} --gateways fd00::1,fd00:0::1`, "lists fd00::1 twice"],
  [`${SMALL} --gateways g:9092`, "without a port"],
  [`${SMALL} --gateways [fd00::1]:9092`, "without a port"],
  [`${SMALL} --gateways 0.0.0.0`, "at which other machines reach"],
  [`${SMALL} --gateways fe80::1%eth0`, "with a zone"],
  [`${SMALL} --gateways localhost`, "cannot reach the loopback address"],
  ...["10.0.0", "10.0.0.256", "root@g", "../g", "*.example", "g-"].map((host) => [
    `${SMALL} --gateways ${host}`,
    "neither",
  ]),
  ["--controllers , --brokers a", "--controllers has no host"],
  [`${SMALL} --profile ../x`, "cannot name a profile"],
  [`${SMALL} -o log.retention.hour=1`, "did you mean log.retention.hours"],
  ...[
    "default.replication.factor",
    "offsets.topic.replication.factor",
    "min.insync.replicas",
    "transaction.state.log.min.isr",
  ].map((key) => [`${SMALL} -o ${key}=4`, "needs 4 brokers, but --brokers has 3"]),
  [`${SMALL} -o broker.rack=a`, "add it to node.properties"],
  [`${SMALL} -o moldau.mirror.encryption.key=${"k".repeat(44)}`, "moldau.mirror.encryption.key"],
])("rejects %s, and writes nothing", async (line, message) => {
  await expect(init(line)).rejects.toThrow(message);
  expect(readdirSync(directory)).toEqual([]);
});

it("overwrites neither a foreign folder, nor the profile of another cluster, and creates no second CA", async () => {
  mkdirSync(folder);
  writeFileSync(join(folder, "ca.key"), "mine");
  await expect(init(SMALL)).rejects.toThrow("is not empty");
  rmSync(join(folder, "ca.key"));
  await init(SMALL);
  const before = filesIn(directory);
  await expect(init(`${SMALL} --profile shop --dir`, join(directory, "other"))).rejects.toThrow(
    "belongs to another cluster",
  );
  await expect(init("-o num.partitions=3")).rejects.toThrow("-o is for a new cluster");
  mkdirSync(join(folder, "gateway-2"));
  await expect(init("--gateways d")).rejects.toThrow("is not a node of this cluster");
  expect(filesIn(directory)).toEqual(before);
  rmSync(join(folder, "ca.crt"));
  await expect(init("--brokers d")).rejects.toThrow("cannot read");
});

it("starts the nodes from copies of their folders, with the controller's settings", async () => {
  const roles = "--controllers localhost --brokers localhost --coordinators localhost --gateways localhost";
  await init(`${roles} -o log.retention.hours=5 auto.create.topics.enable=false`);
  const ports = await freePorts(8);
  const clientPort = await freePort([1]);
  const portOf = (port: string) =>
    port === "9092" ? clientPort : ports[port.length === 4 ? +port - 9644 : +port - 19088];
  const useFreePorts = (file: string) =>
    writeFileSync(
      file,
      readFileSync(file, "utf8").replace(/(?<=127\.0\.0\.1:)\d+/g, (port) => String(portOf(port))),
    );
  const start = (...args: string[]) => {
    const child = spawn(process.execPath, [join(__dirname, "../../../cli/bin/moldau.cjs"), ...args], {
      cwd: directory,
      env: { ...process.env, MOLDAU_PROFILE: "shop" },
    });
    const run = { child, output: "", ended: once(child, "close") };
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (run.output += text));
    return run;
  };
  const moldau = async (line: string) => {
    const run = start(...line.split(" "));
    await run.ended;
    return run.output;
  };
  useFreePorts(savedProfile());
  const nodes = [];
  try {
    for (const name of ["gateway-1", "coordinator-1", "broker-1", "controller-101"]) {
      const copy = join(directory, "a, b", name);
      cpSync(join(folder, name), copy, { recursive: true });
      useFreePorts(join(copy, "node.properties"));
      nodes.push(start("server", copy));
    }
    rmSync(folder, { recursive: true });
    for (const port of ports.slice(0, 4))
      await eventually(async () => expect(await (await fetch(`http://127.0.0.1:${port}/readyz`)).text()).toBe("ok\n"));
    await moldau("topic create orders");
    expect(
      await moldau("kafka-configs --describe --all --topic orders --bootstrap-server 127.0.0.1:" + clientPort),
    ).toContain(" retention.ms=18000000 ");
    expect(await moldau("trace orders --write")).toContain("broker append");
    expect(await moldau("doctor")).toMatch(/open files: (4 processes|127)/);
    expect(readdirSync(directory).sort()).toEqual(["a, b", "config"]);
  } finally {
    for (const { child } of nodes) child.kill("SIGKILL");
    await Promise.all(nodes.map(({ ended }) => ended));
  }
});
