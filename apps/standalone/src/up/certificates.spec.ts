import { type ChildProcess, spawn } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until } from "@moldau/e2e-support";
import { Kafka, logLevel } from "kafkajs";
import { issuedFolders } from "../cert/certificate-folder";
import { issueInto, nodeRequest } from "../cert/issue";
import { rotate } from "../cert/rotate";

// Real processes that reach each other with certificates, and a client that others wrote.

const moldau = join(__dirname, "../../../cli/bin/moldau.cjs");
const roles = ["controller", "broker", "coordinator", "gateway"] as const;
let directory: string;
let up: ChildProcess | undefined;

beforeEach(() => (directory = mkdtempSync(join(tmpdir(), "moldau-certificates-"))));
afterEach(async () => {
  if (up !== undefined && up.exitCode === null) {
    const ended = new Promise((resolve) => up!.once("exit", resolve));
    up.kill("SIGTERM");
    await ended;
  }
  rmSync(directory, { recursive: true, force: true });
});

async function start(...args: string[]): Promise<string[]> {
  const data = join(directory, "data");
  up = spawn(process.execPath, [moldau, "up", "--split", "--port", "0", "--admin-port", "0", "--data", data, ...args], {
    stdio: ["ignore", "pipe", "pipe"],
  });
  let said = "";
  for (const stream of [up.stdout!, up.stderr!]) stream.on("data", (text) => (said += String(text)));
  const child = up;
  return until(
    () => `the cluster is ready: ${said}`,
    () => {
      if (child.exitCode !== null) throw new Error(`not ready: ${said}`);
      return /^moldau ready: bootstrap=(\S+)/m.exec(said)?.[1]!.split(",");
    },
  );
}

function logs(except = ""): string {
  const folder = join(directory, "data/log");
  return readdirSync(folder)
    .filter((name) => name !== except)
    .map((name) => readFileSync(join(folder, name), "utf8"))
    .join("");
}

it("serves clients while all certificates are replaced, with their authority, and a process starts again", async () => {
  const authority = join(directory, "certs");
  const request = nodeRequest({ clusterId: undefined, roles, nodeId: undefined }, []);
  const certificates = await issueInto(authority, "nodes", request);
  expect(issuedFolders(authority)).toEqual([certificates]);
  const brokers = await start("--brokers", "2", "-o", `moldau.cluster.certificates=${certificates}`);

  const kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING, retry: { retries: 30, maxRetryTime: 500 } });
  const producer = kafka.producer();
  await producer.connect();
  let [sent, going] = [0, true];
  const producing = (async () => {
    while (going) {
      await producer.send({ topic: "orders", acks: -1, messages: [{ value: String(sent) }] });
      sent++;
    }
  })();
  for (const round of [1, 2, 3]) {
    expect((await rotate(authority)).round).toBe(round);
    // The broker that starts again may find the changed certificate there already.
    const told = () => logs("broker-1.log").match(/new connections to other roles use the new certificate/g);
    await until(`the other four processes to take up round ${round}`, () => (told()?.length ?? 0) >= round * 4);
    // Its connections are new, so they use what it has now.
    const pid = join(directory, "data/run/broker-1.pid");
    const before = readFileSync(pid, "utf8");
    process.kill(Number(before), "SIGKILL");
    await until("the broker to start again", () => /^\d/.test(readOrEmpty(pid)) && readOrEmpty(pid) !== before);
    const atRestart = sent;
    await until("records after the restart", () => sent > atRestart + 5);
  }
  going = false;
  await producing;
  await producer.disconnect();

  const consumer = kafka.consumer({ groupId: "g", maxWaitTimeInMs: 100 });
  await consumer.connect();
  await consumer.subscribe({ topic: "orders", fromBeginning: true });
  const seen = new Set<string>();
  await consumer.run({ eachMessage: async ({ message }) => void seen.add(String(message.value)) });
  await until("all records", () => seen.size >= sent);
  await consumer.disconnect();
  expect(logs()).not.toMatch(/refused/);
}, 120_000);

function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}
