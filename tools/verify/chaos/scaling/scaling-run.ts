// Thousands of light clients while gateways come and go: how they spread, and what each gateway takes.
import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { holdsWithin } from "@moldau/e2e-support";
import { anonymousMb } from "../../../measure/bench/figures/memory";
import { delay, monotonicMs } from "../cluster/machine";
import type { Node } from "../cluster/nodes";
import type { Run } from "../cluster/prepare";
import { percentile } from "../verdicts/distribution";
import { table } from "../verdicts/verdict";
import type { LightClientsProgress, LightClientsTask } from "./light-clients";

const readyTimeoutMs = 90_000;
const arrivalTimeoutMs = 120_000;
const settleMs = 5_000;
const measureMs = 10_000;
const stopTimeoutMs = 30_000;
/** Clock ticks a second, in which Linux counts CPU time. */
const ticks = 100;

/**
 * A client may send a request in the moment in which its connection closes; it asks again. Here that moment is long, since one process is all
 * clients, and half of them move within a second. Share of the requests.
 */
const interruptedMax = 0.005;

/** Returns the exit status: 0 if all gateways got clients, and these hardly noticed. */
export async function scalingRun(run: Run, clients: number): Promise<number> {
  const { cluster, say } = run;
  const gateways = cluster.nodes.filter(({ role }) => role === "gateway");
  const late = gateways.slice(2);
  await start(cluster.nodes.filter((node) => !late.includes(node)));
  const fleet = startClients(run, { bootstrap: cluster.bootstrap.slice(0, 2), clients });
  const hasAll = () => sum(Object.values(fleet.progress().connections)) >= clients;
  if (!(await holdsWithin(hasAll, arrivalTimeoutMs))) throw new Error("not every client found its node in time");

  const rows: (string | number)[][] = [];
  const measure = async (phase: string) => {
    await delay(settleMs);
    fleet.takeTimes();
    const before = gateways.map(usageOf);
    await delay(measureMs);
    const p99Ms = percentile(fleet.takeTimes(), 0.99);
    gateways.forEach((gateway, at) => {
      const after = usageOf(gateway);
      if (after === undefined) return;
      const cpu = ((after.cpuMs - (before[at]?.cpuMs ?? 0)) / measureMs) * 100;
      rows.push([
        phase,
        gateway.name,
        fleet.at(cluster.bootstrap[at]!),
        cpu.toFixed(1),
        Math.round(after.memoryMb),
        p99Ms.toFixed(0),
      ]);
    });
  };
  await measure("two gateways");
  say("starting two more gateways");
  const isReached = await letJoin(run, fleet, late);
  await measure("four gateways");
  say("stopping two gateways");
  for (const gateway of late) await gateway.stop(stopTimeoutMs);
  await measure("two again");

  const { answered, interrupted } = fleet.progress();
  fleet.child.kill("SIGKILL");
  await cluster.stop();
  const lines = [
    "",
    table(["", "gateway", "connections", "CPU, % of a core", "memory MB", "answers: p99, ms"], rows),
    "",
    `${answered} requests of ${clients} clients answered; ${interrupted} connections closed before an answer`,
    "",
  ];
  process.stdout.write(lines.join("\n"));
  return isReached && interrupted <= answered * interruptedMax ? 0 : 1;
}

/** Starts further gateways; returns whether each got clients. */
async function letJoin({ cluster, say }: Run, fleet: Fleet, late: readonly Node[]): Promise<boolean> {
  const startedMs = monotonicMs();
  const reached = late.map(async (gateway, at) => {
    await start([gateway]);
    const readyMs = monotonicMs();
    const firstMs = () => fleet.firstAt(cluster.bootstrap[2 + at]!);
    const isReached = await holdsWithin(() => firstMs() < Infinity, 30_000);
    const after = (ms: number) => `${(ms - startedMs).toFixed(0)} ms`;
    const clients = isReached ? `its first client after ${after(firstMs())}` : "no client";
    say(`${gateway.name}: ready ${after(readyMs)} after the start of its process, ${clients}`);
    return isReached;
  });
  return (await Promise.all(reached)).every(Boolean);
}

async function start(nodes: readonly Node[]): Promise<void> {
  for (const node of nodes) node.start();
  let missing: string[] = [];
  const isReady = await holdsWithin(async () => {
    missing = (await Promise.all(nodes.map((node) => node.notReady()))).filter((reason) => reason !== "");
    return missing.length === 0;
  }, readyTimeoutMs);
  if (!isReady) throw new Error(`not ready in time: ${missing.join("; ")}`);
}

interface Fleet {
  child: ChildProcess;
  progress(): LightClientsProgress;
  /** Answer times since the last call. */
  takeTimes(): number[];
  /** Connections to the ports of the gateway with this bootstrap address. */
  at(bootstrap: string): number;
  /** When the first of these was opened; Infinity if none was. */
  firstAt(bootstrap: string): number;
}

function startClients({ directory, slot }: Run, task: LightClientsTask): Fleet {
  const log = openSync(join(directory, "log", "light-clients.log"), "a");
  const program = join(directory, "programs", "light-clients.cjs");
  const child = spawn(process.execPath, [program, JSON.stringify(task)], {
    stdio: ["ignore", log, log, "ipc"],
    detached: true,
  });
  closeSync(log);
  if (child.pid !== undefined) slot.noteProcess(child.pid);
  let progress: LightClientsProgress = { connections: {}, firstMs: {}, answered: 0, interrupted: 0, tookMs: [] };
  let times: number[] = [];
  child.on("message", (message: LightClientsProgress) => {
    progress = message;
    times.push(...message.tookMs);
  });
  return {
    child,
    progress: () => progress,
    takeTimes() {
      const taken = times;
      times = [];
      return taken;
    },
    at: (bootstrap) => sum(ofGateway(bootstrap, progress.connections)),
    firstAt: (bootstrap) => Math.min(...ofGateway(bootstrap, progress.firstMs)),
  };
}

/** The values of a gateway's addresses. It has the ports of all nodes above its own, and the next gateway's begin 200 higher. */
function ofGateway(bootstrap: string, byAddress: Record<string, number>): number[] {
  const colon = bootstrap.lastIndexOf(":");
  const [host, first] = [bootstrap.slice(0, colon), Number(bootstrap.slice(colon + 1))];
  return Object.entries(byAddress).flatMap(([address, value]) => {
    const port = Number(address.slice(address.lastIndexOf(":") + 1));
    return address.startsWith(`${host}:`) && port >= first && port < first + 200 ? [value] : [];
  });
}

const sum = (values: readonly number[]) => values.reduce((total, value) => total + value, 0);

function usageOf({ pid }: Node): { cpuMs: number; memoryMb: number } | undefined {
  if (pid === undefined) return undefined;
  const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return {
    cpuMs: ((Number(fields[11]) + Number(fields[12])) * 1000) / ticks,
    memoryMb: anonymousMb(pid),
  };
}
