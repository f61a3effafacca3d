// The admin client and the serializers under the other runtimes that docs/package.md lists, in the versions that it lists.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Check, expectThat } from "./checks";
import { run } from "./command";
import { installTool } from "./installers";

const page = readFileSync(join(__dirname, "../../../docs/package.md"), "utf8");
/** The last two lines are the errors of a producer and of the testkit. */
const EXPECTED = /^true\ntea\ntea\ntea\n(.*use Node 26.*\n){2}$/;

function underRuntime(name: string, flags: readonly string[]): Check {
  const [, version] = new RegExp(`^\\| ${name} \\| ([\\d.]+)`, "m").exec(page)!;
  return {
    what: `the admin client and the serializers under ${name} ${version}`,
    async run(place) {
      const program = await installTool(place, name.toLowerCase(), version);
      // Neither runtime may report to its makers or look for updates.
      const command = ["env", "DO_NOT_TRACK=1", "DENO_NO_UPDATE_CHECK=1", program, ...flags];
      const output = await run(place, "node", ["runtime-cluster.mjs", ...command]);
      expectThat(EXPECTED.test(output), `it printed ${output}`);
    },
  };
}

export const runtimes = [underRuntime("Bun", ["--no-install"]), underRuntime("Deno", ["run", "--allow-all"])];
