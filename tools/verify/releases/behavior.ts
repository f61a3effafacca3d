// Runs the programs of `programs/` on a release and on this checkout, each with its own servers, command and libraries.
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { bundleOf, type LocalCluster, Program, startLocalCluster } from "../../support/cluster";
import { compareObservations, type Comparison } from "./comparison";
import { bundle } from "./load";
import type { Installation, Observations } from "./programs/user";
import type { Tree } from "./releases";

const CONFIG = {
  "group.initial.rebalance.delay.ms": 0,
  "offsets.topic.num.partitions": 1,
  "transaction.state.log.num.partitions": 1,
};
/** `MOLDAU_COMPATIBILITY` selects the defaults of this minor version. */
const FORMER_MINOR = 3;
const LATEST_MINOR = Number.MAX_SAFE_INTEGER;

interface Setup {
  readonly tree: Tree;
  readonly minor: number;
  /** The working directory, with the cluster's data. */
  readonly folder: string;
  readonly env?: Record<string, string>;
}

export class Behavior {
  private byDefault: Promise<Observations> | undefined;
  private source: Promise<LocalCluster> | undefined;

  constructor(
    private readonly current: Tree,
    private readonly scratch: string,
  ) {}

  /** `minor` is 3 for release 0.3. */
  async compare(release: Tree, minor: number): Promise<Comparison> {
    const folder = this.newFolder();
    const [[released, stored], byDefault, former] = await Promise.all([
      this.run({ tree: release, minor, folder }, ["use", "store"]),
      (this.byDefault ??= this.useCheckout({})),
      minor === FORMER_MINOR && this.useCheckout({ MOLDAU_COMPATIBILITY: "0.3" }),
    ]);
    const [reopened] = await this.run({ tree: this.current, minor, folder }, ["reopen"]);
    return compareObservations({
      released: { ...released, ...stored },
      current: { ...byDefault, ...reopened },
      former: former ? { ...former, ...reopened } : undefined,
    });
  }

  async close(): Promise<void> {
    await (await this.source)?.stop();
  }

  private newFolder(): string {
    return mkdtempSync(join(this.scratch, "programs-"));
  }

  private async useCheckout(env: Record<string, string>): Promise<Observations> {
    return (await this.run({ tree: this.current, minor: LATEST_MINOR, folder: this.newFolder(), env }, ["use"]))[0]!;
  }

  private async run({ tree, minor, folder, env }: Setup, phases: readonly string[]): Promise<Observations[]> {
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
        services,
        launcher: join(tree.directory, "apps/cli/bin/moldau.cjs"),
        bootstrap: cluster.bootstrap,
        adminUrl: cluster.adminUrl,
        source: source.bootstrap.join(),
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
