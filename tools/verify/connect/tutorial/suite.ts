// Follows the README and all tutorials one after another in one folder, on free ports, and compares the output with the pages.
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { eventually, launcher, type LocalCluster, Program, startLocalCluster } from "../../../support/cluster";
import { findPostgres, PostgresServer } from "../../../support/connect/postgres-server";
import { describeUnless } from "../../../support/suites";
import { type Command, missingLine } from "../../how-to/page";
import { tutorialSteps } from "../../how-to/tutorial-steps";

const ROOT = join(__dirname, "../../../..");
/** These commands depend on work in the background, so a reader may have to repeat them too. */
const REPEATABLE = /['\n](?:SELECT|DROP DATABASE) |read_committed -e/;
const ENDLESS = /npx tsx examples|read_committed -f/;
const PATIENCE = { timeoutMs: 90_000, intervalMs: 250 };

const programs = findPostgres();
const PATH = [process.env.PATH, programs].join(delimiter);
let cwd: string;

beforeAll(() => {
  cwd = mkdtempSync(join(tmpdir(), "moldau-tutorials-"));
  mkdirSync(join(cwd, "node_modules"));
  symlinkSync(ROOT, join(cwd, "node_modules/moldau"));
  symlinkSync(join(ROOT, "node_modules/tsx"), join(cwd, "node_modules/tsx"));
});
afterAll(() => rmSync(cwd, { recursive: true, force: true }));

async function follow(page: string, postgres?: PostgresServer): Promise<void> {
  const [text] = readFileSync(join(ROOT, page), "utf8").split("## Use it in your project");
  const env: Record<string, string> = { PATH, HOME: cwd, ...(postgres && variablesOf(postgres)) };
  const running: Program[] = [];
  const stopAll = () => Promise.all(running.splice(0).map((program) => program.stop()));
  let cluster: LocalCluster | undefined;
  try {
    for (const step of tutorialSteps(text!)) {
      if ("event" in step) await (step.event.startsWith("kill") ? running.shift()!.stop("SIGKILL") : stopAll());
      else if (/^(npm start|npx moldau up)/.test(step.line)) cluster = await up(step.line, env);
      else if (ENDLESS.test(step.line)) {
        running.push(start(`exec env ${step.line}`, env));
        await eventually(() => expectOutput(step, running.at(-1)!), PATIENCE);
      } else if (REPEATABLE.test(step.line)) await eventually(() => run(step, env, text!), PATIENCE);
      else if (!step.line.startsWith("npm install")) await run(step, env, text!);
    }
    assert(cluster, `${page} starts no cluster`);
  } finally {
    await stopAll();
    await cluster?.stop();
  }
}

/** Also sets the variables that replace the default addresses, on which the pages rely. */
async function up(line: string, env: Record<string, string>): Promise<LocalCluster> {
  const cluster = await startLocalCluster({
    data: "data",
    args: line.startsWith("npm") ? [] : line.split(" ").slice(3),
    config: { "group.initial.rebalance.delay.ms": 0 },
    launch: (args) => Program.node([launcher, ...args], { cwd, env }),
  });
  env.MOLDAU_BOOTSTRAP = env.BOOTSTRAP = cluster.bootstrap[0]!;
  env.MOLDAU_CONNECT = await cluster.serviceUrl("connect");
  env.MOLDAU_SQL_SERVER = await cluster.serviceUrl("sql");
  return cluster;
}

function variablesOf({ host, port, user, password }: PostgresServer) {
  return { PGHOST: host, PGPORT: `${port}`, PGUSER: user, PGPASSWORD: password };
}

function start(line: string, env: Record<string, string>): Program {
  const script = line
    .replace(/npx tsx|^node(?= )/m, `"${process.execPath}" --conditions=@moldau/source --import tsx`)
    .replace("npx moldau", `"${process.execPath}" "${launcher}"`)
    .replace("127.0.0.1:9092", env.BOOTSTRAP!)
    .replace("curl http://127.0.0.1:8088", `curl --fail --silent ${env.MOLDAU_SQL_SERVER}`)
    .replace(/(?<=localhost:|database\.port=)5432/g, env.PGPORT!);
  return new Program(spawn("sh", ["-c", script], { cwd, env, stdio: ["ignore", "pipe", "pipe"], timeout: 300_000 }));
}

async function run(command: Command, env: Record<string, string>, page: string): Promise<void> {
  const program = start(command.line, env);
  let errors = "";
  program.child.stderr!.on("data", (text: string) => (errors += text));
  assert.equal(await program.ended, 0, `${command.line}\nfailed:\n${program.output}`);
  const unexpected = errors.split("\n").filter((line) => line !== "" && !page.includes(`\n${line}\n`));
  assert.deepEqual(unexpected, [], `${command.line}\nprinted to standard error what the page does not show`);
  expectOutput(command, program);
}

/** The records of different partitions arrive in any order. */
function expectOutput({ line, shown }: Command, { output }: Program): void {
  for (const lines of line.includes("read_committed") ? shown.map((each) => [each]) : [shown]) {
    const missing = missingLine(lines, output);
    assert.equal(missing, undefined, `${line}\ndid not print "${missing}":\n${output}`);
  }
}

test.each(["README.md", "docs/tutorial.md", "docs/sql/getting-started.md", "docs/streams/tutorial.md"])(
  "the commands of %s print what the page shows",
  (page) => follow(page),
);

const isInstalled = programs !== undefined && !spawnSync("psql", ["--version"], { env: { PATH } }).error;
describeUnless(!isInstalled && "PostgreSQL is not installed")("the tutorial of Connect", () => {
  test("its commands print what the page shows", async () => {
    const postgres = await PostgresServer.start();
    try {
      await follow("docs/connect/tutorial.md", postgres);
      assert.deepEqual(await postgres.query("SELECT slot_name FROM pg_replication_slots"), []);
    } finally {
      await postgres.stop();
    }
  });
});
