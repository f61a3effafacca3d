// Measures what a clean stop of each role costs clients. The load is light and the process starts again only after the measurement:
// on a small machine, clients would otherwise wait for a processor rather than for the cluster.
import { join } from "node:path";
import { SeededRandom } from "@moldau/base";
import { holdsWithin } from "@moldau/e2e-support";
import { ClientFleet } from "../client-fleet";
import { delay, monotonicMs } from "../cluster/machine";
import { type Run, startCluster } from "../cluster/prepare";
import { shuffle } from "../cluster/random";
import { finalReads } from "../fault-run";
import { inSync } from "../faults/faults";
import { row } from "../hostile/verdict";
import { judge } from "../verdicts/judge";
import { describeStops, type Observed } from "./stop-costs";

/** One partition, so that every send and poll needs its leader. */
const topics = [{ name: "orders", partitions: 1 }];
const commitEveryMs = 50;
/** By default librdkafka waits 100 ms, and twice as long for each connection that it lost within ten seconds of the last one. */
const librdkafkaSettings = { "retry.backoff.ms": 10, "reconnect.backoff.ms": 10, "reconnect.backoff.max.ms": 20 };
const stopTimeoutMs = 30_000;
const backTimeoutMs = 60_000;
const settleMs = 2_000;
/** Clients may notice a stop only when the process is gone. */
const afterStopMs = 300;
/** About as long as a stop of a broker and the time after it. */
const calmMs = 500;

/** Stops each process `rounds` times. Returns the exit status: 0 if every invariant held. The times have no limit. */
export async function stopsRun(run: Run, rounds: number): Promise<number> {
  const { options, cluster, directory, slot, librdkafka, say } = run;
  await startCluster(run, topics, {});
  const originMs = monotonicMs();
  const fleet = new ClientFleet({
    directory,
    program: join(directory, "programs", "client.cjs"),
    python: librdkafka?.python,
    slot,
    bootstrap: cluster.bootstrap,
    topics,
    originMs,
    rate: options.rate,
    group: "stops",
    commitEveryMs,
    librdkafkaSettings,
    transactions: false,
    say,
  });
  fleet.start({ producer: 1, "group-consumer": 1, ...(librdkafka ? { "rdkafka-producer": 1 } : {}) });
  if (!(await holdsWithin(() => fleet.totals().committed > 0, backTimeoutMs)))
    throw new Error("the consumer does not commit; see the logs");

  const times: Observed[] = [];
  const observe = async (what: string, during: () => Promise<unknown>) => {
    const fromMs = monotonicMs() - originMs;
    await during();
    times.push({ what, fromMs, toMs: monotonicMs() - originMs });
  };
  const random = new SeededRandom(options.seed);
  const nodes = Array.from({ length: rounds }, () => shuffle(random, cluster.nodes)).flat();
  let killed = 0;
  for (const [index, node] of nodes.entries()) {
    await delay(settleMs);
    await observe("nothing", () => delay(calmMs));
    await observe(node.role, async () => {
      if (!(await node.stop(stopTimeoutMs)).clean) killed++;
      await delay(afterStopMs);
    });
    say(`${index + 1}/${nodes.length} ${node.name} has stopped`);
    await delay(afterStopMs);
    node.start();
    const missing = await cluster.becomeReady(backTimeoutMs);
    if (missing.length > 0) throw new Error(`not ready: ${missing.join("; ")}`);
    if (!(await inSync(run, backTimeoutMs))) throw new Error("not every replica is in sync; see the logs");
  }
  const outcome = await finalReads({ fleet, cluster, say });
  return judge(run, fleet, `${nodes.length} clean stops`, outcome, (events) => ({
    rows: [row("processes-stop-by-themselves", nodes.length, killed)],
    lines: [describeStops(events, times)],
  }));
}
