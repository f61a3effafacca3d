// npm run verify -- roles: follows docs/operations/roles.md with a network namespace for each host.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { argumentsOf, check, temporaryFolder } from "../../support/suites";
import { namespacesRefused } from "../chaos/faults/network";

argumentsOf("npm run verify -- roles\nFollows docs/operations/roles.md on ten network namespaces. It needs root.", {});

check("moldau init gives a secured cluster of ten hosts", async () => {
  const refusal = await namespacesRefused();
  if (refusal !== undefined) return console.log(`SKIPPED roles: ${refusal}`);
  const directory = temporaryFolder("roles");
  const program = [process.execPath, ...process.execArgv, join(__dirname, "follow-page.ts"), directory];
  // The sandbox reaches no other host, and the kernel ends its processes with it.
  const child = spawn("unshare", ["--net", "--pid", "--mount-proc", "--kill-child", ...program], {
    stdio: "inherit",
    env: { PATH: `${process.env.PATH}:/usr/sbin:/sbin`, HOME: directory },
  });
  process.prependListener("exit", () => child.kill("SIGKILL"));
  assert.deepEqual(await once(child, "exit"), [0, null]);
});
