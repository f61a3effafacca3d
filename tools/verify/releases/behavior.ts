// Runs the programs of `programs/` on a release and on this checkout, each with its own servers, command and libraries.
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { promisify } from "node:util";
import { bundleOf, type LocalCluster, Program, startLocalCluster } from "../../support/cluster";
import { findPostgres, PostgresServer } from "../../support/connect/postgres-server";
import { compareObservations, type Comparison, formerEnvironment } from "./comparison";
import { bundle } from "./load";
import type { Installation, Observations } from "./programs/user";
import type { Tree } from "./releases";

const CONFIG = {
  "group.initial.rebalance.delay.ms": 0,
  "offsets.topic.num.partitions": 1,
  "transaction.state.log.num.partitions": 1,
};
const LATEST_MINOR = Number.MAX_SAFE_INTEGER;

interface Setup {
  readonly tree: Tree;
  readonly minor: number;
  /** The working directory, with the cluster's data. */
  readonly folder: string;
  readonly isBrief: boolean;
  readonly env?: Record<string, string>;
}

export class Behavior {
  private byDefault: Promise<Observations> | undefined;
  private source: Promise<LocalCluster> | undefined;
  private postgres: Promise<PostgresServer> | undefined;

  constructor(
    private readonly current: Tree,
    private readonly scratch: string,
  ) {}

  /** `minor` is 3 for release 0.3. With `isBrief`, only the programs run whose results depend on its defaults. */
  async compare(release: Tree, minor: number, isBrief: boolean): Promise<Comparison> {
    const folder = this.newFolder();
    const env = formerEnvironment(minor);
    const [[released, stored], byDefault, former] = await Promise.all([
      this.run({ tree: release, minor, folder, isBrief }, ["use", "store"]),
      (this.byDefault ??= this.useCheckout({}, false)),
      env && this.useCheckout(env, isBrief),
    ]);
    const [reopened] = await this.run({ tree: this.current, minor, folder, isBrief }, ["reopen"]);
    return compareObservations({
      released: { ...released, ...stored },
      current: { ...byDefault, ...reopened },
      former: env && { env, seen: { ...former, ...reopened } },
    });
  }

  async close(): Promise<void> {
    await (await this.source)?.stop();
    await (await this.postgres)?.stop();
  }

  private newFolder(): string {
    return mkdtempSync(join(this.scratch, "programs-"));
  }

  /** Each cluster has its own database, which it finds again after an upgrade. */
  private async databaseOf(folder: string): Promise<Installation["database"]> {
    if (!findPostgres()) return void console.log("SKIPPED the programs with JDBC sinks: PostgreSQL is not installed");
    const server = await (this.postgres ??= PostgresServer.start());
    const { host, port, user, password } = server;
    const database = basename(folder);
    const known = await server.query(`SELECT FROM pg_database WHERE datname = '${database}'`);
    if (known.length === 0) await server.query(`CREATE DATABASE "${database}"`);
    return { host, port, user, password, database };
  }

  private async useCheckout(env: Record<string, string>, isBrief: boolean): Promise<Observations> {
    return (
      await this.run({ tree: this.current, minor: LATEST_MINOR, folder: this.newFolder(), isBrief, env }, ["use"])
    )[0]!;
  }

  private async run({ tree, minor, folder, isBrief, env }: Setup, phases: readonly string[]): Promise<Observations[]> {
    const options = { cwd: folder, env: { PATH: process.env["PATH"], HOME: folder, ...env } };
    const names = minor < 3 ? [] : ["sql", "connect"];
    const source = await (this.source ??= startLocalCluster({ config: CONFIG }));
    const cluster = await startLocalCluster({
      data: join(folder, "data"),
      config: CONFIG,
      args: names.flatMap((name) => [`--${name}-port`, "0"]),
      launch: (args) => Program.node([bundleOf("standalone", tree.directory), ...args], options),
    });
    const script = bundle(tree, `import ${JSON.stringify(join(__dirname, "programs/main.ts"))};`);
    try {
      const services: Record<string, string> = {};
      for (const name of names) services[name] = await cluster.serviceUrl(name);
      const installation: Installation = {
        minor,
        isBrief,
        services,
        launcher: join(tree.directory, "apps/cli/bin/moldau.cjs"),
        bootstrap: cluster.bootstrap,
        adminUrl: cluster.adminUrl,
        source: source.bootstrap.join(),
        database: minor < 3 ? undefined : await this.databaseOf(folder),
      };
      const results: Observations[] = [];
      for (const phase of phases) {
        const { stdout } = await promisify(execFile)(
          process.execPath,
          [script, phase, JSON.stringify(installation)],
          options,
        );
        results.push(JSON.parse(stdout) as Observations);
      }
      return results;
    } finally {
      rmSync(script);
      await cluster.stop();
    }
  }
}
