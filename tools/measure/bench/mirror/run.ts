// npm run bench -- mirror: what copying a backlog from Apache Kafka costs. Prints figures, asserts nothing.
import { parseArgs } from "node:util";
import { mirrorMakerVersion, prepareMirrorMaker } from "../../../support/apache-kafka/mirror-maker";
import { COMPILING_SHARE_MAX, standsStill } from "../figures/steady";
import { batchOf, codecs } from "../generator/batches";
import { produceAtPeak } from "../generator/closed-loop";
import { makeTopic } from "../generator/topics";
import { oneOf } from "../options";
import { placesFrom, runParts, say } from "../parts";
import { amountsOf } from "../plan";
import { relayedBytes, relayHost, startRelay } from "../replication/distant-brokers";
import { ApacheKafka, apacheKafkaVersion, serverJvm, whyNoApacheKafka } from "../systems/apache-kafka";
import type { System } from "../systems/system";
import { compared, Trials } from "../trials";
import { base } from "../workloads/produce";
import type { Bench } from "../workloads/step";
import { type Copier, Mirror, MirrorMaker } from "./copiers";
import { type Backlog, copyOnce } from "./round";

const usage = `Copies a compressed topic from Apache Kafka into Moldau. Takes about 6 minutes.

  --parts LIST       default: cost,delay
                       cost   bytes per CPU second with the target included, to MirrorMaker 2
                       delay  throughput with a delay between the clusters, to none
  --megabytes N      the size of the topic, after compression (default 700)
  --codec NAME       default lz4, which costs MirrorMaker least
  --rounds N         default 3
  --round-trip-ms N  for the part delay (default 100)
  --warm-up-seconds N
                     the most for MirrorMaker; Moldau gets a fifth of it (default 150)
  --smoke            every part briefly, to test the benchmark itself
  --port N           first port; those up to 600 above, and 10,000 above these, are used as well (default 19092)`;

const { values } = parseArgs({
  options: {
    parts: { type: "string", default: "cost,delay" },
    megabytes: { type: "string" },
    codec: { type: "string", default: "lz4" },
    rounds: { type: "string" },
    "round-trip-ms": { type: "string", default: "100" },
    "warm-up-seconds": { type: "string" },
    smoke: { type: "boolean", default: false },
    port: { type: "string", default: "19092" },
    help: { type: "boolean", short: "h" },
  },
});

/** V8's compiler threads also collect the buffers of each round's mirror, so their share does not fall as a JVM's does. */
const isJvm = (system: System) => system instanceof MirrorMaker;
const rounds = Number(values.rounds ?? (values.smoke ? 1 : 3));
const trials = new Trials({ amounts: amountsOf.table, rounds, say, isJudged: isJvm });
const warmUpMs = 1_000 * Number(values["warm-up-seconds"] ?? (values.smoke ? 0 : 150));
const notes: string[] = [];
const placeOf = placesFrom(values.port);
const kafkaPlace = placeOf("kafka", 0);
/** Kafka has a listener for each relay, which advertises the relay's address. */
const relayPorts = { NEAR: kafkaPlace.port + 1, FAR: kafkaPlace.port + 2 };
const kafka = new ApacheKafka("kafka", "kafka", 1, kafkaPlace, serverJvm, (_id, listeners) => {
  const at = (host: string) => Object.entries(relayPorts).map(([name, port]) => `${name}://${host}:${port}`);
  return {
    listeners: [...listeners, ...at("127.0.0.1")].join(),
    "advertised.listeners": [...listeners, ...at(relayHost)].join(),
    "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,NEAR:PLAINTEXT,FAR:PLAINTEXT",
  };
});

