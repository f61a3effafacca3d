// A rolling upgrade under load: a cluster of the last release is replaced process after process, and finalized. Then each process
// goes back and is replaced again. The brief form takes only one broker back.
import { join } from "node:path";
import { SeededRandom } from "@moldau/base";
import { holdsWithin } from "@moldau/e2e-support";
import type { HistoryEvent } from "@moldau/history";
import { bundleOf, launcher } from "../../../support/cluster";
import { hasCommit, lacksRelease, LAST_RELEASE, releaseTree } from "../../releases/releases";
import { ClientFleet } from "../client-fleet";
import { delay, monotonicMs, sh } from "../cluster/machine";
import type { Node } from "../cluster/nodes";
import { type Run, startCluster } from "../cluster/prepare";
import { shuffle } from "../cluster/random";
import { inSync } from "../faults/faults";
import { finalReads, statusLines, topics } from "../fault-run";
import { type Phase, row, sendsWithin } from "../hostile/verdict";
import { UsageError } from "../options";
import { percentile } from "../verdicts/distribution";
import { judge } from "../verdicts/judge";
import { table } from "../verdicts/verdict";
import { whyNoReplication } from "./mixed-replication";
import { expectShareGroups } from "./share-group";

const stopTimeoutMs = 30_000;
const readyTimeoutMs = 60_000;
const inSyncTimeoutMs = 60_000;
const settleMs = 1_000;

/** The replacement of one process. */
interface Step extends Phase {
  process: string;
  to: "newer" | "older";
  stop: { tookMs: number; clean: boolean };
  /** Of a broker: see `whyNoReplication`. */
  replicationProblems: string[] | undefined;
}

/** Returns the exit status: 0 if no client noticed more than a delay, and every invariant held. */
export async function upgradeRun(run: Run, from: string): Promise<number> {
  const { options, cluster, say, otherPrograms } = run;
  if (!hasCommit(from)) {
    if (from !== LAST_RELEASE) throw new UsageError(`--from ${from}: this clone has no such commit`);
    console.log(`SKIPPED upgrade: ${lacksRelease()}`);
    return 0;
  }
  const older = releaseTree(from).directory;
  const installOlder = ({ name, role }: Node) => otherPrograms.set(name, bundleOf(role, older));
  for (const node of cluster.nodes) installOlder(node);
  await startCluster(run, topics, { "segment.ms": "20000" });
  const originMs = monotonicMs();
  const fleet = startClients(run, originMs);
  let current = "none";
  const status = statusLines(fleet, cluster, say, () => current);
  await delay(5_000);

  const random = new SeededRandom(options.seed);
  const steps: Step[] = [];
  const replace = async (node: Node, to: Step["to"]) => {
    current = `${node.name} -> ${to}`;
    const fromMs = monotonicMs();
    const stop = await node.stop(stopTimeoutMs);
    if (to === "newer") otherPrograms.delete(node.name);
    else installOlder(node);
    node.start();
    const missing = await whyNotReady(node);
    if (missing !== "") throw new Error(`the ${to} ${node.name} does not serve beside the others: ${missing}`);
    if (!(await inSync(run, inSyncTimeoutMs)))
      throw new Error(`after ${current} not every replica is in sync; see the logs`);
    await delay(settleMs);
    const replicationProblems = node.role === "broker" ? await whyNoReplication(cluster) : undefined;
    for (const problem of replicationProblems ?? []) say(`${current}: ${problem}`);
    const times = { fromMs: fromMs - originMs, toMs: monotonicMs() - originMs };
    steps.push({ process: node.name, to, stop, replicationProblems, ...times });
    say(`${current}: stopped in ${stop.tookMs.toFixed(0)} ms`);
  };
  const nodes = shuffle(random, cluster.nodes);
  for (const node of nodes) await replace(node, "newer");
  say((await sh(process.execPath, launcher, "cluster", "finalize", "--bootstrap", cluster.bootstrap.join())).trim());
  if (options.brief)
    await replace(
      nodes.find(({ role }) => role === "broker")!,
      "older",
    );
  else for (const to of ["older", "newer"] as const) for (const node of shuffle(random, nodes)) await replace(node, to);
  await expectShareGroups(cluster.bootstrap);
  current = "none";
  const outcome = await finalReads({ fleet, cluster, say });
  clearInterval(status);
  const what = `${from} and this checkout: ${steps.length} processes replaced`;
  return judge(run, fleet, what, outcome, (events) => describeSteps(events, steps));
}

function startClients(run: Run, originMs: number): ClientFleet {
  const { options, cluster, directory, slot, librdkafka, transactions, say } = run;
  const fleet = new ClientFleet({
    directory,
    program: join(directory, "programs", "client.cjs"),
    python: librdkafka?.python,
    slot,
    bootstrap: cluster.bootstrap,
    topics,
    originMs,
    rate: options.rate,
    group: "upgrade",
    flushesBeforeOffsets: true,
    transactions,
    say,
  });
  fleet.start({
    producer: 2,
    "assign-consumer": 1,
    "group-consumer": 2,
    "next-group-consumer": 2,
    auditor: 1,
    ...(librdkafka ? { "rdkafka-producer": 1, "rdkafka-consumer": 1 } : {}),
    ...(transactions ? { "rdkafka-transactor": 1, "rdkafka-transformer": 1, "rdkafka-committed-consumer": 1 } : {}),
  });
  return fleet;
}

/** Why a process did not become ready; empty if it did. */
async function whyNotReady(node: Node): Promise<string> {
  let missing = "";
  await holdsWithin(async () => (missing = await node.notReady()) === "", readyTimeoutMs);
  return missing;
}

function describeSteps(events: readonly HistoryEvent[], steps: readonly Step[]) {
  const all = sendsWithin(events, { fromMs: 0, toMs: Infinity });
  const ms = (value: number) => Math.round(value);
  const isOwn = (event: HistoryEvent) => event.type === "send" && /^p\d/.test(event.process);
  const byClient = [events.filter(isOwn), events.filter((event) => !isOwn(event))];
  const lines = steps.map((step) => {
    const { times } = sendsWithin(events, step);
    // Apart from the start, which takes the processor from the clients of a small machine.
    const stop = { fromMs: step.fromMs, toMs: step.fromMs + step.stop.tookMs };
    const longest = byClient.map((own) => Math.max(0, ...sendsWithin(own, stop).times));
    const figures = [step.stop.tookMs, ...longest, percentile(times, 0.99), percentile(times, 1)];
    return [step.process, step.to, ...figures.map(ms)];
  });
  const ofBrokers = steps.flatMap(({ replicationProblems }) => replicationProblems?.length ?? []);
  return {
    rows: [
      row("brokers-replicate-to-each-other", ofBrokers.length, ofBrokers.filter((problems) => problems > 0).length),
      row("sends-are-acknowledged", all.times.length + all.lost, all.lost),
      row("processes-stop-by-themselves", steps.length, steps.filter(({ stop }) => !stop.clean).length),
    ],
    lines: [
      table(
        [
          "process",
          "to the release",
          "clean stop, ms",
          "its longest send, ms",
          "of librdkafka",
          "with the start: p99, ms",
          "longest, ms",
        ],
        lines,
      ),
      "",
      `all sends: p50 ${ms(percentile(all.times, 0.5))} ms, p99 ${ms(percentile(all.times, 0.99))} ms, longest ${ms(percentile(all.times, 1))} ms`,
    ],
  };
}
