import { spawn } from "node:child_process";
import { join } from "node:path";

/** Runs a script whose logger writes to standard error, which `spawn` makes a socket. */
function run(body: string) {
  const script = `
    const { createLogger } = require(${JSON.stringify(join(__dirname, "index.ts"))});
    const log = createLogger({ service: "s", nodeId: 1, level: "info" });
    ${body}`;
  const child = spawn(process.execPath, ["--require", "tsx/cjs", "--conditions", "@moldau/source", "-e", script], {
    stdio: ["ignore", "ignore", "pipe", "ipc"],
  });
  child.stderr!.pause();
  let text = "";
  child.stderr!.on("data", (data) => (text += String(data))).pause();
  const said = new Promise((resolve) => child.once("message", resolve));
  const ended = new Promise((resolve) => child.once("close", resolve));
  return { child, said, ended, text: () => text };
}

it("continues while the reader of standard error is stalled, also after a child process has removed O_NONBLOCK", async () => {
  const { child, said, ended } = run(`
    require("node:child_process").spawnSync("true", { stdio: "inherit" });
    for (let i = 0; i < 2_000; i++) log.info({ i }, "a topic was created");
    process.send("went on");`);
  expect(await said).toBe("went on");
  child.stderr!.resume();
  await ended;
});

it("writes the last lines before the process ends", async () => {
  const { child, said, ended, text } = run(`
    for (let i = 0; i < 1_000; i++) log.info({ i }, "a topic was created");
    log.fatal({ err: new Error("the disk is gone") }, "cannot go on");
    // The exit waits only half a second for the reader, so its clock is stopped.
    require("node:perf_hooks").performance.now = () => 0;
    process.send("ending", () => process.exit(1));`);
  await said;
  child.stderr!.resume();
  expect(await ended).toBe(1);
  const lines = text().trim().split("\n");
  expect(lines).toHaveLength(1_001);
  expect(lines.at(-1)).toContain("the disk is gone");
});

it("continues after standard error was closed", async () => {
  const { child, said, ended } = run(`
    process.on("message", () => {
      log.error("to a closed pipe");
      setTimeout(() => process.send("went on", () => process.exit(0)), 20);
    });
    process.send("ready");`);
  await said;
  child.stderr!.destroy();
  const next = new Promise((resolve) => child.once("message", resolve));
  child.send("go");
  expect(await next).toBe("went on");
  expect(await ended).toBe(0);
});
