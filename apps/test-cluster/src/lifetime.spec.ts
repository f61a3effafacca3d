import type { SpawnOptions } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually, quietPeriod, until } from "@moldau/e2e-support";
import { launcher, post, RunningCommand } from "./testing/running-command";

const PATIENT = ["--ready-ms", "60000"];

let folder: string;
let env: NodeJS.ProcessEnv;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "moldau-lifetime-"));
  env = { ...process.env, TMPDIR: folder, TEMP: folder, CLUSTER_OF_THIS_TEST: folder };
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const start = (args: string[], options?: SpawnOptions) =>
  RunningCommand.testCluster([...PATIENT, ...args], { env, ...options });

/** The processes that have inherited this test's environment. Only Linux lists them. */
function processes(): string[] {
  if (process.platform !== "linux") return [];
  return readdirSync("/proc").filter((id) => {
    try {
      return readFileSync(`/proc/${id}/environ`, "utf8").includes(`CLUSTER_OF_THIS_TEST=${folder}`);
    } catch {
      return false;
    }
  });
}

async function nothingRemains(): Promise<void> {
  const remaining = () => [...readdirSync(folder), ...processes()];
  await until(
    () => `these are gone: ${remaining().join(", ")}`,
    () => remaining().length === 0,
  );
}

it("ends when its input closes", async () => {
  const command = start([]);
  expect((await command.ready()).dataDir).toContain(folder);
  command.child.stdin!.end();
  expect(await command.ended).toBe(0);
  expect([...readdirSync(folder), ...processes()]).toEqual([]);
});

it.each(["ignore", "pipe"] as const)(
  "outlives an input that is closed from the start (%s), until stop",
  async (input) => {
    const command = start([], { stdio: [input, "pipe", "pipe"] });
    command.child.stdin?.end();
    const { apiUrl } = await command.ready();
    await quietPeriod(500);
    expect(await post(`${apiUrl}/stop`)).toMatchObject({ status: 204 });
    expect(await command.ended).toBe(0);
    await nothingRemains();
  },
);

it("ends when its parent is killed", async () => {
  const args = JSON.stringify([launcher, "test-cluster", ...PATIENT, "--mode", "child"]);
  const script = `require("node:child_process").spawn(process.execPath, ${args}, { stdio: ["ignore", 1, 2] })`;
  const parent = new RunningCommand(["-e", script], { env });
  await parent.ready();
  parent.child.kill("SIGKILL");
  await parent.ended;
  await nothingRemains();
});

it("ends when its caller has left during the start", async () => {
  const command = start([]);
  command.child.stdin!.end();
  command.child.stdout!.destroy();
  await nothingRemains();
  expect(await command.ended).toBe(0);
});

it("carries out restarts and resets that arrive together", async () => {
  const command = start([]);
  const { apiUrl } = await command.ready();
  const responses = await Promise.all(["restart", "restart", "reset"].map((name) => post(`${apiUrl}/${name}`)));
  command.child.kill();
  await command.ended;
  expect(responses).toEqual(Array(3).fill({ status: 204, body: null }));
});

it.each(["embedded", "split"])("leaves nothing after SIGKILL, in the mode %s", async (mode) => {
  const command = start(["--mode", mode]);
  await command.ready();
  command.child.kill("SIGKILL");
  await nothingRemains();
});

const onLinux = process.platform === "linux" ? it : it.skip;

onLinux("leaves nothing after SIGKILL if a node writes after its folder was deleted", async () => {
  const command = start(["--mode", "child"]);
  const { dataDir } = await command.ready();
  const node = Number(processes().find((id) => readFileSync(`/proc/${id}/cmdline`, "utf8").includes(dataDir)));
  process.kill(node, "SIGSTOP");
  try {
    command.child.kill("SIGKILL");
    await until("the folder is deleted", () => readdirSync(folder).length === 0);
    // This is what a node does for a new partition or snapshot, until it notices that its parent is gone.
    await eventually(() => void mkdirSync(dataDir, { recursive: true }));
  } finally {
    process.kill(node, "SIGCONT");
  }
  await nothingRemains();
});

it("leaves nothing after SIGKILL for its whole process group", async () => {
  const command = start(["--mode", "child"], { detached: true });
  await command.ready();
  process.kill(-command.child.pid!, "SIGKILL");
  await nothingRemains();
});

it("gives a command the addresses, its input and the caller's temporary folder, and returns its status", async () => {
  const script = `const { MOLDAU_BOOTSTRAP, MOLDAU_TEST_CLUSTER, TMPDIR } = process.env;
    fetch(MOLDAU_TEST_CLUSTER + "/describe", { method: "POST" }).then((response) => response.json()).then((cluster) => {
      console.log(cluster.bootstrapServers === MOLDAU_BOOTSTRAP, TMPDIR, require("node:fs").readFileSync(0, "utf8"));
      process.exit(7);
    })`;
  const command = start(["--", process.execPath, "-e", script]);
  command.child.stdin!.end("typed");
  expect([await command.ended, command.stdout]).toEqual([7, `true ${folder} typed\n`]);
  await nothingRemains();
});

it("passes SIGTERM on to a command", async () => {
  const command = start(["--", process.execPath, "-e", "console.log('{}'); setInterval(() => {}, 1000)"]);
  await command.ready();
  command.child.kill("SIGTERM");
  expect(await command.ended).toBe(143);
  await nothingRemains();
});

it("ends a command after SIGKILL", async () => {
  const command = start(["--", process.execPath, "-e", "console.log('{}'); setInterval(() => {}, 1000)"]);
  await command.ready();
  command.child.kill("SIGKILL");
  await command.ended;
  await nothingRemains();
});

it("returns the status of a command that has stopped the cluster", async () => {
  const script = `fetch(process.env.MOLDAU_TEST_CLUSTER + "/stop", { method: "POST" })
    .then(({ status }) => setTimeout(() => process.exit(status), 500))`;
  expect(await start(["--", process.execPath, "-e", script]).ended).toBe(204);
  await nothingRemains();
});

it("reports a missing program and a failed start", async () => {
  const [missing, invalid] = [start(["--", join(folder, "none")]), start(["--config", "num.partitions=many"])];
  expect([await missing.ended, await invalid.ended]).toEqual([127, 1]);
  expect(missing.stderr).toContain("the program was not found");
  expect(invalid.stderr).toContain("num.partitions");
  await nothingRemains();
});
