import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { KafkaStreams } from "@moldau/streams";
import { build } from "esbuild";
import { entryOf, lacksRelease, LAST_RELEASE, releaseTree } from "../../releases/releases";
import type { JavaPrograms } from "../java-programs";
import { buildTopology } from "../scenario/build-topology";
import { APPLICATION_ID } from "../scenario/scenario";
import { APPLICATION, generateInput, OUTPUTS } from "./scenario";
import { type TestCluster, withTestCluster } from "./test-cluster";

interface Predecessor {
  readonly name: string;
  readonly command: string;
  readonly argsOf: (bootstrap: string, stateDir: string) => string[];
  /** Whether its state directory can be continued. */
  readonly leavesState: boolean;
}

/**
 * Returns whether an application that Java or the last release starts, and this checkout continues, has the results of one that Java runs alone.
 * With `inTenant`, the former runs inside a tenant.
 */
export async function checkContinuation({ options }: JavaPrograms, { inTenant = false } = {}): Promise<boolean> {
  const [first, second] = generateInput();
  const root = mkdtempSync(join(tmpdir(), "moldau-continuation-"));
  const argsOf = (...args: string[]) => [...options, "Application", ...args, JSON.stringify(APPLICATION)];
  const java: Predecessor = { name: "Java", command: "java", argsOf, leavesState: false };
  try {
    const expected = await withTestCluster(async (cluster) => {
      await cluster.send([...first, ...second]);
      await run(java, cluster, join(root, "uninterrupted"));
      return cluster.results();
    });
    if (lacksRelease()) console.log(`SKIPPED the last release: ${lacksRelease()}`);
    let hasPassed = true;
    for (const predecessor of lacksRelease() ? [java] : [java, await buildRelease(root)]) {
      const { halfway, actual, restored } = await withTestCluster(
        async (cluster) => {
          // Both use one state directory, as they would on the same machine.
          const stateDir = join(root, `after-${predecessor.name}`);
          await cluster.send(first);
          await run(predecessor, cluster, stateDir);
          const halfway = await cluster.results();
          await cluster.send(second);
          const restored = await runMoldau(cluster, stateDir);
          return { halfway, actual: await cluster.results(), restored };
        },
        { inTenant },
      );
      const counts = `${first.length} and ${second.length} records; ${restored} changelog records were restored`;
      console.log(`Started in ${predecessor.name} and continued in this checkout, with ${counts}:`);
      const results = OUTPUTS.map(({ title }, index) =>
        report(title, expected[index]!, halfway[index]!, actual[index]!),
      );
      if (predecessor.leavesState && restored > 0) console.log("  FAILED: the local state was not kept");
      hasPassed &&= results.every(Boolean) && !(predecessor.leavesState && restored > 0);
    }
    return hasPassed;
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
}

async function buildRelease(root: string): Promise<Predecessor> {
  const tree = releaseTree();
  // The bundle loads its native packages from here.
  symlinkSync(join(tree.directory, "node_modules"), join(root, "node_modules"), "junction");
  const outfile = join(root, "application.cjs");
  await build({
    entryPoints: [join(__dirname, "application.ts")],
    outfile,
    bundle: true,
    platform: "node",
    conditions: ["@moldau/source"],
    alias: { "@moldau/streams": entryOf(tree, "streams") },
    supported: { "dynamic-import": false },
    external: ["koffi", "snappy", "@opentelemetry/api"],
    logLevel: "error",
  });
  return { name: LAST_RELEASE, command: process.execPath, argsOf: (...args) => [outfile, ...args], leavesState: true };
}

async function run({ name, command, argsOf }: Predecessor, cluster: TestCluster, stateDir: string): Promise<void> {
  const application = spawn(command, argsOf(cluster.bootstrap.join(), stateDir), {
    stdio: ["pipe", "inherit", "inherit"],
  });
  const exited = once(application, "exit");
  try {
    await Promise.race([cluster.caughtUp(), exited]);
    application.stdin.end();
    const [status] = (await exited) as [number | null];
    if (status !== 0) throw new Error(`The application of ${name} exited with status ${status}.`);
  } finally {
    application.kill("SIGKILL");
  }
}

/** Returns the number of restored changelog records. */
async function runMoldau(cluster: TestCluster, stateDir: string): Promise<number> {
  const streams = new KafkaStreams(buildTopology(APPLICATION), {
    applicationId: APPLICATION_ID,
    bootstrap: cluster.bootstrap,
    stateDir,
    processingGuarantee: "exactly_once_v2",
  });
  try {
    await streams.start();
    await Promise.race([cluster.caughtUp(), streams.stopped]);
    return streams.status().restored;
  } finally {
    await streams.close();
  }
}

function report(title: string, expected: string[], halfway: string[], actual: string[]): boolean {
  const isEqual = expected.join() === actual.join();
  // The check would prove nothing if either half had no effect.
  const passes = isEqual && halfway.length > 0 && halfway.join() !== actual.join();
  const counts = `${halfway.length} results halfway, ${actual.length} at the end, ${expected.length} without interruption`;
  console.log(`  ${passes ? "equal" : "FAILED"}: ${title} (${counts})`);
  for (const line of expected.filter((each) => !actual.includes(each)).slice(0, 3)) console.log(`    missing ${line}`);
  for (const line of actual.filter((each) => !expected.includes(each)).slice(0, 3))
    console.log(`    unexpected ${line}`);
  return passes;
}
