// npm run generate -- kafka-configs: records the configuration keys of Apache Kafka, with which a test compares Moldau's.
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { classPath, prepareReference } from "./reference.mjs";

const target = fileURLToPath(
  new URL("../../../libs/cores/config-keys/testdata/apache-kafka-keys.tsv", import.meta.url),
);
const missing = prepareReference((line) => process.stderr.write(`${line}\n`));
if (missing !== undefined) {
  console.error(missing);
  process.exit(1);
}
writeFileSync(target, execFileSync("java", ["-cp", classPath, "ConfigKeys"], { encoding: "utf8" }));
