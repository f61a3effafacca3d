// Applies the cases with Kafka's and Debezium's own transforms, and checks that java-results.jsonl is what they return.
// With --write, it replaces that file. The spec compares our transforms with it.
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { pluginPath, prepareJavaWorker, workerJars } from "../../../support/connect/java-worker";
import { describeUnless } from "../../../support/suites";
import { cases } from "./cases";

describeUnless(prepareJavaWorker({ debezium: true }))("transforms", () => {
  test(`${cases.length} recorded results are those of Java`, () => {
    const file = join(__dirname, "java-results.jsonl");
    const classPath = [join(workerJars, "*"), join(pluginPath, "connectors", "*")].join(delimiter);
    const options = ["-XX:TieredStopAtLevel=1", "-Dorg.slf4j.simpleLogger.defaultLogLevel=off", "-cp", classPath];
    const input = cases.map((test) => `${JSON.stringify(test)}\n`).join("");
    const results = execFileSync("java", [...options, join(__dirname, "Apply.java")], { input, encoding: "utf8" });
    if (process.argv.includes("--write")) writeFileSync(file, results);
    expect(readFileSync(file, "utf8")).toBe(results);
  });
});
