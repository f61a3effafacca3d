// A rolling upgrade under load: a cluster of an older release is replaced process after process, and then each process
// goes back. Finally all processes are replaced again, and the upgrade is finalized.
import { join } from "node:path";
import { SeededRandom } from "@moldau/base";
import { holdsWithin } from "@moldau/e2e-support";
import type { HistoryEvent } from "@moldau/history";
import { ClientFleet } from "../client-fleet";
import { delay, monotonicMs } from "../cluster/machine";
import type { Node } from "../cluster/nodes";
import { type Run, startCluster } from "../cluster/prepare";
import { shuffle } from "../cluster/random";
import { inSync } from "../faults/faults";
import { finalReads, statusLines, topics } from "../fault-run";
import { type Phase, row, sendsWithin } from "../hostile/verdict";
import { percentile } from "../verdicts/distribution";
import { judge } from "../verdicts/judge";
import { table } from "../verdicts/verdict";
import { expectNoShareGroups, expectShareGroups, finalize, hasShareGroups } from "./finalize";
import { whyNoReplication } from "./mixed-replication";
import { buildOlderRelease } from "./older-release";

const stopTimeoutMs = 30_000;
const readyTimeoutMs = 60_000;
const inSyncTimeoutMs = 60_000;
const settleMs = 1_000;
/** The gateways of 0.1 and 0.2 can reorder pipelined batches, so docs/how-to/upgrade.md prescribes `max.in.flight=1`. */
const reorderingRelease = /^(211cb3f|43dd64d)/;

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
  const { options, cluster, directory, say, otherPrograms } = run;
  say(`building ${from}`);
  const older = await buildOlderRelease(from, directory);
  for (const { name } of cluster.nodes) otherPrograms.set(name, older);
  await startCluster(run, topics, { "segment.ms": "20000" });
  const raisesLevels = options.finalize && !(await hasShareGroups(cluster.bootstrap));
  const originMs = monotonicMs();
  const fleet = startClients(run, from, originMs);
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
    else otherPrograms.set(node.name, older);
    node.start();
    const missing = await whyNotReady(node);
    if (missing !== "") throw new Error(`the ${to} ${node.name} does not serve beside the others: ${missing}`);
    if (!(await inSync(run, inSyncTimeoutMs)))
      throw new Error(`after ${current} not every replica is in sync; see the logs`);
    await delay(settleMs);
    const isNewer = (name: string) => !otherPrograms.has(name);
    const replicationProblems = node.role === "broker" ? await whyNoReplication(cluster, isNewer) : undefined;
    for (const problem of replicationProblems ?? []) say(`${current}: ${problem}`);
    const times = { fromMs: fromMs - originMs, toMs: monotonicMs() - originMs };
    steps.push({ process: node.name, to, stop, replicationProblems, ...times });
    say(`${current}: stopped in ${stop.tookMs.toFixed(0)} ms`);
  };
  const nodes = shuffle(random, cluster.nodes);
  const some = options.brief
    ? nodes.filter((node, at) => nodes.findIndex(({ role }) => role === node.role) === at)
    : nodes;
  for (const node of some) await replace(node, "newer");
  if (options.brief) {
    // Two newer brokers stream to each other beside an older one, and then one of them goes back.
    const [first, second] = nodes.filter(({ role }) => role === "broker");
    await replace(second!, "newer");
    await replace(first!, "older");
  } else for (const node of shuffle(random, nodes)) await replace(node, "older");
  if (options.finalize) {
    const { bootstrap } = cluster;
    const remaining = nodes.filter(({ name }) => otherPrograms.has(name));
    const last = remaining.find(({ role }) => role === "coordinator")!;
    for (const node of remaining) if (node !== last) await replace(node, "newer");
    if (raisesLevels && (await finalize(bootstrap)) === undefined)
      throw new Error(`finalized although ${last.name} is older`);
    await replace(last, "newer");
    if (raisesLevels) await expectNoShareGroups(bootstrap);
    const rejection = await finalize(bootstrap);
    if (rejection !== undefined) throw new Error(`the upgrade was not finalized: ${rejection}`);
    await delay(settleMs);
    await expectShareGroups(bootstrap);
    if (raisesLevels) say("share groups were rejected until the upgrade was finalized, and worked afterwards");
  }
  current = "none";
  const outcome = await finalReads({ fleet, cluster, say });
  clearInterval(status);
  const what = `${from} and this checkout: ${steps.length} processes replaced`;
  return judge(run, fleet, what, outcome, (events) => describeSteps(events, steps));
}

function startClients(run: Run, from: string, originMs: number): ClientFleet {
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
    librdkafkaSettings: reorderingRelease.test(from) ? { "max.in.flight": 1 } : {},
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
