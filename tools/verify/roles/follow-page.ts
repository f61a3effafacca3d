// The first process of the suite's sandbox.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "@moldau/e2e-support";
import { check, root } from "../deploy-test/check";
import { Network } from "../deploy-test/sandbox/network";
import { type Command, missingLine, stepsOf } from "../how-to/page";
import { Hosts } from "./hosts";

assert.equal(process.pid, 1, "this changes mounts and routes, so it runs in a sandbox only: npm run verify -- roles");
const directory = process.argv[2]!;
const page = readFileSync(join(root, "docs/operations/roles.md"), "utf8");
const steps = stepsOf(page.slice(0, page.indexOf("## In containers")));
/** The page shows the installation with this node. */
const EXAMPLE = { name: "controller-101", host: "c1" };
const installation = steps.filter(
  (step): step is Command => "line" in step && (step.machine !== "" || step.line.startsWith("scp ")),
);
const POLLING = { intervalMs: 500 };

interface Node {
  name: string;
  host: string;
  adminPort: string;
}

let hosts: Hosts;
/** The nodes that `moldau init` has printed. */
const nodes: Node[] = [];

async function run({
  machine = "",
  line,
  status = 0,
  shown = [],
}: Partial<Command> & { line: string }): Promise<string> {
  const result = await hosts.run(machine, line);
  assert.equal(result.status, status, `${line} printed:\n${result.output}`);
  const missing = missingLine(shown, result.output);
  assert(missing === undefined, `The page shows "${missing}", and ${line} printed:\n${result.output}`);
  if (line.startsWith("moldau init")) {
    for (const [, name, host, adminPort] of result.output.matchAll(/^cluster\/(\S+) +(\S+) +\d+ +(\d+)/gm)) {
      nodes.push({ name: name!, host: host!, adminPort: adminPort! });
      await hosts.add(host!);
    }
  }
  return result.output;
}

/** Repeats the page's installation for the nodes that do not run, and waits until all are ready. */
async function startNodes(): Promise<void> {
  for (const { name, host } of nodes.filter(({ name }) => !hosts.units.has(`moldau-${name}`))) {
    const adapt = (text: string) =>
      text.replaceAll(EXAMPLE.name, name).replace(new RegExp(`\\b${EXAMPLE.host}\\b`), host);
    for (const { machine, line } of installation) await run({ machine: adapt(machine), line: adapt(line) });
  }
  for (const node of nodes) {
    await eventually(async () => {
      const response = await fetch(`http://${node.host}:${node.adminPort}/readyz`);
      assert(response.ok, `${node.name}: ${await response.text()}`);
    }, POLLING);
  }
}

async function followPage(): Promise<void> {
  for (const step of steps) {
    if ("event" in step) await startNodes();
    else {
      console.log(`  ${step.machine}$ ${step.line}`);
      await run(step);
    }
  }
}

async function expectNoComplaints(): Promise<void> {
  assert.doesNotMatch(await run({ line: "moldau doctor" }), /^(WARNING|ERROR|skipped)/m);
  assert.equal((await run({ line: "moldau cluster info" })).match(/ gateway +up$/gm)?.length, 3);
  await run({ line: "moldau consume orders -e --bootstrap g3:9092 --profile cluster", shown: ["tea"] });
  for (const [name, { output }] of hosts.units) assert.doesNotMatch(output, /has no effect|unknown key/, name);
}

async function expectNothingForStrangers(): Promise<void> {
  const save = "moldau profile save --bootstrap g1:9092 --ca cluster/ca.crt";
  await run({ line: `${save} anonymous; echo guess | ${save} guesser --user admin --password-file -` });
  await run({ line: "echo earl-grey | moldau user create mallory --password-file -" });
  await run({ line: `echo earl-grey | ${save} mallory --user mallory --password-file -` });
  const rejections = {
    "--bootstrap g1:9092": /TLS/,
    "--profile anonymous": /SASL|authenticat/i,
    "--profile guesser": /password|authenticat/i,
    "--profile mallory": /authoriz|permission|ACL/i,
  };
  for (const [option, cause] of Object.entries(rejections)) {
    const { status, output } = await hosts.run("", `moldau consume orders -e --timeout 5 ${option}`);
    assert(status !== 0 && cause.test(output) && !/^tea$/m.test(output), `${option} printed:\n${output}`);
  }
  for (const { host, adminPort } of nodes)
    for (const path of ["metrics", "traces"])
      assert.equal((await fetch(`http://${host}:${adminPort}/${path}`)).status, 403);
}

async function addController(): Promise<void> {
  await run({ line: "moldau init --controllers b1", shown: ["cluster/controller-104 b1 19093 9645"] });
  await startNodes();
  await eventually(() => run({ line: "moldau cluster info", shown: ["Voters: 101, 102, 103, 104"] }), POLLING);
}

async function rotateAuthority(): Promise<void> {
  for (let round = 1; round <= 3; round++) {
    await run({ line: "moldau cert rotate --dir cluster" });
    const units = nodes.map(({ name }) => hosts.units.get(`moldau-${name}`)!);
    const reloads = () => units.map(({ output }) => output.split("use the new certificate").length);
    const before = reloads();
    for (const { name, host } of nodes)
      await run({ line: `scp cluster/${name}/{tls.crt,tls.key,ca.crt} root@${host}:/var/lib/moldau/${name}/` });
    await eventually(() => assert(reloads().every((count, i) => count > before[i]!)), POLLING);
  }
  await eventually(() => run({ line: "moldau trace orders --write", shown: ["… broker append …"] }), POLLING);
}

async function loseGateway(): Promise<void> {
  await hosts.units.get("moldau-gateway-1")!.stop();
  await run({ line: "moldau trace orders --write", shown: ["… broker append …"] });
}

async function main(): Promise<void> {
  hosts = new Hosts(directory, await Network.create(directory));
  let hasFailed = false;
  const attempt = (name: string, test: () => Promise<void>) =>
    check(name, test).catch((error: unknown) => {
      hasFailed = true;
      console.log(error);
    });
  await attempt("the page's commands print what it shows", followPage);
  if (!hasFailed) {
    await attempt("the new gateway serves, and neither doctor nor a node complains", expectNoComplaints);
    await attempt("a client without credentials or ACLs gets nothing", expectNothingForStrangers);
    await attempt("a further controller on a broker's host becomes a voter", addController);
    await attempt("the nodes and the profile work after a rotation of the CA", rotateAuthority);
    await attempt("the profile works without its first gateway", loseGateway);
  }
  if (hasFailed) for (const [name, { output }] of hosts.units) console.log(`${name}:\n${output.slice(-1_500)}`);
  process.exit(hasFailed ? 1 : 0);
}

void main();
