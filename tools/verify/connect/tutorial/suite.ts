// Runs the commands of docs/connect/tutorial.md on free ports, and compares their output with the page.
import assert from "node:assert/strict";
import { execFile, spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { promisify } from "node:util";
import { eventually, launcher, type LocalCluster, Program, startLocalCluster } from "../../../support/cluster";
import { findPostgres, PostgresServer } from "../../../support/connect/postgres-server";
import { describeUnless } from "../../../support/suites";
import { type Command, missingLine, stepsOf } from "../../how-to/page";

const PAGE = join(__dirname, "../../../../docs/connect/tutorial.md");
/** These commands depend on work in the background, so a reader may have to repeat them too. */
const REPEATABLE = /'(?:SELECT|DROP DATABASE) /;

const programs = findPostgres();
const PATH = [process.env.PATH, programs].join(delimiter);

async function followPage(): Promise<void> {
  const [up, ...commands] = stepsOf(readFileSync(PAGE, "utf8")) as [Command, ...Command[]];
  assert.equal(up.line, "npx moldau up");
  const cwd = mkdtempSync(join(tmpdir(), "moldau-connect-tutorial-"));
  const shell = { cwd, env: { PATH, HOME: cwd } };
  const postgres = await PostgresServer.start();
  let cluster: LocalCluster | undefined;
  try {
    cluster = await startLocalCluster({
      config: { "group.initial.rebalance.delay.ms": 0 },
      launch: (args) => Program.node([launcher, ...args], shell),
    });
    const env = { ...shell.env, ...(await addressesOf(cluster, postgres)) };
    for (const { line, shown } of commands) {
      const script = line
        .replace("npx moldau", `"${process.execPath}" "${launcher}"`)
        .replace(/(?<=localhost:|database\.port=)5432/g, `${postgres.port}`);
      const run = async (): Promise<void> => {
        const { stdout, stderr } = await promisify(execFile)("sh", ["-c", script], { cwd, env, timeout: 120_000 });
        assert.equal(stderr, "", `${line}\nprinted to standard error:\n${stderr}`);
        const missing = missingLine(shown, stdout);
        assert.equal(missing, undefined, `${line}\ndid not print "${missing}":\n${stdout}`);
      };
      await (REPEATABLE.test(line) ? eventually(run, { timeoutMs: 60_000, intervalMs: 250 }) : run());
      console.log(`ok  ${line.split("\n")[0]}`);
    }
    assert.deepEqual(await postgres.query("SELECT slot_name FROM pg_replication_slots"), []);
  } finally {
    await Promise.all([cluster?.stop(), postgres.stop()]);
    rmSync(cwd, { recursive: true, force: true });
  }
}

/** The variables that replace the default addresses, on which the page relies. */
async function addressesOf(cluster: LocalCluster, { host, port, user, password }: PostgresServer) {
  return {
    MOLDAU_BOOTSTRAP: cluster.bootstrap.join(),
    MOLDAU_CONNECT: await cluster.serviceUrl("connect"),
    MOLDAU_SQL_SERVER: await cluster.serviceUrl("sql"),
    PGHOST: host,
    PGPORT: `${port}`,
    PGUSER: user,
    PGPASSWORD: password,
  };
}

const isInstalled = programs !== undefined && !spawnSync("psql", ["--version"], { env: { PATH } }).error;
describeUnless(!isInstalled && "PostgreSQL is not installed")("the tutorial", () => {
  test("its commands print what the page shows", followPage);
});
