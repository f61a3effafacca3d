// Compares the output of tools with the recorded output of Kafka's tools against Apache Kafka (../goldens/tools.txt), and looks up
// expected differences.
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseGoldens } from "./golden.mjs";

const here = dirname(fileURLToPath(import.meta.url));
export const goldensFile = join(here, "../goldens/tools.txt");
const readJson = (name) => JSON.parse(readFileSync(join(here, name), "utf8"));

/**
 * `shown` selects the compared part of a result, `explained` names the files with expected differences, by step.
 *
 * - kafka: Kafka's own tools; everything is compared.
 * - twins: Moldau's versions of the tools: the exit status, and the lines of standard output in any order, since Java's sets and
 *   maps have no fixed order. Exception names before error texts are ignored, and so is the group that Kafka's console consumer
 *   creates. Standard error is not compared.
 */
export const comparisons = {
  kafka: {
    shown: ({ code, stdout, stderr }) => ({ code, stdout: rightsInAnyOrder(stdout), stderr }),
    explained: ["explained.json"],
  },
  twins: {
    shown: ({ code, stdout }) => ({ code, stdout: comparableLines(stdout), stderr: "" }),
    explained: ["explained.json", "twins-explained.json"],
  },
};

/** kafka-acls prints a set of permissions, whose order changes from run to run, and indents all but the first. */
const rightsInAnyOrder = (text) =>
  text.includes("(principal=")
    ? text
        .split("\n")
        .map((line) => line.trim())
        .sort()
        .join("\n")
    : text;

const comparableLines = (text) =>
  text
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => line !== "" && !/^(?:Caused by: )?[\w.$]+(?:Exception|Error): |^console-consumer-/.test(line))
    .map((line) => line.replace(/(Configs: )(.*)$/, (_, title, list) => title + list.split(",").sort().join(",")))
    .sort()
    .join("\n");

/** Each result with whether it equals the recorded one, and the reason for an expected difference. */
export function compareWithGoldens(results, { shown, explained }) {
  const goldens = parseGoldens(readFileSync(goldensFile, "utf8"));
  const reasons = Object.assign({}, ...explained.map(readJson));
  return results.map((result) => {
    const known = goldens.get(result.name);
    const [golden, ours] = [known && shown(known), shown(result)];
    const same = golden !== undefined && ["code", "stdout", "stderr"].every((field) => golden[field] === ours[field]);
    return { ...result, ...ours, golden, same, reason: same ? undefined : reasons[result.name] };
  });
}
