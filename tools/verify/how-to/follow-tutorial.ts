// Runs the commands of the README or of a tutorial on free ports, and compares their output with the page.
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, symlinkSync } from "node:fs";
import { delimiter, join } from "node:path";
import { eventually, type LocalCluster, Program, startLocalCluster } from "../../support/cluster";
import { findPostgres, type PostgresServer } from "../../support/connect/postgres-server";
import { type Command, missingLine } from "./page";
import { tutorialSteps } from "./tutorial-steps";

/** These commands depend on work in the background, so a reader may have to repeat them too. */
const REPEATABLE = /['\n](?:SELECT|DROP DATABASE) |moldau consume \S+ -e/;
const ENDLESS = /npx tsx examples|moldau consume \S+ -f/;
const UNORDERED = /moldau consume \S+ -[ef]/;
const PATIENCE = { timeoutMs: 90_000, intervalMs: 250 };
const PATH = [process.env.PATH, findPostgres()].join(delimiter);

/** A folder in which Moldau is installed. */
export interface Reader {
  readonly cwd: string;
  readonly launcher: string;
  /** Whether a command may print warnings that the page does not show. */
  readonly allowsWarnings?: boolean;
}

interface Shell extends Reader {
  readonly env: Record<string, string>;
}

/** Creates a folder in `parent`, and installs the checkout or release in `root` there. */
export function newReader({ root, parent }: Record<"root" | "parent", string>): Reader {
  const cwd = mkdtempSync(join(parent, "reader-"));
  mkdirSync(join(cwd, "node_modules"));
  symlinkSync(root, join(cwd, "node_modules/moldau"));
  symlinkSync(join(__dirname, "../../../node_modules/tsx"), join(cwd, "node_modules/tsx"));
  return { cwd, launcher: join(root, "apps/cli/bin/moldau.cjs") };
}

export function hasPsql(): boolean {
  return findPostgres() !== undefined && !spawnSync("psql", ["--version"], { env: { PATH } }).error;
}

/** @throws at the first command that fails, or that does not print what the page shows */
export async function followTutorial(page: string, reader: Reader, postgres?: PostgresServer): Promise<void> {
  const [text] = page.split("## Use it in your project");
  const shell = { ...reader, env: { PATH, HOME: reader.cwd, ...(postgres && variablesOf(postgres)) } };
  const running: Program[] = [];
  const stopAll = () => Promise.all(running.splice(0).map((program) => program.stop()));
  let cluster: LocalCluster | undefined;
  try {
    for (const step of tutorialSteps(text!)) {
      if ("event" in step) await (step.event.startsWith("kill") ? running.shift()!.stop("SIGKILL") : stopAll());
      else if (/^(npm start|npx moldau up)/.test(step.line)) cluster = await up(step.line, shell);
      else if (ENDLESS.test(step.line)) {
        running.push(start(`exec env ${step.line}`, shell));
        await eventually(() => expectOutput(step, running.at(-1)!), PATIENCE);
      } else if (REPEATABLE.test(step.line)) await eventually(() => run(step, shell, text!), PATIENCE);
      else if (!step.line.startsWith("npm install")) await run(step, shell, text!);
    }
    assert(cluster, "The page starts no cluster.");
  } finally {
    await stopAll();
    await cluster?.stop();
  }
}

/** Also sets the variables that replace the default addresses, on which the pages rely. */
async function up(line: string, { cwd, launcher, env }: Shell): Promise<LocalCluster> {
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

function start(line: string, { cwd, launcher, env }: Shell): Program {
  const script = line
    .replace(/npx tsx|^node(?= )/m, `"${process.execPath}" --conditions=@moldau/source --import tsx`)
    .replace("npx moldau", `"${process.execPath}" "${launcher}"`)
    .replace("127.0.0.1:9092", env.BOOTSTRAP!)
    .replace("curl http://127.0.0.1:8088", `curl --fail --silent ${env.MOLDAU_SQL_SERVER}`)
    .replace(/(?<=localhost:|database\.port=)5432/g, env.PGPORT!);
  return new Program(spawn("sh", ["-c", script], { cwd, env, stdio: ["ignore", "pipe", "pipe"], timeout: 300_000 }));
}

async function run(command: Command, shell: Shell, page: string): Promise<void> {
  const program = start(command.line, shell);
  let errors = "";
  program.child.stderr!.on("data", (text: string) => (errors += text));
  assert.equal(await program.ended, 0, `${command.line}\nfailed:\n${program.output}`);
  const unexpected = errors.split("\n").filter((line) => line !== "" && !page.includes(`\n${line}\n`));
  if (!shell.allowsWarnings)
    assert.deepEqual(unexpected, [], `${command.line}\nprinted to standard error what the page does not show`);
  expectOutput(command, program);
}

/** The records of different partitions arrive in any order. */
function expectOutput({ line, shown }: Command, { output }: Program): void {
  for (const lines of UNORDERED.test(line) ? shown.map((each) => [each]) : [shown]) {
    const missing = missingLine(lines, output);
    assert.equal(missing, undefined, `${line}\ndid not print "${missing}":\n${output}`);
  }
}
