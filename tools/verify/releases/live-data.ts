// The release fills a cluster through `programs/`, and this checkout opens it. Each side uses its own servers, command and libraries.
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual, promisify } from "node:util";
import { bundleOf, Program, startLocalCluster } from "../../support/cluster";
import { findPostgres, PostgresServer } from "../../support/connect/postgres-server";
import type { Comparison } from "./comparison";
import type { Run } from "./inputs/histories";
import { QUICK_CLUSTER } from "./inputs/site";
import { bundle } from "./load";
import type { Installation, Observations } from "./programs/user";
import type { Tree } from "./releases";

/** What stays in place while the installation is upgraded. */
interface Surroundings extends Pick<Installation, "source" | "database"> {
  /** The working directory, with the cluster's data. */
  readonly folder: string;
}

export async function compareLiveData({
  release,
  candidate,
  scratch,
}: Pick<Run, "release" | "candidate" | "scratch">): Promise<Comparison> {
  await using servers = new AsyncDisposableStack();
  const source = servers.adopt(
    await startLocalCluster({ config: QUICK_CLUSTER }),
    async (cluster) => void (await cluster.stop()),
  );
  const postgres = findPostgres() ? servers.adopt(await PostgresServer.start(), (server) => server.stop()) : undefined;
  if (!postgres) console.log("SKIPPED the JDBC sinks: PostgreSQL is not installed");
  const surroundings = {
    folder: mkdtempSync(join(scratch, "live-data-")),
    source: source.bootstrap.join(),
    database: postgres && databaseOf(postgres),
  };
  const released = await observe(release, "store", surroundings);
  const current = await observe(candidate, "reopen", surroundings);
  const names = Object.keys(released);
  const breaks = names
    .filter((name) => !isDeepStrictEqual(current[name], released[name]))
    .map((name) => `${name}: ${JSON.stringify(current[name])} instead of ${JSON.stringify(released[name])}`);
  return { checked: names.length, breaks };
}

function databaseOf({ host, port, user, password }: PostgresServer): Installation["database"] {
  return { host, port, user, password, database: "postgres" };
}

async function observe(tree: Tree, phase: "store" | "reopen", surroundings: Surroundings): Promise<Observations> {
  const { folder, source, database } = surroundings;
  const options = { cwd: folder, env: { PATH: process.env["PATH"], HOME: folder } };
  const script = bundle(tree, `import ${JSON.stringify(join(__dirname, "programs/main.ts"))};`);
  await using cleanUp = new AsyncDisposableStack();
  cleanUp.defer(() => rmSync(script));
  const cluster = await startLocalCluster({
    data: join(folder, "data"),
    config: QUICK_CLUSTER,
    args: ["--sql-port", "0", "--connect-port", "0"],
    launch: (args) => Program.node([bundleOf("standalone", tree.directory), ...args], options),
  });
  cleanUp.defer(async () => void (await cluster.stop()));
  const installation: Installation = {
    launcher: join(tree.directory, "apps/cli/bin/moldau.cjs"),
    bootstrap: cluster.bootstrap,
    services: { sql: await cluster.serviceUrl("sql"), connect: await cluster.serviceUrl("connect") },
    source,
    database,
  };
  const args = [script, phase, JSON.stringify(installation)];
  return JSON.parse((await promisify(execFile)(process.execPath, args, options)).stdout) as Observations;
}