async function writeBacklog(): Promise<Backlog> {
  const codec = oneOf("--codec", Object.keys(codecs) as (keyof typeof codecs)[], values.codec);
  const batch = batchOf({ ...base, codec });
  const batchBytes = batch.bytes.length;
  const batches = (1e6 * Number(values.megabytes ?? (values.smoke ? 50 : 700))) / batchBytes;
  await trials.start(kafka);
  const topic = await makeTopic(kafka.bootstrap, { name: "orders", partitions: base.partitions, replicationFactor: 1 });
  const limits = { inFlight: base.inFlight, durationMs: Infinity, bytesMax: batches * batch.payloadBytes };
  const { records } = await produceAtPeak(topic, batch, base, limits);
  const bytes = (records / batch.records) * batchBytes;
  notes.push(
    `Apache Kafka ${apacheKafkaVersion} has ${(bytes / 1e6).toFixed(0)} MB in ${topic.partitions} partitions. ` +
      `A batch has ${batch.payloadBytes} B of values, and ${batchBytes} B with ${codec}. All rates count compressed bytes.`,
  );
  return { source: kafka.bootstrap, topic, codec, records, bytes, batchBytes };
}

/** Copies until the CPU time per byte stands still and a JVM's compilers are quiet, or the time is up. */
async function warm(copier: Copier, backlog: Backlog, limitMs: number): Promise<Bench> {
  const bench = await trials.start(copier);
  const untilMs = performance.now() + limitMs;
  const costs: number[] = [];
  for (;;) {
    const { compilerShare, mbPerCpuSecond } = (await copyOnce(copier, backlog)).figures;
    const share = (100 * compilerShare!).toFixed(0);
    say(`warming up ${copier.name}: ${mbPerCpuSecond!.toFixed(0)} MB per CPU second, ${share} % in compilers`);
    costs.push(1 / mbPerCpuSecond!);
    const isWarm = standsStill(costs) && (!isJvm(copier) || compilerShare! < COMPILING_SHARE_MAX);
    if (isWarm || performance.now() >= untilMs) return bench;
  }
}

const mirror = new Mirror("mirror", placeOf("mirror", 1));
let shared: Promise<{ backlog: Backlog; bench: Bench }> | undefined;
const prepare = () =>
  (shared ??= writeBacklog().then(async (backlog) => ({ backlog, bench: await warm(mirror, backlog, warmUpMs / 5) })));

async function cost(): Promise<string[][]> {
  const { backlog, bench } = await prepare();
  const maker = new MirrorMaker("mirror-maker", placeOf("mirror-maker", 2));
  const benches = [bench, await warm(maker, backlog, warmUpMs)] as const;
  const [ours, theirs] = await trials.inTurn(benches, (each) => copyOnce(each === bench ? mirror : maker, backlog));
  await maker.stop();
  const reference = `to MirrorMaker 2 of Kafka ${mirrorMakerVersion}`;
  return [
    compared(`MB per CPU second, ${reference}`, "mbPerCpuSecond", { ours, theirs }, "≥ 3"),
    compared(`MB/s, ${reference}`, "mbPerSecond", { ours, theirs }),
    compared(`Memory after a copy, MB, ${reference}`, "memoryMb", { ours, theirs }),
  ];
}

/** Both sides pass a relay, because it takes CPU time from the clusters. */
async function delay(): Promise<string[][]> {
  const { backlog, bench } = await prepare();
  const routeOf = async (port: number, roundTripMs: number) => {
    const relay = await startRelay({ ports: [port], probePort: port + 2, roundTripMs });
    return { ...bench, ...relay, source: `${relayHost}:${port}` };
  };
  const roundTripMs = Number(values["round-trip-ms"]);
  const [far, near] = [await routeOf(relayPorts.FAR, roundTripMs), await routeOf(relayPorts.NEAR, 0)];
  notes.push(
    `Round trips through the idle relays took ${far.measuredMs.toFixed(1)} and ${near.measuredMs.toFixed(1)} ms.`,
  );
  const [ours, theirs] = await trials.inTurn([far, near], async (each) => {
    const { relay, source } = each === far ? far : near;
    const before = relayedBytes(relay);
    const outcome = await copyOnce(mirror, { ...backlog, source });
    if (relayedBytes(relay) - before < backlog.bytes) throw new Error("the mirror did not fetch through the relay");
    return outcome;
  });
  const title = `MB/s with a round trip of ${roundTripMs} ms, to the same relay without a delay`;
  return [compared(title, "mbPerSecond", { ours, theirs }, "≥ 0.7")];
}

const parts = {
  cost: { measure: cost, whyNot: () => whyNoApacheKafka() ?? prepareMirrorMaker() },
  delay: { measure: delay, whyNot: whyNoApacheKafka },
};
runParts(parts, { usage, values, trials, notes });
