// npm run bench -- sync: what it costs that a partition with one replica is synced before each acknowledgement.
// Prints figures, asserts nothing.
import { parseArgs } from "node:util";
import { eventually } from "../../../support/cluster";
import { median } from "../figures/statistics";
import { batchOf } from "../generator/batches";
import { produceAtPeak } from "../generator/closed-loop";
import { countBrokers, deleteTopic, makeTopic } from "../generator/topics";
import { placesFrom, runParts, say } from "../parts";
import { ApacheKafka, whyNoApacheKafka } from "../systems/apache-kafka";
import { Moldau } from "../systems/moldau";
import type { System } from "../systems/system";

const usage = `Usage: npm run bench -- sync [options]

Produces with acks=all to one broker. Moldau with its default durability runs beside Apache Kafka with flush.messages=1, and beside
itself with moldau.durability=buffer. It takes about six minutes. The data are in the folder TMPDIR, whose disk decides the result.

  --smoke    one brief round, to test the benchmark itself
  --port N   first port (default 19092)`;

const { values } = parseArgs({
  options: {
    smoke: { type: "boolean" },
    port: { type: "string", default: "19092" },
    help: { type: "boolean", short: "h" },
  },
});

/** The first of the rounds only warms the systems up. */
const [ROUNDS, DURATION_MS] = values.smoke ? [1, 300] : [5, 4_000];
const RECORD_BYTES = 100;
const BYTES_MAX = 2 * 1024 ** 3;
/** Each producer has a connection of its own, and writes to one partition. */
const LOADS = [
  { title: "1 producer, 1 request in flight", partitions: 1, producers: 1, inFlight: 1, batchBytes: 200 },
  { title: "64 producers, 1 partition", partitions: 1, producers: 64, inFlight: 1, batchBytes: 200 },
  { title: "32 producers, 32 partitions", partitions: 32, producers: 32, inFlight: 1, batchBytes: 200 },
  { title: "4 producers, 5 batches of 64 KiB in flight", partitions: 4, producers: 4, inFlight: 5, batchBytes: 65_536 },
];
const placeOf = placesFrom(values.port);
let topics = 0;

function moldauWith(durability: string, slot: number): System {
  const services = ["--no-registry", "--no-rest", "--no-sql", "--no-connect"];
  const system = new Moldau(durability, durability, 1, services, placeOf(durability, slot));
  system.settings = { "moldau.durability": durability };
  return system;
}

async function recordsPerSecond(system: System, load: (typeof LOADS)[number]): Promise<number> {
  const { partitions, producers, inFlight, batchBytes } = load;
  const configs: Record<string, string> = system instanceof ApacheKafka ? { "flush.messages": "1" } : {};
  const topic = await makeTopic(system.bootstrap, {
    name: `sync-${topics++}`,
    partitions,
    replicationFactor: 1,
    configs,
  });
  const batch = batchOf({ recordBytes: RECORD_BYTES, batchBytes, codec: "none" });
  const plan = { connections: partitions, partitionsPerRequest: 1, acks: -1 };
  const limits = { inFlight, durationMs: DURATION_MS, bytesMax: BYTES_MAX };
  const runs = await Promise.all(
    Array.from({ length: producers / partitions }, () => produceAtPeak(topic, batch, plan, limits)),
  );
  await deleteTopic(system.bootstrap, topic.name);
  return runs.reduce((sum, { records }) => sum + records, 0) / Math.max(...runs.map(({ seconds }) => seconds));
}

async function measure(): Promise<string[][]> {
  const systems = [
    moldauWith("auto", 0),
    new ApacheKafka("kafka", "kafka", 1, placeOf("kafka", 1)),
    moldauWith("buffer", 2),
  ];
  for (const system of systems) {
    await system.prepare();
    system.launch();
    const isUp = async () => {
      if ((await countBrokers(system.bootstrap)) === 0) throw new Error(`${system.name} has no broker`);
    };
    await Promise.race([eventually(isUp, { timeoutMs: 120_000 }), system.failed]);
  }
  const rows: string[][] = [];
  for (const load of LOADS) {
    const rounds: number[][] = [];
    for (let round = 0; round < ROUNDS; round++) {
      say(`${load.title}: round ${round + 1} of ${ROUNDS}`);
      rounds.push([]);
      for (const system of systems) rounds[round]!.push(await recordsPerSecond(system, load));
    }
    const counted = rounds.slice(Math.min(1, ROUNDS - 1));
    const rateOf = (system: number) => median(counted.map((rates) => rates[system]!)).toFixed(0);
    for (const [system, reference] of [
      [1, "Kafka with flush.messages=1"],
      [2, "Moldau without syncs"],
    ] as const) {
      const ratio = median(counted.map((rates) => rates[0]! / rates[system]!)).toFixed(2);
      rows.push([
        `${load.title}: records/s beside ${reference}`,
        rateOf(0),
        rateOf(system),
        ratio,
        String(counted.length),
        "",
      ]);
    }
  }
  await Promise.all(systems.map((system) => system.stop()));
  return rows;
}

runParts(
  { sync: { measure, whyNot: whyNoApacheKafka } },
  { usage, values: { ...values, parts: "sync" }, trials: { verdicts: [] } },
);
