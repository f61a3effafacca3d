// npm run conformance: runs real clients against a cluster of each shape.
//   npm run conformance -- --shapes one,split --clients kcat,kafkajs --quick --keep
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { prepareReference, ReferenceCluster } from "../../support/apache-kafka/reference.mjs";
import { contextOf } from "./cases/context.mjs";
import { dumpLogCase } from "./cases/dump-log.mjs";
import { gatewayStopCase, replaceGateway } from "./cases/gateway-stop.mjs";
import { lagCases } from "./cases/lag.mjs";
import { loginCases } from "./cases/logins.mjs";
import { mixedGroupCases } from "./cases/mixed-groups.mjs";
import { quotaCases } from "./cases/quotas.mjs";
import { recordCases } from "./cases/records.mjs";
import { rollingGroupCases } from "./cases/rolling-groups.mjs";
import { runStreamsGroup, streamsGroupBounds, streamsGroupCase } from "./cases/streams-group.ts";
import { shareGroupCases } from "./cases/share-groups.mjs";
import { telemetryCases } from "./cases/telemetry.mjs";
import { transactionCases } from "./cases/transactions.mjs";
import { oldVersionCases } from "./cases/old-versions.mjs";
import { clients, installClients } from "./clients.mjs";
import { Cluster, RunningCluster, shapes } from "./cluster.mjs";
import { Collector } from "./collector.mjs";
import { SecuredCluster } from "./logins.mjs";
import { SeparateNodes } from "./separate-nodes.mjs";
import { compareWithGoldens, comparisons } from "./tools/compare.mjs";
import { playKafkaTools } from "./tools/run.mjs";
import { printToolTable } from "./tools/table.mjs";
import { playTwins } from "./tools/twins.mjs";
import { assert, readLines, runTask, Skip, valuesOf } from "./harness.mjs";

/** All cases of a client: [name, function, "after restart" if the cluster has to be restarted before]. */
const casesOf = (context) => [
  ...(context.client.onlyOwnCases ? [] : recordCases(context)),
  ...(isLeftOut(context, briefGroups) ? [] : rollingGroupCases(context)),
  ...(context.options.brief ? [] : mixedGroupCases(context)),
  ...shareGroupCases(context),
  ...lagCases(context),
  ...oldVersionCases(context),
  ...(isLeftOut(context, briefQuotas) ? [] : quotaCases(context)),
  ...telemetryCases(context),
  ...(isLeftOut(context, briefTransactions) ? [] : transactionCases(context)),
];

/** Whether `--brief` skips long cases: always, except for some clients against one process. */
const isLeftOut = ({ client, cluster, options }, these) =>
  options.brief && (cluster.shape.args.includes("--split") || !these.has(client.name));
const briefGroups = new Set(["confluent-kafka (Python)", "node-rdkafka", "kafkajs"]);
/** librdkafka sometimes hangs after its coordinator's process was killed (its issues 5511, 5456). */
const briefTransactions = new Set(["kafkajs"]);
const briefQuotas = new Set(["kafkajs"]);
const briefGatewayStops = new Set(["kafkajs", "moldau (libs/sdk/client)"]);

/** Suites that `--clients` selects like a client. */
const twins = "twins of Kafka's command-line tools";
const kafkaTools = "tools of Kafka's distribution";
const kafkaStreams = "Kafka Streams";

const { values: options } = parseArgs({
  options: {
    shapes: { type: "string", default: "one,split" },
    clients: { type: "string" },
    cases: { type: "string" },
    suite: { type: "string", multiple: true },
    quick: { type: "boolean", default: false },
    brief: { type: "boolean", default: false },
    keep: { type: "boolean", default: false },
    // The roles listen 10,000 higher, which must stay below the ports that Linux gives to clients.
    port: { type: "string", default: "21092" },
    bootstrap: { type: "string" },
    "apache-kafka": { type: "boolean", default: false },
    "no-install": { type: "boolean", default: false },
    "install-only": { type: "boolean", default: false },
    help: { type: "boolean", short: "h" },
  },
});
if (options.help) {
  console.log(`Real clients against a cluster of each shape.

  --shapes one,split   cluster shapes (default both)
  --clients a,b        clients by the beginning of their names (default all); missing ones are reported as SKIPPED
  --cases a,b          cases by the beginning of their names; "tools" are Kafka's own command-line tools,
                       "twins" Moldau's versions of them, "login" those over TLS; "registry" and "rest" run only if named
  --suite NAME=COMMAND runs a suite of others for "registry" or "rest"; see tools/verify/conformance/services/README.md
  --quick              10,000 instead of 100,000 records, two codecs
  --brief              shorter group and transaction cases, with few clients against one process
  --no-install         install nothing
  --install-only       install the clients, and run no case
  --bootstrap H:P      use a running cluster, e.g. of Apache Kafka; cases that restart or kill it are skipped
  --apache-kafka       the same with an Apache Kafka that is started for it (needs a JDK and Maven)
  --keep               keep data and logs, and print their path

Examples:
  npm run conformance
  npm run conformance -- --shapes one --clients kcat,kafkajs --quick
  npm run conformance -- --bootstrap 127.0.0.1:9092 --cases rolling --clients kafkajs`);
  process.exit(0);
}

