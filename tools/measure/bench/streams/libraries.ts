// Builds the application for each of the two libraries.
import { spawn, spawnSync } from "node:child_process";
import { existsSync, renameSync } from "node:fs";
import { delimiter, join } from "node:path";
import { build } from "esbuild";
import { Program } from "../../../support/cluster";

export interface Library {
  readonly name: "moldau" | "java";
  /** `dir` becomes the last argument, the state directory. */
  launch(args: readonly string[], dir: string): Program;
}

const work = join(__dirname, "../.work/streams");

export interface Profiles {
  readonly kind: "cpu" | "allocation";
  readonly directory: string;
}

/** With `profiles`, SIGUSR2 starts and ends a profile. */
export async function buildMoldau(profiles: Profiles | undefined): Promise<Library> {
  const outfile = join(work, "application.cjs");
  await build({
    entryPoints: [join(__dirname, "application.ts")],
    outfile,
    bundle: true,
    platform: "node",
    target: "node26",
    conditions: ["@moldau/source"],
    supported: { "dynamic-import": false },
    external: ["koffi", "snappy", "@opentelemetry/api"],
    logLevel: "error",
  });
  const hooks = { cpu: "../cpu-profile.cjs", allocation: "allocation-profile.cjs" };
  const hook = profiles === undefined ? [] : ["--require", join(__dirname, hooks[profiles.kind])];
  const env = { ...process.env, CPU_PROFILE_DIR: profiles?.directory };
  return { name: "moldau", launch: (args, dir) => Program.node([...hook, outfile, ...args, dir], { env }) };
}

/** Returns the reason if Kafka Streams is not available. */
export function buildJava(): Library | string {
  if (spawnSync("javac", ["-version"]).status !== 0) return "no JDK";
  const jars = join(work, "kafka-streams-4.4.0");
  if (!existsSync(jars)) {
    const goal = ["dependency:copy-dependencies", `-DoutputDirectory=${jars}.part`];
    const { status } = spawnSync("mvn", ["-q", "-B", "-f", join(__dirname, "pom.xml"), ...goal]);
    if (status !== 0) return "no Maven, or Maven Central cannot be reached";
    renameSync(`${jars}.part`, jars);
  }
  const classPath = ["-cp", [join(jars, "*"), work].join(delimiter)];
  const javac = spawnSync("javac", [...classPath, "-proc:none", "-d", work, join(__dirname, "Application.java")]);
  if (javac.status !== 0) throw new Error(`Application.java does not compile:\n${String(javac.stderr)}`);
  return {
    name: "java",
    // RocksDB unpacks its binary into the temporary directory, and a killed JVM does not remove it.
    launch: (args, dir) =>
      new Program(spawn("java", [...classPath, `-Djava.io.tmpdir=${dir}`, "Application", ...args, dir])),
  };
}
