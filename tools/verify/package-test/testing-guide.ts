// The JavaScript examples of the testing guide, which start child processes, run as the installed manual has them.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Check, expectThat, tool } from "./checks";
import { type Place, run } from "./command";

const FAILOVER_LINES_MAX = 19;

/** Saves each example whose first line is a comment with its file name, and returns their texts by name. */
function saveExamples({ folder }: Place): Map<string, string> {
  const guide = readFileSync(join(folder, "node_modules/moldau/docs/guides/testing.md"), "utf8");
  const examples = [...guide.matchAll(/^```js\n\/\/ (\S+)\n(.*?)^```/gms)].map(
    ([, name, text]) => [name!, text!] as const,
  );
  for (const [name, text] of examples) writeFileSync(join(folder, name), text);
  return new Map(examples);
}

const jest = [tool("jest/bin/jest.js"), "--rootDir=."];

export const testingGuide: Check = {
  what: "the testing guide: kafkajs against a broker failure, and a shared cluster with Jest and Vitest",
  async run(place) {
    const examples = saveExamples(place);
    const lines = examples.get("failover.test.cjs")!.trimEnd().split("\n").length;
    expectThat(lines <= FAILOVER_LINES_MAX, `the failover test has ${lines} lines`);
    await run(place, "node", [...jest, "--runTestsByPath", "failover.test.cjs"]);

    await run(place, "node", [...jest, "--globalSetup=./cluster.setup.cjs", "--runTestsByPath", "shared.test.cjs"]);
    const config = { test: { globalSetup: "./cluster.setup.cjs", globals: true, include: ["shared.test.cjs"] } };
    writeFileSync(join(place.folder, "shared.config.mjs"), `export default ${JSON.stringify(config)};`);
    await run(place, "node", [tool("vitest/vitest.mjs"), "run", "--config", "shared.config.mjs"]);
    return `the failover test has ${lines} lines`;
  },
};