const say = (line) => process.stderr.write(`${line}\n`);
const results = []; // {client, shape, name, outcome: passed | failed | skipped, detail}

async function runCase(client, shape, name, work) {
  const started = Date.now();
  try {
    const detail = (await work()) ?? "";
    results.push({ client: client.name, shape, name, outcome: "passed", detail });
    say(`  ok      ${client.name}: ${name} (${((Date.now() - started) / 1000).toFixed(1)} s) ${detail}`);
  } catch (error) {
    const outcome = error instanceof Skip ? "skipped" : "failed";
    results.push({ client: client.name, shape, name, outcome, detail: error.message });
    say(`  ${outcome === "skipped" ? "SKIPPED" : "FAILED "} ${client.name}: ${name}: ${error.message}`);
  }
}

const wantedCase = (name) => !options.cases || options.cases.split(",").some((start) => name.startsWith(start));

/** Receives metrics reported by clients; a cluster given with --bootstrap sends them elsewhere. */
const collector = options.bootstrap || options["apache-kafka"] ? undefined : new Collector(Number(options.port) + 501);

const clusterOf = (shapeName, base) =>
  options.bootstrap
    ? new RunningCluster(options.bootstrap)
    : new Cluster(shapes[shapeName], {
        dir: join(base, shapeName, "data"),
        port: Number(options.port),
        adminPort: Number(options.port) + 500,
        options: ["-o", `moldau.otlp.endpoint=${collector.endpoint}`],
      });

async function runShape(shapeName, present, base) {
  const cluster = clusterOf(shapeName, base);
  say(`\n${cluster.shape.title}`);
  say(`  ready after ${Math.round(await cluster.start())} ms`);
  try {
    const perClient = present.map((client, i) => {
      const folder = mkdtempSync(join(tmpdir(), "moldau-conformance-"));
      return {
        client,
        folder,
        cases: casesOf(contextOf({ client, cluster, collector, dir: folder, prefix: `c${i}`, options, say })),
      };
    });
    for (const { client, cases } of perClient) {
      for (const [name, work, when] of cases)
        if (!when && wantedCase(name)) await runCase(client, shapeName, name, work);
    }
    if (wantedCase("resume") && !options.bootstrap) {
      say(
        `  restarting the cluster: stopped in ${Math.round(await cluster.stop())} ms, ready after ${Math.round(await cluster.start())} ms`,
      );
      for (const { client, cases } of perClient) {
        for (const [name, work, when] of cases)
          if (when && wantedCase(name)) await runCase(client, shapeName, name, work);
      }
    }
    if (shapeName === "split" && wantedCase("kill")) await killEveryRole(cluster, perClient, shapeName);
    for (const { folder } of perClient) if (!options.keep) rmSync(folder, { recursive: true, force: true });
  } finally {
    await cluster.stop().then(
      (ms) => say(`  stopped in ${Math.round(ms)} ms`),
      (error) => {
        results.push({
          client: "cluster",
          shape: shapeName,
          name: "clean stop",
          outcome: "failed",
          detail: error.message,
        });
        say(`  FAILED  ${error.message}`);
      },
    );
    if (!options.bootstrap && wantedCase("dump-log")) {
      await runCase({ name: "kafka-dump-log" }, shapeName, "dump-log: all files on disk", () =>
        Promise.resolve(dumpLogCase({ dataDir: cluster.dir })),
      );
    }
    if (!options.keep) cluster.remove();
    else say(`  data and logs: ${cluster.dir}`);
  }
}

