// The client and the testkit under the other runtimes that docs/package.md lists, in the versions that it lists.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Check, expectThat } from "./checks";
import { run } from "./command";
import { failureOf, installTool } from "./installers";

const page = readFileSync(join(__dirname, "../../../docs/package.md"), "utf8");
const CLUSTERS = [
  { options: { tls: true, sasl: true }, printed: "1 900000\n" },
  { options: { mode: "split", brokers: 2 }, printed: "1 900000\n" },
  { options: { mode: "child", registry: true, rest: true, sql: true, connect: true }, printed: "1 900000 200\n" },
];

function underRuntime(name: string, flags: readonly string[], ofClientCertificates: RegExp): Check {
  const [, version] = new RegExp(`^\\| ${name} \\| ([\\d.]+)`, "m").exec(page)!;
  return {
    what: `the client and the testkit under ${name} ${version}`,
    async run(place) {
      const program = await installTool(place, name.toLowerCase(), version);
      // Neither runtime may report to its makers or look for updates.
      const start = (...args: string[]) =>
        run(place, "env", ["DO_NOT_TRACK=1", "DENO_NO_UPDATE_CHECK=1", program, ...flags, ...args]);
      for (const { options, printed } of CLUSTERS) {
        const output = await start("runtime.mjs", JSON.stringify(options));
        expectThat(output === printed, `with ${JSON.stringify(options)}, it printed ${output}`);
      }
      const outcome = await failureOf(start("client-certificates.mjs"));
      expectThat(ofClientCertificates.test(outcome), `with client certificates, ${outcome}`);
    },
  };
}

export const runtimes = [
  underRuntime("Bun", ["--no-install"], /^it succeeded: served\nrejected\n$/),
  underRuntime("Deno", ["run", "--allow-all"], /Deno does not verify the certificates of clients/),
];
