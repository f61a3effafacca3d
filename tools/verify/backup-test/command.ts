import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";

export type Expected = { prints: RegExp; status?: number } | { killWhen: () => boolean };

/** `moldau` of a checkout, with these variables alone, for one cluster. */
export function commandFor(
  variables: Record<string, string>,
  bootstrap: readonly string[],
  checkout = join(__dirname, "../../.."),
) {
  const env = { ...variables, MOLDAU_BOOTSTRAP: bootstrap.join() };
  return async (line: string, expected: Expected): Promise<void> => {
    const program = join(checkout, "apps/cli/bin/moldau.cjs");
    const child = spawn(process.execPath, [program, ...line.split(" ")], { env, timeout: 300_000 });
    let output = "";
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => (output += String(chunk)));
    const watch = setInterval(() => "killWhen" in expected && expected.killWhen() && child.kill("SIGKILL"), 5);
    await once(child, "close").finally(() => clearInterval(watch));
    console.log(`$ moldau ${line}\n${child.signalCode ?? output.trimEnd()}`);
    if ("killWhen" in expected) return assert.equal(child.signalCode, "SIGKILL");
    assert.equal(child.exitCode, expected.status ?? 0);
    assert.match(output, expected.prints);
  };
}
