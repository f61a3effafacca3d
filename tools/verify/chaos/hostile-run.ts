// A run with hostile clients: well-behaved clients work alone first, then beside hostile ones, and both phases are compared.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, openSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createAdmin } from "@moldau/client";
import type { HistoryEvent } from "@moldau/history";
import { anonymousMb } from "../../measure/bench/figures/memory";
import { ClientFleet } from "./client-fleet";
import { finalReads, statusLines, topics } from "./fault-run";
import { packedTopic } from "./hostile/frames";
import type { HostileProgress } from "./hostile/main";
import {
  latencyRow,
  type MemoryPeaks,
  memoryBoundMb,
  memoryRow,
  p99,
  type Phase,
  row,
  sendsWithin,
} from "./hostile/verdict";
import { type Visit, visitor } from "./hostile/visitor";
import { judge } from "./verdicts/judge";
import { delay, monotonicMs } from "./cluster/machine";
import type { Cluster } from "./cluster/nodes";
import { type Run, startCluster } from "./cluster/prepare";
import { table } from "./verdicts/verdict";

const warmUpMs = 10_000;
const restMs = 3_000;

/** Returns the exit status: 0 if well-behaved clients stayed within the limits of hostile/verdict.ts and every invariant held. */
export async function hostileRun(run: Run): Promise<number> {
  const { options, cluster, directory, say } = run;
  await startCluster(run, topics, {});
  const admin = createAdmin({ bootstrap: cluster.bootstrap, clientId: "chaos" });
  const packed = { name: packedTopic, partitions: 1, replicationFactor: 3, configs: { "compression.type": "lz4" } };
  await admin.createTopic(packed);
  await admin.close();
  const originMs = monotonicMs();
  const fleet = new ClientFleet({
    directory,
    program: join(directory, "programs", "client.cjs"),
    python: undefined,
    slot: run.slot,
    bootstrap: cluster.bootstrap,
    topics,
    originMs,
    rate: options.rate,
    group: "chaos",
    transactions: false,
    say,
  });
  fleet.start({ producer: 4, "assign-consumer": 2, "group-consumer": 2, auditor: 1 });
  let inForce = "none";
  const status = statusLines(fleet, cluster, say, () => inForce);
  const hostile = await startHostile(run);
  await delay(warmUpMs);

  const hostileMs = options.minutes * 60_000;
  const memory = watchMemory(cluster);
  const visits = visitor(cluster.bootstrap);
  const phase = async (ms: number): Promise<Phase> => {
    const fromMs = monotonicMs() - originMs;
    await delay(ms);
    return { fromMs, toMs: monotonicMs() - originMs };
  };
  say("well-behaved clients alone");
  const calm = await phase(hostileMs / 2);
  const calmPeaks = memory.take();
  say("starting hostile clients");
  inForce = "hostile clients";
  hostile.child.send("begin");
  const rough = await phase(hostileMs);
  const wentOn = hostile.child.exitCode === null;
  hostile.child.kill("SIGKILL");
  inForce = "none";
  say("hostile clients have ended");
  const roughPeaks = memory.take();
  memory.stop();
  const { done, unanswered } = hostile.progress();
  const seen = await visits.stop();
  await delay(restMs);
  const outcome = await finalReads({ fleet, cluster, say });
  clearInterval(status);

  const peaks: MemoryPeaks[] = cluster.nodes.map(({ name }) => ({
    name,
    calmMb: calmPeaks.get(name) ?? 0,
    hostileMb: roughPeaks.get(name) ?? 0,
  }));
  const acts = Object.entries(done);
  const during = ({ fromMs, toMs }: Phase) =>
    seen.filter(({ atMs }) => atMs - originMs >= fromMs && atMs - originMs < toMs);
  const timesOf = (some: readonly Visit[]) => some.flatMap(({ tookMs }) => tookMs ?? []);
  return judge(run, fleet, `${options.minutes} min of hostile clients`, outcome, (events: readonly HistoryEvent[]) => {
    const [calmSends, roughSends] = [sendsWithin(events, calm), sendsWithin(events, rough)];
    const [calmVisits, roughVisits] = [during(calm), during(rough)];
    const lost = calmSends.lost + roughSends.lost + seen.filter(({ tookMs }) => tookMs === undefined).length;
    const ms = (values: readonly number[]) => Math.round(p99(values));
    return {
      rows: [
        latencyRow("send", calmSends.times, roughSends.times),
        latencyRow("visit", timesOf(calmVisits), timesOf(roughVisits)),
        row("honest-requests-are-answered", roughSends.times.length + roughSends.lost + seen.length, lost),
        row("hostile-clients-act", 1, wentOn && acts.every(([, count]) => count > 0) ? 0 : 1),
        row("hostile-requests-end", done["joins a group twice"] ?? 0, unanswered),
        memoryRow(peaks),
      ],
      lines: [
        table(
          ["p99, ms", "alone", "among hostile clients"],
          [
            ["acknowledgement of a send", ms(calmSends.times), ms(roughSends.times)],
            ["connect and ask for metadata", ms(timesOf(calmVisits)), ms(timesOf(roughVisits))],
          ],
        ),
        "",
        table(
          [`memory MB, at most (bound ${memoryBoundMb})`, "alone", "among hostile clients"],
          peaks.map(({ name, calmMb, hostileMb }) => [name, Math.round(calmMb), Math.round(hostileMb)]),
        ),
        "",
        `hostile clients: ${acts.map(([name, count]) => `${name} ${count}`).join(", ")}`,
      ],
    };
  });
}

/** Resolves when the process is ready. Its clients start with the first message that it receives. */
async function startHostile({
  directory,
  slot,
  cluster,
}: Run): Promise<{ child: ChildProcess; progress(): HostileProgress }> {
  const log = openSync(join(directory, "log", "hostile.log"), "a");
  const program = join(directory, "programs", "hostile.cjs");
  const child = spawn(process.execPath, [program, JSON.stringify(cluster.bootstrap)], {
    stdio: ["ignore", log, log, "ipc"],
    detached: true,
  });
  closeSync(log);
  if (child.pid === undefined) throw new Error("the process of the hostile clients cannot be started");
  slot.noteProcess(child.pid);
  let progress: HostileProgress = { done: {}, unanswered: 0 };
  child.on("message", (message: HostileProgress) => (progress = message));
  await Promise.race([once(child, "message"), once(child, "exit")]);
  giveWay(child.pid);
  return { child, progress: () => progress };
}

/**
 * Gives the hostile clients a third of the CPU share of other processes, because the run measures their effect on the cluster, not on
 * the machine. Linux schedules by session, and `nice` has an effect within one session only; so this sets the session's priority.
 */
function giveWay(pid: number): void {
  const session = `/proc/${pid}/autogroup`;
  if (existsSync(session)) writeFileSync(session, "5");
}

function watchMemory(cluster: Cluster): { take(): Map<string, number>; stop(): void } {
  let peaks = new Map<string, number>();
  const timer = setInterval(() => {
    for (const { name, pid } of cluster.nodes) {
      if (pid !== undefined) peaks.set(name, Math.max(peaks.get(name) ?? 0, anonymousMb(pid)));
    }
  }, 250);
  return {
    /** The peak of each process since the last call. */
    take() {
      const taken = peaks;
      peaks = new Map();
      return taken;
    },
    stop: () => clearInterval(timer),
  };
}
