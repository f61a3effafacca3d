import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { KafkaStreams } from "@moldau/streams";
import type { JavaPrograms } from "../java-programs";
import { buildTopology } from "../scenario/build-topology";
import { APPLICATION_ID } from "../scenario/scenario";
import { APPLICATION, generateInput, OUTPUTS } from "./scenario";
import { type TestCluster, withTestCluster } from "./test-cluster";

/** Returns whether an application that Java starts and Moldau continues has the results of one that Java runs alone. */
export async function checkContinuation(java: JavaPrograms): Promise<boolean> {
  const [first, second] = generateInput();
  const root = mkdtempSync(join(tmpdir(), "moldau-continuation-"));
  try {
    const expected = await withTestCluster(async (cluster) => {
      await cluster.send([...first, ...second]);
      await runJava(java, cluster, join(root, "uninterrupted"));
      return cluster.results();
    });
    const { halfway, actual } = await withTestCluster(async (cluster) => {
      // Both use one state directory, as they would on the same machine.
      const stateDir = join(root, "continued");
      await cluster.send(first);
      await runJava(java, cluster, stateDir);
      const halfway = await cluster.results();
      await cluster.send(second);
      await runMoldau(cluster, stateDir);
      return { halfway, actual: await cluster.results() };
    });
    console.log(`Started in Java and continued in TypeScript, with ${first.length} and ${second.length} records:`);
    return OUTPUTS.map(({ title }, index) => report(title, expected[index]!, halfway[index]!, actual[index]!)).every(
      Boolean,
    );
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
}

async function runJava(java: JavaPrograms, cluster: TestCluster, stateDir: string): Promise<void> {
  const args = [...java.options, "Application", cluster.bootstrap.join(), stateDir, JSON.stringify(APPLICATION)];
  const application = spawn("java", args, { stdio: ["pipe", "inherit", "inherit"] });
  const exited = once(application, "exit");
  try {
    await Promise.race([cluster.caughtUp(), exited]);
    application.stdin.end();
    const [status] = (await exited) as [number | null];
    if (status !== 0) throw new Error(`The Java application exited with status ${status}.`);
  } finally {
    application.kill("SIGKILL");
  }
}

async function runMoldau(cluster: TestCluster, stateDir: string): Promise<void> {
  const streams = new KafkaStreams(buildTopology(APPLICATION), {
    applicationId: APPLICATION_ID,
    bootstrap: cluster.bootstrap,
    stateDir,
    processingGuarantee: "exactly_once_v2",
  });
  try {
    await streams.start();
    await Promise.race([cluster.caughtUp(), streams.stopped]);
  } finally {
    await streams.close();
  }
}

function report(title: string, expected: string[], halfway: string[], actual: string[]): boolean {
  const isEqual = expected.join() === actual.join();
  // The check would prove nothing if either half had no effect.
  const passes = isEqual && halfway.length > 0 && halfway.join() !== actual.join();
  const counts = `${halfway.length} results after Java, ${actual.length} at the end, ${expected.length} without interruption`;
  console.log(`  ${passes ? "equal" : "FAILED"}: ${title} (${counts})`);
  for (const line of expected.filter((each) => !actual.includes(each)).slice(0, 3)) console.log(`    missing ${line}`);
  for (const line of actual.filter((each) => !expected.includes(each)).slice(0, 3))
    console.log(`    unexpected ${line}`);
  return passes;
}
