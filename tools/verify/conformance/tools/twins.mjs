// Runs the tools' script with Moldau's versions of Kafka's tools, and compares their output with that of Kafka's own tools against
// Apache Kafka. Needs only Node.
//   npx tsx --conditions=@moldau/source tools/verify/conformance/tools/twins.mjs
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { compareWithGoldens, comparisons } from "./compare.mjs";
import { script } from "./play.mjs";
import { playTools } from "./play-tools.mjs";
import { printToolTable } from "./table.mjs";
import { TwinRunner } from "./twin-runner.mjs";

/** Returns the results of `compareWithGoldens`. */
export async function playTwins({ port, steps = script, say = () => undefined }) {
  const results = await playTools({ against: "moldau", port, steps, runner: new TwinRunner(), say });
  return compareWithGoldens(results, comparisons.twins);
}

async function main() {
  const { values: options } = parseArgs({
    options: {
      port: { type: "string", default: "29600" },
      only: { type: "string" },
      verbose: { type: "boolean", short: "v", default: false },
    },
  });
  const steps = options.only ? script.filter(({ name }) => new RegExp(options.only).test(name)) : script;
  const say = (line) => process.stderr.write(`${line}\n`);
  const results = await playTwins({ port: Number(options.port), steps, say: options.verbose ? say : undefined });
  return printToolTable(results, { verbose: true }) ? 0 : 1;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) void main().then((status) => process.exit(status));
