// librdkafka as a client of the load, through kcat.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { findLibrdkafka, shNow } from "../../chaos/cluster/machine";
import { available } from "../check";
import { type Client, type ClientTask, VALUE } from "./clients";

interface Variant {
  readonly isIdempotent: boolean;
  /** The file of a librdkafka that replaces kcat's own. */
  readonly library?: string;
}

/**
 * An earlier idempotent producer counts a batch that has timed out as written. If its next batch overtakes the retry, the broker rightly
 * reports a gap, and the producer ends with a fatal error. Source: librdkafka's CHANGELOG.md, v2.3.0, "Idempotent producer fixes".
 */
const SURVIVES_TIMEOUTS_SINCE = "2.3";
const PRINT_LIBRARY =
  "import confluent_kafka; print(next(line.split()[-1] for line in open('/proc/self/maps') if '/librdkafka' in line))";

/** The clients by their names. `mayStall`: requests may time out. */
export function kcatClients({ mayStall }: { mayStall: boolean }): [string, (task: ClientTask) => Promise<Client>][] {
  if (!available("kubernetes: librdkafka", "kcat")) return [];
  const variants = mayStall ? variantsForTimeouts() : { librdkafka: { isIdempotent: true } };
  return Object.entries(variants).map(([name, variant]) => [name, (task) => Promise.resolve(kcat(task, variant))]);
}

/** An old librdkafka still shows how long it stalls, and a newer one shows that idempotence holds. */
function variantsForTimeouts(): Record<string, Variant> {
  const survives = (version: string) => version.localeCompare(SURVIVES_TIMEOUTS_SINCE, "en", { numeric: true }) >= 0;
  const version = /librdkafka (\d[\d.]*)/.exec(shNow("kcat", "-V"))![1]!;
  if (survives(version)) return { librdkafka: { isIdempotent: true } };
  const old = { [`librdkafka-${version}`]: { isIdempotent: false } };
  const newer = findLibrdkafka();
  const library = newer && survives(newer.version) && shNow(newer.python, "-c", PRINT_LIBRARY).trim();
  if (library) return { ...old, [`librdkafka-${newer.version}`]: { isIdempotent: true, library } };
  console.log(
    `SKIPPED idempotence after a timeout: it needs confluent-kafka ${SURVIVES_TIMEOUTS_SINCE} or newer for Python`,
  );
  return old;
}

function kcat(task: ClientTask, { isIdempotent, library }: Variant): Client {
  const { bootstrap, caFile, password, topic, onRecord, onError } = task;
  const env = { ...process.env, ...(library && { LD_PRELOAD: library }) };
  const settings = [
    "security.protocol=SASL_SSL",
    `ssl.ca.location=${caFile}`,
    "ssl.endpoint.identification.algorithm=https",
  ];
  settings.push("sasl.mechanism=SCRAM-SHA-512", "sasl.username=admin", `sasl.password=${password}`);
  const start = (...args: string[]) => {
    // Without -E kcat ends at librdkafka's notice that no connection is open at the moment.
    const child = spawn("kcat", ["-E", "-b", bootstrap, ...settings.flatMap((each) => ["-X", each]), ...args], { env });
    createInterface(child.stderr).on("line", (line) => /Delivery failed|fatal/i.test(line) && onError(line));
    const ended = once(child, "close").then(
      ([status]) => status === 0 || onError(`kcat ${args[0]} has ended with ${status}`),
    );
    return { child, ended };
  };
  const producer = start("-P", "-t", topic, "-K:", "-X", `enable.idempotence=${isIdempotent}`);
  const consumer = start("-G", topic, "-u", "-f", "%k\n", "-X", "auto.offset.reset=earliest", topic);
  createInterface(consumer.child.stdout).on("line", onRecord);
  return {
    isIdempotent,
    send: async (keys) => producer.child.stdin.write(keys.map((key) => `${key}:${VALUE}\n`).join("")),
    closeProducer() {
      producer.child.stdin.end();
      return producer.ended;
    },
    closeConsumer() {
      consumer.child.kill("SIGTERM");
      return consumer.ended;
    },
  };
}
