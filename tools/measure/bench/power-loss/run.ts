// npm run bench -- power-loss: how long librdkafka's producers wait for a server that stops responding and closes no connection.
// Prints figures, asserts nothing.
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { createAdmin } from "@moldau/client";
import { eventually } from "../../../support/cluster";
import { python } from "../../../verify/conformance/python.mjs";
import { waitsDuring } from "../../../verify/gateways/steady-producers";
import { median } from "../figures/statistics";
import { placesFrom, runParts, say } from "../parts";
import { whyNoLibrdkafka } from "../production/applications";
import { ApacheKafka, whyNoApacheKafka } from "../systems/apache-kafka";
import { Moldau } from "../systems/moldau";
import { programOf } from "../systems/other-checkout";
import type { System } from "../systems/system";

const usage = `Usage: npm run bench -- power-loss [COMMIT | DIRECTORY] [options]

Suspends one of two gateways, which to clients is a machine without power. The reference is one of three brokers of Apache Kafka,
or a gateway of the given checkout. It takes about two minutes.

  --port N   first port (default 19092)

Example: npm run bench -- power-loss 0d41b4431`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { port: { type: "string", default: "19092" }, help: { type: "boolean", short: "h" } },
});
const [reference] = positionals;

const BROKERS = 3;
const PARTITIONS = 6;
const PRODUCERS = 16;
const TOPIC = "events";
/** The loss is noticed after nine seconds. */
const SENDING_MS = 20_000;
/** Half of librdkafka's `socket.timeout.ms`. */
const TIMED_OUT_SECONDS = 30;
const placeOf = placesFrom(values.port);

function withGateways(name: string, slot: number, program?: string): System {
  const services = ["--no-registry", "--no-rest", "--no-sql", "--no-connect"];
  const args = ["--split", "--advertise", "ports", "--gateways", "2", ...services];
  return new Moldau(name, name, BROKERS, args, placeOf(name, slot), undefined, program);
}

async function startWithTopic(system: System): Promise<void> {
  await system.prepare();
  system.launch();
  const createTopic = async () => {
    await using admin = createAdmin({ bootstrap: [system.bootstrap] });
    await admin.createTopic({ name: TOPIC, partitions: PARTITIONS, replicationFactor: BROKERS });
  };
  await Promise.race([eventually(createTopic, { timeoutMs: 120_000 }), system.failed]);
}

/** The longest wait of each producer for each partition. Unit: s. */
async function waitsAfterLoss(system: System, lost: string): Promise<number[]> {
  const { pid } = system.processes().find(({ name }) => name === lost)!;
  const settings = { "bootstrap.servers": system.bootstrap };
  try {
    return await waitsDuring({ python, topic: TOPIC, partitions: PARTITIONS, count: PRODUCERS, settings }, () => {
      say(`${system.name}: suspending ${lost}`);
      process.kill(pid, "SIGSTOP");
      return sleep(SENDING_MS);
    });
  } finally {
    process.kill(pid, "SIGCONT");
  }
}

async function measure(): Promise<string[][]> {
  const moldau = withGateways("moldau", 0);
  const other = reference
    ? withGateways("reference", 1, programOf(reference))
    : new ApacheKafka("kafka", "kafka", BROKERS, placeOf("kafka", 1));
  for (const system of [moldau, other]) await startWithTopic(system);
  const waits = await Promise.all([
    waitsAfterLoss(moldau, "gateway-302"),
    waitsAfterLoss(other, reference ? "gateway-302" : "broker-2"),
  ]);
  await Promise.all([moldau.stop(), other.stop()]);
  const row = (title: string, figure: (seconds: number[]) => string) => [title, ...waits.map(figure), "", "1", ""];
  const above = (limit: number, seconds: number[]) => seconds.filter((each) => each > limit);
  return [
    row("Pairs of a producer and a partition", ({ length }) => String(length)),
    row("Those that waited more than 5 s", (seconds) => String(above(5, seconds).length)),
    row("Their median wait, s", (seconds) => median(above(5, seconds)).toFixed(0)),
    row("Those that waited for the client's timeout", (seconds) => String(above(TIMED_OUT_SECONDS, seconds).length)),
  ];
}

runParts(
  { loss: { measure, whyNot: () => whyNoLibrdkafka() ?? (reference ? undefined : whyNoApacheKafka()) } },
  { usage, values: { ...values, parts: "loss" }, trials: { verdicts: [] } },
);