/** All clients write while `disturb` does something to the cluster; every acknowledged record must be readable afterwards. */
async function writeMeanwhile(name, cluster, perClient, shapeName, disturb) {
  const writers = [];
  const connect = (client) => ({
    bootstrap: cluster.bootstrap,
    login: cluster.login?.(mechanismFor(client, cluster)),
  });
  for (const { client, folder } of perClient.filter(({ client }) => !client.onlyOwnCases)) {
    const topic = `kill-${writers.length}`;
    const maker = client.cannotCreate ? (clients.find((c) => c.ready && !c.cannotCreate) ?? client) : client;
    await runTask(maker, {
      op: "create",
      ...connect(maker),
      topic,
      partitions: 3,
      replicationFactor: cluster.shape.replicationFactor,
    }).finished;
    const acked = join(folder, "acked");
    const task = runTask(client, {
      op: "produceStream",
      ...connect(client),
      topic,
      out: acked,
      prefix: `w${writers.length}`,
      timeoutMs: 600_000,
    });
    task.finished.catch(() => undefined);
    writers.push({ client, folder, topic, acked, task });
  }
  await new Promise((resolve) => setTimeout(resolve, 4000));
  const broken = await disturb().then(
    () => undefined,
    (error) => {
      say(`  ${error.message}`);
      return error;
    },
  );
  for (const { task } of writers) task.stop();
  for (const { client, folder, topic, acked, task } of writers) {
    await runCase(client, shapeName, name, async () => {
      await task.finished;
      if (broken) throw broken;
      const wanted = new Set(readLines(acked));
      assert(wanted.size > 0, "no record was acknowledged");
      const file = join(folder, "kill-out.ndjson");
      const reading = { op: "consume", topic, out: file, expected: wanted.size, idleMs: 6000 };
      await runTask(client, { ...reading, ...connect(client) }).finished;
      const seen = valuesOf([file]).map((v) => Buffer.from(v, "base64").toString());
      const have = new Set(seen);
      const lost = [...wanted].filter((value) => !have.has(value));
      assert(
        lost.length === 0,
        `${lost.length} of ${wanted.size} acknowledged records were lost, e.g. ${lost.slice(0, 3).join(", ")}`,
      );
      return `${wanted.size} acknowledged, 0 lost, ${seen.length - have.size} twice`;
    });
  }
}

const killEveryRole = (cluster, perClient, shapeName) =>
  writeMeanwhile("kill -9 of every role in turn", cluster, perClient, shapeName, async () => {
    let broken;
    for (const role of cluster.roles()) {
      say(`  kill -9 ${role}`);
      await cluster.kill(role).catch((error) => (broken = error));
      await new Promise((resolve) => setTimeout(resolve, 1500));
    }
    if (broken) throw broken;
  });

/** Another mechanism for each client in turn. */
function mechanismFor(client, cluster) {
  const usable = client.mechanisms.filter((mechanism) => cluster.offers(mechanism));
  return usable[clients.indexOf(client) % usable.length];
}

/** Clients that log in over TLS. With `--brief` each uses one mechanism, and nothing is changed or killed meanwhile. */
async function runSecured(shapeName, present, base) {
  const cluster = new SecuredCluster(shapes[shapeName], {
    dir: join(base, `${shapeName}-secured`, "data"),
    port: Number(options.port) + 40,
    adminPort: Number(options.port) + 540,
    everyMechanism: !options.brief,
  });
  say(`\n${cluster.shape.title}`);
  try {
    say(`  ready after ${Math.round(await cluster.start())} ms`);
    const perClient = present
      .filter(({ mechanisms }) => mechanisms)
      .map((client, i) => ({ client, folder: mkdtempSync(join(tmpdir(), "moldau-conformance-")), prefix: `s${i}` }));
    for (const { client, folder, prefix } of perClient) {
      const context = contextOf({ client, cluster, dir: folder, prefix, options, say });
      const only = options.brief ? [mechanismFor(client, cluster)] : client.mechanisms;
      for (const [name, work] of loginCases(context, only)) {
        if (wantedCase(name)) await runCase(client, shapeName, name, work);
      }
    }
    if (!options.brief && wantedCase(certificateCase)) await changeCertificates(cluster, perClient, shapeName);
    for (const { folder } of perClient) if (!options.keep) rmSync(folder, { recursive: true, force: true });
  } catch (error) {
    await runCase({ name: "cluster" }, shapeName, "login: start", () => Promise.reject(error));
  } finally {
    await cluster.stop();
    if (!options.keep) cluster.remove();
    else say(`  data and logs: ${cluster.dir}`);
  }
}

