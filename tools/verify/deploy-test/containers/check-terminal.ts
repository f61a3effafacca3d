// The simplest deployment: `moldau up` in a terminal that is then closed.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../../../support/cluster";
import { delay, startedAt } from "../../chaos/cluster/machine";
import { check } from "../check";
import { ask } from "../sandbox/http";
import type { Task } from "../sandbox/sandbox";
import { commandOf } from "./build-image";

export async function checkTerminal({ image, directory }: Task): Promise<void> {
  const pidFile = join(directory, "data/run/up.pid");
  const ready = () => ask("http://127.0.0.1:9644/readyz");
  const startAndHangUp = async (prefix: string): Promise<number> => {
    const command = `exec ${prefix} "${process.execPath}" "${commandOf(image)}" up`;
    const terminal = spawn("script", ["--quiet", "--command", command, "/dev/null"], { cwd: directory });
    await eventually(ready);
    const pid = Number(readFileSync(pidFile, "utf8"));
    terminal.kill("SIGKILL");
    await once(terminal, "exit");
    return pid;
  };
  await check("terminal: closing it stops moldau up cleanly, but not under nohup", async () => {
    const pid = await startAndHangUp("");
    await eventually(() => assert.equal(startedAt(pid), undefined));
    assert(!existsSync(pidFile), "the stop was not clean");
    await startAndHangUp("nohup");
    await delay(1_000);
    await ready();
  });
}
