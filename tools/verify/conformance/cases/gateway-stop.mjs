// The only gateway that a client knows is replaced: a second one starts, and the first stops for good.
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { until } from "@moldau/e2e-support";
import { readLines } from "../harness.mjs";

export const gatewayStopCase = "gateway stop";
const [FIRST, SECOND] = [10, 20];
/** Below the timeouts after which clients give up on an address by themselves. */
const RESUME_MS = 25_000;
/** Several JVMs take more than a minute to start on a busy machine. */
const START_MS = 240_000;

/** `cluster` is a `SeparateNodes` without gateways. */
export async function replaceGateway(context) {
  const { cluster } = context;
  const pairs = [];
  try {
    await cluster.startGateway(FIRST);
    cluster.bootstrap = cluster.addressOf(FIRST);
    pairs.push(...(await Promise.all(["idle", "busy"].map((kind) => startPair(context, kind)))));
    await untilEachReads(pairs, START_MS);
    await cluster.startGateway(SECOND);
    const stopMs = await timeOf(() => cluster.stopNode(FIRST));
    for (const pair of pairs) pair.resume();
    const resumeMs = await timeOf(() => untilEachReads(pairs, RESUME_MS));
    const acked = (await Promise.all(pairs.map((pair) => pair.finish()))).reduce((a, b) => a + b);
    const checked = acked > 0 ? `; ${acked} acknowledged, all read` : "";
    return `stopped in ${stopMs} ms, idle and busy clients continued ${resumeMs} ms later${checked}`;
  } finally {
    await Promise.all(pairs.map((pair) => pair.end()));
    await Promise.all([FIRST, SECOND].map((id) => cluster.stopNode(id)));
  }
}

async function timeOf(work) {
  const startMs = performance.now();
  await work();
  return Math.round(performance.now() - startMs);
}

function untilEachReads(pairs, timeoutMs) {
  const waiting = () => pairs.filter((pair) => !pair.hasReadNewRecord());
  const describe = ({ kind, errors }) => `the ${kind} consumer reads a new record (${errors.slice(-2).join("; ")})`;
  return until(
    () => waiting().map(describe).join(", "),
    () => waiting().length === 0,
    { timeoutMs },
  );
}

/** A producer and a group member. The idle producer sends one record, and the next one after `resume`. */
async function startPair({ client, cluster, prefix, create, run, out }, kind) {
  const topic = await create(`${prefix}-${kind}`, cluster.brokers);
  const [acked, read, resumeFile] = ["acked", "read", "resume"].map((name) => out(`${topic}-${name}`));
  const errors = [];
  const start = (task) => {
    const started = run(
      { topic, timeoutMs: 600_000, losesConnections: true, ...task },
      ({ error }) => error && errors.push(error),
    );
    started.finished.catch((error) => errors.push(error.message));
    return started;
  };
  const needsBoth = kind === "idle" && client.idleNeedsBootstrap;
  const producer = start({
    op: "produceStream",
    out: acked,
    prefix: "w",
    pauseMs: 50,
    oneProcess: true,
    ...(kind === "idle" && { resumeFile }),
    ...(needsBoth && { bootstrap: [FIRST, SECOND].map((id) => cluster.addressOf(id)).join() }),
  });
  const protocol = client.protocols?.[0];
  const reading = protocol ? { op: "member", protocol } : { op: "consumeGroup", unbuffered: true, idleMs: 600_000 };
  const consumer = start({ ...reading, group: topic, out: read });

  // The last line may be incomplete.
  const values = () =>
    (existsSync(read) ? readFileSync(read, "utf8").split("\n").slice(0, -1) : [])
      .flatMap((line) => JSON.parse(line).v ?? [])
      .map((value) => (protocol ? value : Buffer.from(value, "base64").toString()));
  const highest = (all) => all.reduce((max, value) => Math.max(max, Number(value.slice(2))), -1);
  let newAbove = -1;
  return {
    kind,
    errors,
    hasReadNewRecord: () => highest(values()) > newAbove,
    resume() {
      // Up to eight later records may have been written, without an acknowledgement, before the gateway exited.
      newAbove = highest([...values(), ...readLines(acked)]) + 8;
      writeFileSync(resumeFile, "");
    },
    async finish() {
      producer.stop();
      await producer.finished;
      const wanted = readLines(acked);
      const missing = () => {
        const seen = new Set(values());
        return wanted.filter((value) => !seen.has(value));
      };
      await until(
        () => `the ${kind} consumer reads ${missing().slice(0, 3).join(", ")}`,
        () => missing().length === 0,
        { timeoutMs: 60_000 },
      );
      return wanted.length;
    },
    /** SIGTERM first, so that drivers end the programs that they have started. */
    async end() {
      const tasks = [producer, consumer];
      for (const task of tasks) task.stop();
      const late = setTimeout(() => tasks.forEach((task) => task.crash()), 15_000);
      await Promise.allSettled(tasks.map((task) => task.finished));
      clearTimeout(late);
    },
  };
}
