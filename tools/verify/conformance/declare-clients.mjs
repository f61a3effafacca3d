// Finds the selected clients, and declares their cases for each deployment mode.
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { prepareReference, ReferenceCluster } from "../../support/apache-kafka/reference.mjs";
import { temporaryFolder } from "../../support/suites/index.ts";
import { streamsGroupBounds, streamsGroupCase } from "./cases/streams-group.ts";
import {
  describeGatewayStops,
  describeKafkaStreams,
  describeSecured,
  describeShape,
  kafkaStreams,
} from "./client-suites.mjs";
import { clientTest } from "./client-test.mjs";
import { clients, installClients } from "./clients.mjs";
import { RunningCluster, shapes } from "./cluster.mjs";
import { Collector } from "./collector.mjs";
import { assert, Skip } from "./harness.mjs";
import { isWanted, options, say } from "./options.ts";
import { compareWithGoldens, comparisons } from "./tools/compare.mjs";
import { playKafkaTools } from "./tools/run.mjs";
import { printToolTable } from "./tools/table.mjs";
import { playTwins } from "./tools/twins.mjs";

/** Suites that `--clients` selects like a client. */
const twins = "twins of Kafka's command-line tools";
const kafkaTools = "tools of Kafka's distribution";

export function declareClients() {
  const wanted = options.clients?.split(",").map(clientNamed);
  if (!options["no-install"]) installClients(say, wanted);
  if (options["install-only"]) process.exit(0);
  const base = options.keep ? mkdtempSync(join(tmpdir(), "moldau-conformance-")) : temporaryFolder("conformance");
  if (options.keep) say(`data and logs: ${base}`);
  if (options.tenant && (options.bootstrap || options["apache-kafka"]))
    exitWith("--tenant starts a cluster of its own");
  const given = options.bootstrap ? new RunningCluster(options.bootstrap) : undefined;
  const running = options["apache-kafka"] ? useApacheKafka(join(base, "apache-kafka")) : given;
  // A running cluster sends the metrics of clients elsewhere.
  const collector = running ? undefined : new Collector(Number(options.port) + 501);
  const run = { present: detectClients(wanted), base, collector, running };

  for (const shape of running ? ["running"] : options.shapes.split(",")) {
    if (!running && !shapes[shape]) exitWith(`--shapes ${shape}: one of ${Object.keys(shapes).join(", ")}`);
    describeShape(shape, run);
    if (shape === "split" && !options.tenant) describeGatewayStops(run);
    const wantsStreams = options.cases
      ? isWanted(streamsGroupCase)
      : (wanted?.includes(kafkaStreams) ?? !(options.brief && shape === "one"));
    if (wantsStreams && !given) describeKafkaStreams(shape, run);
    // `moldau up --secure` has node certificates in every shape.
    const wantsLogins = shape === "one" || (shape === "split" && !options.brief);
    if (wantsLogins && !options.tenant) describeSecured(shape, run);
  }
  if (!options.tenant) declareTools(wanted);
}

function clientNamed(start) {
  const names = [...clients.map(({ name }) => name), twins, kafkaTools, kafkaStreams];
  return (
    names.find((each) => each.startsWith(start)) ??
    exitWith(`--clients ${start}: no name begins so; the names are ${names.join(", ")}`)
  );
}

/** Clients that are not selected are detected too, because they can take part in the cases of others. */
function detectClients(wanted) {
  return clients.filter((client) => {
    const { skipped, version } = client.detect();
    if (!skipped) Object.assign(client, { version, ready: true });
    if (wanted && !wanted.includes(client.name)) return false;
    console.log(skipped ? `SKIPPED ${client.name}: ${skipped}` : `${client.name} ${version}`);
    return !skipped;
  });
}

/** Apache Kafka in place of Moldau. */
function useApacheKafka(dir) {
  const missing = prepareReference(say);
  if (missing) {
    console.log(`SKIPPED: ${missing}`);
    process.exit(0);
  }
  const settings = ["offsets.topic.replication.factor", "transaction.state.log.replication.factor"];
  const ofShareState = ["replication.factor", "min.isr"].map((name) => `share.coordinator.state.topic.${name}`);
  const config = Object.fromEntries(
    [...settings, ...ofShareState, "transaction.state.log.min.isr"].map((key) => [key, 1]),
  );
  const cluster = new ReferenceCluster({
    dir,
    options: { ...config, ...streamsGroupBounds, "group.initial.rebalance.delay.ms": 0 },
  });
  const running = new RunningCluster();
  beforeAll(async () => {
    await cluster.start();
    running.bootstrap = options.bootstrap = cluster.bootstrap;
  });
  afterAll(() => cluster.stop());
  return running;
}

/** Runs Kafka's tools, and Moldau's versions of them, and compares their output with that against Apache Kafka. */
function declareTools(wanted) {
  const port = Number(options.port) + 100;
  const declare = (name, caseName, compare) => {
    // A case that is named runs regardless of the selected clients and deployment modes.
    const isSelected = options.cases
      ? isWanted(caseName)
      : options.shapes.split(",").includes("one") && (wanted?.includes(name) ?? true);
    if (isSelected)
      clientTest({ name }, caseName, async () => void assert(printToolTable(await compare()), "the outputs differ"));
  };
  declare(twins, "twins", () => playTwins({ port }));
  declare(kafkaTools, "tools", async () => {
    const played = await playKafkaTools({ against: "moldau", port, say: () => undefined });
    if (played.missing) throw new Skip(played.missing);
    return compareWithGoldens(played.results, comparisons.kafka);
  });
}

function exitWith(message) {
  console.error(message);
  process.exit(2);
}
