import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Result, skipped } from "./results";
import type { Stage } from "./stage";

/** Runs the shell blocks of the REST proxy's manual against `moldau up`. Their comments are answers, with … for any text. */
export async function followRestManual(stage: Stage): Promise<Result[]> {
  const outputOf = async (script: string, env = {}): Promise<string> => {
    const shell = stage.shell(script, env);
    await shell.ended;
    return shell.output();
  };
  if ((await outputOf("command -v curl")) === "") return skipped("docs/guides/rest-proxy.md", "curl is not installed");
  const page = readFileSync(join(__dirname, "../../../../docs/guides/rest-proxy.md"), "utf8");
  const script = [...page.matchAll(/^```sh\n(.*?)^```/gms)].map(([, block]) => block).join("");
  const url = await (await stage.up()).serviceUrl("rest");
  const curl = `curl() { command curl -sS --fail --noproxy '*' -w '\\n' "$@"; }`;
  const lines = (await outputOf(`set -e; ${curl}\n${script}`, { REST: url })).split(/[\r\n]+/);
  return [...script.matchAll(/^# (.*)/gm)].map(([, name = ""]) => {
    const pattern = new RegExp(`^${name.split("…").map(RegExp.escape).join(".*")}$`);
    const at = lines.findIndex((line) => pattern.test(line));
    lines.splice(0, at + 1);
    return at < 0 ? { name, outcome: "failed", detail: lines.join("\n") } : { name, outcome: "passed" };
  });
}
