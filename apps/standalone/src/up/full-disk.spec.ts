import { type ChildProcess, execFile, spawn, spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { appendFileSync, existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until } from "@moldau/e2e-support";
import { Kafka, logLevel, Partitioners } from "kafkajs";

// `moldau up` on a real file system of 32 MiB: a tmpfs in a mount namespace of its own. Skipped where a user cannot create one.

const moldau = join(__dirname, "../../../cli/bin/moldau.cjs");
const mountPoint = mkdtempSync(join(tmpdir(), "moldau-full-"));
const mount = ["-rm", "sh", "-c", 'mount -t tmpfs -o size=32m tmpfs "$0" && echo mounted && exec cat', mountPoint];
const withTmpfs = spawnSync("unshare", mount).status === 0 ? it : it.skip;
const started: ChildProcess[] = [];

afterAll(() => {
  for (const child of started) child.kill("SIGKILL");
  rmSync(mountPoint, { recursive: true, force: true });
});

/** Starts a cluster in the mount namespace of that process. */
async function up(pid: number) {
  const enter = ["-t", String(pid), "-U", "-m", "--preserve-credentials", process.execPath];
  const args = ["up", "--port", "0", "--admin-port", "0", "--no-rest", "--data", join(mountPoint, "data")];
  const child = spawn("nsenter", [...enter, moldau, ...args, "-o", "offsets.topic.num.partitions=1"]);
  started.push(child);
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (output += String(text)));
  await until(() => output.includes("moldau ready") || child.exitCode !== null);
  const bootstrap = /bootstrap=(\S+)/.exec(output)?.[1];
  if (bootstrap === undefined) throw new Error(output);
  const kafka = (retries: number) =>
    new Kafka({
      brokers: [bootstrap],
      connectionTimeout: 30_000,
      logLevel: logLevel.NOTHING,
      retry: { retries, maxRetryTime: 300 },
    });
  return {
    child,
    cli: (...command: string[]) =>
      new Promise<string>((resolve) => {
        execFile(process.execPath, [moldau, ...command, "--bootstrap", bootstrap], (_, out, err) => resolve(out + err));
      }),
    /** Writes records of 200 kB. Resolves with the number that were acknowledged, and the error that ended it. */
    async produce(topic: string, count: number, retries: number) {
      const producer = kafka(retries).producer({ createPartitioner: Partitioners.DefaultPartitioner });
      await producer.connect();
      let written = 0;
      try {
        for (; written < count; written++) await producer.send({ topic, messages: [{ value: randomBytes(200_000) }] });
        return { written };
      } catch (error) {
        return { written, error: String(error) };
      } finally {
        await producer.disconnect();
      }
    },
  };
}

withTmpfs(
  "rejects writes on a full disk, starts again without a free byte, serves a group, and resumes after a deletion",
  async () => {
    const namespace = spawn("unshare", mount);
    started.push(namespace);
    await once(namespace.stdout, "data");
    const inside = `/proc/${namespace.pid}/root${mountPoint}`;

    let cluster = await up(namespace.pid!);
    await cluster.cli("topic", "create", "big");
    await until(() => existsSync(join(inside, "data/broker-1/.moldau_reserve_logs")));
    const { written, error } = await cluster.produce("big", 1000, 1);
    expect(error).toMatch(/disk error/i);
    expect(written).toBeGreaterThan(100);

    cluster.child.kill("SIGKILL");
    await once(cluster.child, "exit");
    expect(() => appendFileSync(join(inside, "filler"), Buffer.alloc(8 * 1024 * 1024))).toThrow("ENOSPC");
    cluster = await up(namespace.pid!);
    const [health, offsets] = await Promise.all([
      cluster.cli("cluster", "health"),
      cluster.cli("consume", "big", "--group", "readers", "-e", "-f", "%o\\n"),
    ]);
    expect(health).toMatch(/unhealthy[^]*1 disk full/);
    expect(offsets.match(/^\d+$/gm)).toHaveLength(written);

    const waiting = cluster.produce("small", 3, 1000);
    expect(await cluster.cli("topic", "delete", "big")).toContain("deleted");
    expect(await waiting).toEqual({ written: 3 });
    cluster.child.kill("SIGTERM");
    expect(await once(cluster.child, "exit")).toEqual([0, null]);
  },
  120_000,
);
