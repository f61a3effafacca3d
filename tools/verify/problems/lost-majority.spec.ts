import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts, remedied, until } from "@moldau/e2e-support";
import type { HealthCheck } from "@moldau/extensions";
import { launcher, Program } from "../../support/cluster/program";
import { ServerNode } from "../../support/cluster/server-node";

// Three formatted controllers and a node with the other roles, as separate processes.

const CONTROLLERS = [1, 2, 3];
const BROKER = 4;
const nodes = new Map<number, ServerNode>();
let directory: string;
let ports: number[];

jest.setTimeout(300_000);

const fileOf = (id: number) => join(directory, `${id}.properties`);
const dataOf = (id: number) => join(directory, `data-${id}`);
const bootstrap = () => ["--bootstrap", `127.0.0.1:${ports[0]}`];

function configOf(id: number): string {
  const clients = id === BROKER ? `PLAINTEXT://127.0.0.1:${ports[0]},` : "";
  return `node.id=${id}
process.roles=${id === BROKER ? "broker,coordinator,gateway" : "controller"}
listeners=${clients}RPC://127.0.0.1:${ports[id]}
controller.quorum.voters=${CONTROLLERS.map((each) => `${each}@127.0.0.1:${ports[each]}`).join()}
log.dirs=${dataOf(id).replaceAll("\\", "/")}
moldau.admin.listener=127.0.0.1:${ports[BROKER + id]}
`;
}

function start(ids: readonly number[]): void {
  for (const id of ids) nodes.set(id, new ServerNode({ name: `node ${id}`, config: configOf(id), file: fileOf(id) }));
}

async function kill(ids: readonly number[]): Promise<void> {
  await Promise.all(ids.map((id) => nodes.get(id)!.program.stop("SIGKILL")));
}

async function moldau(...args: string[]): Promise<string> {
  const program = Program.node([launcher, ...args]);
  await program.ended;
  return program.output;
}

const recoverQuorum = (...flags: string[]) => moldau("recover-quorum", "--config", fileOf(1), ...flags);
const dryRunWith = (text: string) => until(text, async () => (await recoverQuorum("--dry-run")).includes(text));

async function loseMajority(): Promise<void> {
  await kill(CONTROLLERS);
  for (const id of [2, 3]) rmSync(dataOf(id), { recursive: true });
  start(CONTROLLERS);
}

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), "moldau-recover-"));
  ports = await freePorts(2 * BROKER + 1);
  for (const id of CONTROLLERS) {
    writeFileSync(fileOf(id), configOf(id));
    await moldau("kafka-storage", "format", "--config", fileOf(id), "--cluster-id", "recovered");
  }
  start([...CONTROLLERS, BROKER]);
  for (const node of nodes.values()) await node.untilReady();
});
afterAll(async () => {
  await kill([...nodes.keys()]);
  rmSync(directory, { recursive: true, maxRetries: 5 });
});

it("is named by health while two controllers are empty", async () => {
  await loseMajority();
  const findings = async () => {
    const output = await moldau("cluster", "health", "--output", "json", ...bootstrap());
    return (
      (JSON.parse(/^\{.*\}$/ms.exec(output)?.[0] ?? "{}") as { checks?: HealthCheck[] }).checks?.flatMap(
        (check) => check.findings,
      ) ?? []
    );
  };
  await remedied("controllers-empty", findings, async (message) => {
    expect(message).toMatch(/no metadata: 2, 3; .* moldau recover-quorum/);
    await dryRunWith("Broker 4 has applied no newer metadata.");
    expect(await recoverQuorum()).toContain("Controller 1 leads the quorum.");
  });
  await until("all controllers vote", async () => !(await recoverQuorum("--dry-run")).includes("does not vote"));
});

it("predicts the broker that exits after the recovery", async () => {
  await kill([1]);
  await until("a new topic", async () => {
    await moldau("topic", "create", "later", ...bootstrap());
    return (await moldau("topic", "list", ...bootstrap())).includes("later");
  });
  await loseMajority();
  await dryRunWith("Broker 4 has applied newer metadata. It would exit");
  await recoverQuorum();
  const { program } = nodes.get(BROKER)!;
  expect(await program.ended).toBe(2);
  expect(program.output).toContain("moldau.broker.accept.older.metadata=true");
});

it("reports why a node with all roles waits without its volume, and stops it cleanly", async () => {
  await kill([...nodes.keys()]);
  const config = configOf(1)
    .replace("roles=controller", "roles=controller,broker,coordinator,gateway")
    .replace("listeners=", `listeners=PLAINTEXT://127.0.0.1:${ports[0]},`);
  rmSync(dataOf(1), { recursive: true });
  const node = new ServerNode({ name: "node 1", config, file: fileOf(1) });
  nodes.set(1, node);
  await until("the reasons", async () => /mount it.*broker 1: .*are empty/.test((await node.whyNotReady()) ?? ""));
  await node.program.stop("SIGTERM");
  expect(node.program.exit).toBe("status 0");
});