/** With one broker, a client has a single address; with three, it may lose only some of them. */
async function runGatewayStops(present, base) {
  const wanted = present.filter(
    ({ name, onlyOwnCases }) => !onlyOwnCases && (!options.brief || briefGatewayStops.has(name)),
  );
  if (wanted.length === 0) return;
  for (const brokers of options.brief ? [1] : [1, 3]) {
    const name = `${gatewayStopCase}: ${brokers === 1 ? "1 broker" : `${brokers} brokers`}`;
    const dir = join(base, `gateway-stop-${brokers}`);
    const cluster = new SeparateNodes({ dir, port: Number(options.port) + 600, brokers });
    say(`\n${name}${options.keep ? `; data and logs: ${dir}` : ""}`);
    try {
      await cluster.start();
      for (const [i, client] of wanted.entries()) {
        const context = contextOf({ client, cluster, dir, prefix: `g${i}`, options, say });
        await runCase(client, "split", name, () => replaceGateway(context));
      }
    } catch (error) {
      await runCase({ name: "cluster" }, "split", name, () => Promise.reject(error));
    } finally {
      await cluster.kill();
    }
  }
}

/** Has a cluster of its own, because it kills every process. With `--brief` it kills only coordinators and gateways. */
async function runKafkaStreams(shapeName, base) {
  const dir = join(base, `${shapeName}-streams`);
  const settings = Object.entries(streamsGroupBounds).flatMap(([key, value]) => ["-o", `${key}=${value}`]);
  const ports = { port: Number(options.port), adminPort: Number(options.port) + 500 };
  const cluster = reference
    ? new RunningCluster(reference.bootstrap)
    : new Cluster(shapes[shapeName], { dir: join(dir, "data"), ...ports, options: settings });
  const disturb = async () => {
    if (reference) return "no process killed";
    if (shapeName === "one") return cluster.crash().then(() => "kill -9 of the cluster");
    const roles = cluster.roles().filter((role) => !options.brief || /^(coordinator|gateway)/.test(role));
    for (const role of roles) await cluster.kill(role);
    return `kill -9 of ${roles.length} processes`;
  };
  await runCase({ name: kafkaStreams }, shapeName, streamsGroupCase, async () => {
    try {
      await cluster.start();
      const { bootstrap, shape } = cluster;
      const outcome = await runStreamsGroup({ bootstrap, dir, replicationFactor: shape.replicationFactor, disturb });
      if (outcome.skipped) throw new Skip(outcome.skipped);
      return outcome;
    } finally {
      await cluster.stop();
    }
  });
}

const certificateCase = "login: certificates change";
const changeCertificates = (cluster, perClient, shapeName) => {
  const gateway = shapeName === "split" ? cluster.roles().find((role) => role.startsWith("gateway")) : undefined;
  const name = `${certificateCase}${gateway ? ", a gateway dies" : ""}`;
  return writeMeanwhile(name, cluster, perClient, shapeName, async () => {
    await cluster.renewCertificate();
    if (gateway) await cluster.kill(gateway);
    await cluster.renewCertificate();
    await new Promise((resolve) => setTimeout(resolve, 3000));
  });
};

function printTable(present, absent) {
  const rows = [["client", "version", ...options.shapes.split(","), "passed", "failed", "skipped"]];
  const count = (list, outcome) => list.filter((result) => result.outcome === outcome).length;
  for (const client of present) {
    const own = results.filter((result) => result.client === client.name);
    const perShape = options.shapes.split(",").map((shape) => {
      const list = own.filter((result) => result.shape === shape);
      return `${count(list, "passed")}/${list.length}`;
    });
    rows.push([
      client.name,
      client.version,
      ...perShape,
      ...["passed", "failed", "skipped"].map((o) => String(count(own, o))),
    ]);
  }
  for (const { client, reason } of absent)
    rows.push([client.name, `SKIPPED: ${reason}`, ...options.shapes.split(",").map(() => "-"), "-", "-", "-"]);
  const widths = rows[0].map((_, i) => Math.max(...rows.map((row) => row[i].length)));
  console.log("");
  rows.forEach((row, i) => {
    console.log(
      row
        .map((cell, j) => cell.padEnd(widths[j]))
        .join("  ")
        .trimEnd(),
    );
    if (i === 0) console.log(widths.map((width) => "-".repeat(width)).join("  "));
  });
  for (const { client, shape, name, outcome, detail } of results) {
    if (outcome !== "passed") console.log(`${outcome.toUpperCase()} ${client}, ${shape}, ${name}: ${detail}`);
  }
  console.log("");
  console.log(
    `${count(results, "passed")} passed, ${count(results, "failed")} failed, ${count(results, "skipped") + absent.length} skipped`,
  );
}

