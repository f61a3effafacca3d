// Downloads Kafka's tools from Maven Central and compiles their runner.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { referenceVersion } from "../../../support/apache-kafka/reference.mjs";
import { JavaRunner } from "./java-runner.mjs";

const work = fileURLToPath(new URL("../.work/", import.meta.url));
const project = fileURLToPath(new URL("../drivers/java-tools/", import.meta.url));
const jars = join(work, "java-tools");
const classes = join(work, "java-tools-classes");

function failure(command, args, cwd) {
  try {
    execFileSync(command, args, { cwd, stdio: ["ignore", "pipe", "pipe"], encoding: "utf8" });
    return undefined;
  } catch (error) {
    return String(error.stderr || error.stdout || error.message)
      .trim()
      .split("\n")
      .pop();
  }
}

/** Returns a runner, or {missing: reason}. */
export function openJavaRunner(say = () => undefined) {
  if (failure("javac", ["-version"]) || failure("mvn", ["-v"])) return { missing: "no JDK with Maven" };
  // kafka-configs is part of the broker's jar.
  if (!existsSync(jars) || !readdirSync(jars).includes(`kafka_2.13-${referenceVersion}.jar`)) {
    rmSync(jars, { recursive: true, force: true });
    say("fetching Kafka's tools from Maven Central …");
    const failed = failure("mvn", ["-q", "-B", "dependency:copy-dependencies", `-DoutputDirectory=${jars}`], project);
    if (failed) {
      rmSync(jars, { recursive: true, force: true });
      return { missing: `Maven Central cannot be reached: ${failed}` };
    }
  }
  const source = join(project, "ToolRunner.java");
  const compiled = join(classes, "ToolRunner.class");
  if (!existsSync(compiled) || statSync(compiled).mtimeMs < statSync(source).mtimeMs) {
    mkdirSync(classes, { recursive: true });
    const failed = failure("javac", ["-cp", join(jars, "*"), "-d", classes, source]);
    if (failed) return { missing: `the runner does not compile: ${failed}` };
  }
  return new JavaRunner(jars, classes);
}
