import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const onLinux = process.platform === "linux" ? it.concurrent : it.skip;
const directory = mkdtempSync(join(tmpdir(), "moldau-exit-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** Runs the script with its output in a file. */
async function run(name: string, script: string): Promise<{ status: unknown; output: string }> {
  const path = join(directory, name);
  const file = openSync(path, "w");
  const source = `const { exitProcess } = require(${JSON.stringify(join(__dirname, "exit-process.ts"))}); ${script}`;
  const child = spawn(process.execPath, ["--conditions=@moldau/source", "--require=tsx/cjs", "-e", source], {
    stdio: ["ignore", file, file],
    timeout: 25_000,
    killSignal: "SIGKILL",
  });
  closeSync(file);
  const [status] = (await once(child, "exit")) as unknown[];
  return { status, output: readFileSync(path, "utf8") };
}

onLinux("skips the native exit handlers, but no listener, if the output cannot be synced", async () => {
  const script = `
    process.on("exit", () => fs.writeSync(1, "last words"));
    fs.fsyncSync = () => { throw Object.assign(new Error("failed"), { code: "EIO" }); };
    process.reallyExit = () => { for (;;); };
    exitProcess(3);`;
  expect(await run("failed", script)).toEqual({ status: 3, output: "last words" });
});

onLinux("exits although a file call never returns", async () => {
  const fifo = join(directory, "fifo");
  execFileSync("mkfifo", [fifo]);
  const script = `fs.open(${JSON.stringify(fifo)}, "r", () => {}); setTimeout(() => exitProcess(0), 200);`;
  expect([0, 14]).toContain((await run("stalled", script)).status);
});