// The HTTP services have clients and clusters of their own.
const isOfService = (start) => /^(registry|rest)\b/.test(start);
if (options.cases?.split(",").some(isOfService)) {
  const script = fileURLToPath(new URL("services/run.ts", import.meta.url));
  const args = ["--import", "tsx", "--conditions", "@moldau/source", script, JSON.stringify(options)];
  const { status } = spawnSync(process.execPath, args, { stdio: "inherit" });
  if (status !== 0 || options.cases.split(",").every(isOfService)) process.exit(status ?? 1);
}

const wantedClients = options.clients?.split(",").map((start) => {
  const names = [...clients.map(({ name }) => name), twins, kafkaTools, kafkaStreams];
  const name = names.find((each) => each.startsWith(start));
  if (name) return name;
  console.error(`--clients ${start}: no name begins so; the names are ${names.join(", ")}`);
  process.exit(2);
});
if (!options["no-install"]) installClients(say, wantedClients);
if (options["install-only"]) process.exit(0);
const present = [];
const absent = [];
for (const client of clients) {
  const found = client.detect();
  Object.assign(client, found.skipped ? {} : { version: found.version, ready: true });
  if (wantedClients && !wantedClients.includes(client.name)) continue;
  if (found.skipped) absent.push({ client, reason: found.skipped });
  else present.push(client);
}
const wantsLogins = !options.cases || options.cases.split(",").some((start) => start.startsWith("login"));
const base = mkdtempSync(join(tmpdir(), "moldau-cluster-"));
const reference = options["apache-kafka"] ? await startReference(join(base, "apache-kafka")) : undefined;
if (options.bootstrap) options.shapes = "running";
for (const shape of options.shapes.split(",")) {
  if (!shapes[shape] && !options.bootstrap) {
    console.error(`--shapes ${shape}: one of ${Object.keys(shapes).join(", ")}`);
    process.exit(2);
  }
  if (!options.cases || options.cases.split(",").some((start) => !/^(login|gateway|streams)/.test(start))) {
    await runShape(shape, present, base);
  }
  if (shape === "split" && wantedCase(gatewayStopCase)) await runGatewayStops(present, base);
  const wantsStreams = options.cases
    ? wantedCase(streamsGroupCase)
    : (wantedClients?.includes(kafkaStreams) ?? !(options.brief && shape === "one"));
  if (wantsStreams && (reference || !options.bootstrap)) await runKafkaStreams(shape, base);
  if (wantsLogins && !options.bootstrap && !(options.brief && shape !== "one")) {
    await runSecured(shape, present, base);
  }
}
await reference?.stop();
if (!options.keep) rmSync(base, { recursive: true, force: true });
printTable(present, absent);

/** Apache Kafka in place of Moldau. */
async function startReference(dir) {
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
  await cluster.start();
  options.bootstrap = cluster.bootstrap;
  return cluster;
}

/** Runs Kafka's tools, and Moldau's versions of them, and compares their output with that against Apache Kafka. */
const sameTools = (compared) => (printToolTable(compared) ? "passed" : "failed");
const playTools = async (name, play) => {
  // If the case is named explicitly, it runs regardless of the selected clients and shapes.
  if (!options.cases && options.shapes === "split") return;
  if (wantedClients && !options.cases && !wantedClients.includes(name)) return;
  say(`\n${name}, three brokers in one process`);
  console.log(`\n${name}`);
  const { missing, outcome } = await play();
  if (missing) console.log(`SKIPPED ${name}: ${missing}`);
  results.push({ client: name, shape: "one", name: "tools", outcome: missing ? "skipped" : outcome, detail: missing });
};
if (wantedCase("twins")) {
  await playTools(twins, async () => ({
    outcome: sameTools(await playTwins({ port: Number(options.port) + 100 })),
  }));
}
if (wantedCase("tools")) {
  await playTools(kafkaTools, async () => {
    const played = await playKafkaTools({ against: "moldau", port: Number(options.port) + 100, say: () => undefined });
    return played.missing ? played : { outcome: sameTools(compareWithGoldens(played.results, comparisons.kafka)) };
  });
}
process.exit(results.some((result) => result.outcome === "failed") || results.length === 0 ? 1 : 0);
