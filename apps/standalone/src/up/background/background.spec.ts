import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { completeFlags } from "../complete-flags";

const program = join(__dirname, "../../../../cli/bin/moldau.cjs");
const data = mkdtempSync(join(tmpdir(), "moldau background "));

function moldau(...args: string[]): Promise<{ status: number; out: string; err: string }> {
  return new Promise((resolve) => {
    execFile(process.execPath, [program, ...args], (error, out, err) =>
      resolve({ status: Number(error?.code ?? 0), out, err }),
    );
  });
}

afterAll(async () => {
  await moldau("down", "--data", data);
  rmSync(data, { recursive: true, force: true });
});

it("starts a cluster in the background, reports it, and stops it", async () => {
  const up = ["up", "--detach", "--data", data, "--port", "0", "--admin-port", "0"];
  const started = await moldau(...up);
  expect(started).toMatchObject({ status: 0, err: expect.stringContaining("console: http://") as string });
  const [, bootstrap] = /^moldau ready: bootstrap=(\S+) admin=/.exec(started.out)!;

  const [status, second] = await Promise.all([moldau("status", "--data", data, "--output", "json"), moldau(...up)]);
  expect(status.status).toBe(0);
  expect(JSON.parse(status.out)).toMatchObject({
    state: "ready",
    bootstrap,
    services: { sql: expect.stringMatching(/^http:/) as string },
  });
  expect(second).toMatchObject({ status: 2, err: expect.stringContaining("is in use") as string });

  const lock = join(data, "run", ".lock");
  const holder = JSON.parse(readFileSync(lock, "utf8")) as object;
  expect(await moldau("down", "--data", data)).toMatchObject({ status: 0, out: `stopped the cluster in ${data}\n` });
  expect(readFileSync(join(data, "log", "standalone-1.log"), "utf8")).toContain('"reason":"SIGTERM"');

  // After a crash, the files name a pid that now belongs to another process: this one.
  writeFileSync(lock, JSON.stringify({ ...holder, pid: process.pid }));
  writeFileSync(join(data, "run", "up.pid"), `${process.pid}\n`);
  const [stopped, again] = await Promise.all([moldau("status", "--data", data), moldau("down", "--data", data)]);
  expect(stopped).toMatchObject({ status: 3, out: expect.stringMatching(/^state +stopped\n/) as string });
  expect(again).toMatchObject({ status: 0, out: `no cluster is running in ${data}\n` });
}, 60_000);

it("completes the flags of up, status and down, and their values", async () => {
  expect((await moldau("__complete", "--", "up", "--det")).out).toMatch(/^--detach\t.+\n$/);
  expect(completeFlags(["up", "--advertise", ""])).toBe("self\t\nports\t\n");
  expect(completeFlags(["up", "-o", "num.part"])).toMatch(/^num\.partitions=\t.+\n$/);
  expect(completeFlags(["up", "--data", ""])).toBe("");
  expect(completeFlags(["status", "--o"])).toBe("--output\toutput format\n");
});
