import { spawn, spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { quietPeriod } from "@moldau/e2e-support";

const FROM_SOURCES = ["--require", "tsx/cjs", "--conditions", "@moldau/source"];

let directory: string;
beforeEach(() => (directory = mkdtempSync(join(tmpdir(), "moldau-life-"))));
afterEach(() => rmSync(directory, { recursive: true }));

/** A process without roles, with a log file. */
function run(start: string, processMs = 30_000) {
  const file = join(directory, "a.log");
  const script = `
    const { createTelemetry } = require("@moldau/telemetry");
    const { runMain, runUntilStopped } = require(${JSON.stringify(join(__dirname, "process-life.ts"))});
    const settings = { "moldau.log.level": "info", "moldau.log.file": ${JSON.stringify(file)} };
    const telemetry = createTelemetry({
      config: { string: (key) => settings[key] ?? "", number: () => 0 }, service: "s", nodeId: 1,
    });
    const { log } = telemetry;
    process.on("message", (message) => log.info(message));
    runMain("test", () => runUntilStopped(telemetry, { processMs: ${processMs} }, async (life) => { ${start} }));`;
  const child = spawn(process.execPath, [...FROM_SOURCES, "-e", script], {
    stdio: ["ignore", "pipe", "pipe", "ipc"],
  });
  const said = () => new Promise((resolve) => child.once("message", resolve));
  const ended = new Promise((resolve) => child.once("exit", (code, signal) => resolve(signal ?? code)));
  const messages = (name = "a.log") =>
    readFileSync(join(directory, name), "utf8")
      .trim()
      .split("\n")
      .map((line) => (JSON.parse(line) as { msg: string }).msg);
  return { child, file, said, ended, messages };
}

it("reports a usage error that is thrown before the first await, without a stack trace", () => {
  const script = `
    const { runMain, UsageError } = require(${JSON.stringify(join(__dirname, "process-life.ts"))});
    runMain("test", () => { throw new UsageError("no such command"); });`;
  const { status, stderr } = spawnSync(process.execPath, [...FROM_SOURCES, "-e", script], { encoding: "utf8" });
  expect({ status, stderr }).toEqual({ status: 2, stderr: "test: no such command\n" });
});

it("reopens its log file on SIGHUP without a terminal, and survives a closed standard output", async () => {
  const { child, file, said, ended, messages } = run(`
    process.on("SIGHUP", () => process.stdout.write("to a closed pipe", () => process.send("heard")));
    process.send("ready");
    return { stop: async () => undefined };`);
  await said();
  child.stdout!.destroy();
  renameSync(file, `${file}.old`);
  child.kill("SIGHUP");
  await said();
  child.kill("SIGTERM");
  expect(await ended).toBe(0);
  expect(messages()).toEqual(["stopping", "stopped"]);
});

it.each([
  ["SIGTERM", 0],
  ["SIGINT", 1],
] as const)("stops cleanly, and after a %s during the stop ends with status %i", async (again, status) => {
  const { child, said, ended } = run(`
    process.send("ready");
    return { stop: () => new Promise((resolve) => { process.send("stopping"); process.once("message", resolve); }) };`);
  await said();
  const stopping = said();
  child.kill("SIGTERM");
  await stopping;
  child.kill(again);
  if (status === 0) {
    await quietPeriod(300);
    child.send("finish");
  }
  expect(await ended).toBe(status);
});

it("logs every failure, also during a start that never ends", async () => {
  const { ended, messages } = run(`
    setTimeout(() => life.fatal(new Error("first")), 1);
    setTimeout(() => life.fatal(new Error("second")), 20);
    setTimeout(() => process.exit(7), 100);
    return new Promise(() => undefined);`);
  expect(await ended).toBe(7);
  expect(messages()).toEqual(["stopping", "first", "another failure during shutdown"]);
});

it("ends with status 1 when the stop takes longer than its grace period", async () => {
  const slowStop = `process.send("ready"); return { stop: () => new Promise((resolve) => setTimeout(resolve, 5_000)) };`;
  const { child, said, ended, messages } = run(slowStop, 50);
  await said();
  child.kill("SIGTERM");
  expect(await ended).toBe(1);
  expect(messages()).toEqual(["stopping", "the clean shutdown took too long; exiting now"]);
});

it("lets a stop continue for as long as it makes progress", async () => {
  // The interval starts before the stop, so it is always due before the limit, even in a process that was paused.
  const start = `
    setInterval(life.noteStopProgress, 5);
    process.send("ready");
    return { stop: () => new Promise((resolve) => setTimeout(resolve, 900)) };`;
  const { child, said, ended } = run(start, 400);
  await said();
  child.kill("SIGTERM");
  expect(await ended).toBe(0);
});
