// npm run verify -- differential: sends the same requests to Apache Kafka and to Moldau, and compares the answers field by field.
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { ApiKey, apis, readApiVersionsResponse, Reader, readResponseHeader } from "@moldau/protocol";
import { prepareReference, prepareTieredStorage, ReferenceCluster } from "../../support/apache-kafka/reference.mjs";
import { Cluster, shapes, splitWithCertificates } from "../conformance/cluster.mjs";
import { enterTenant, type Tenancy, tenantArguments } from "../tenants/in-tenant";
import { RELAY_HOST } from "../tenants/login-relay";
import { compare, type Explanation, unexplained, withMatching } from "./compare";
import { Connection, type ConnectionOptions } from "./connection";
import { plainLogin } from "./login";
import { Report } from "./report";
import { requestBytes } from "./request";
import { allScenarios } from "./scenarios/all";
import type { Scenario } from "./scenarios/scenario";
import { type SecuredCluster, securedKafka, securedMoldau } from "./secured/clusters";
import { administrator } from "./secured/rights";
import { securedRounds } from "./secured/rounds";
import { type Exchange, Stage, type VersionRange } from "./stage";
import { tieredScenarios } from "./tiered/scenarios";

const { values: options } = parseArgs({
  options: {
    port: { type: "string", default: "29500" },
    scenarios: { type: "string" },
    secured: { type: "boolean", default: false },
    tiered: { type: "boolean", default: false },
    tenant: { type: "boolean", default: false },
    certificates: { type: "boolean", default: false },
    self: { type: "boolean", default: false },
    verbose: { type: "boolean", short: "v", default: false },
    out: { type: "string" },
    answers: { type: "string" },
    keep: { type: "boolean", default: false },
    help: { type: "boolean", short: "h" },
  },
});
if (options.help) {
  console.log(`Sends the same requests to Apache Kafka and to Moldau, and compares the answers field by field.

  --secured         clusters with authentication and ACLs: each request with each relevant right granted, denied and absent
  --tiered          clusters with tiered storage: Kafka with its store for tests, Moldau with a directory
  --tenant          Moldau's requests come from a tenant, while a second tenant uses the same names (Linux)
  --certificates    Moldau's roles are separate processes, each with a node certificate
  --self            with --secured: Apache Kafka against itself, to see which answers vary
  --scenarios a,b   scenarios by the beginning of their names (default all)
  --verbose         print explained differences as well
  --out FILE        write every difference to a file, as JSON
  --answers FILE    write every answer of Apache Kafka to a file, one a line
  --port P          first port to use (default 29500)
  --keep            keep data and logs of both clusters, and print their path

Examples:
  npm run verify -- differential
  npm run verify -- differential --secured
  npm run verify -- differential --scenarios "metadata,offsets"`);
  process.exit(0);
}

/** The same configuration for both clusters: small, for a quick start, and without delays. */
const config = {
  "offsets.topic.num.partitions": "2",
  "offsets.topic.replication.factor": "1",
  "transaction.state.log.num.partitions": "2",
  "transaction.state.log.replication.factor": "1",
  "transaction.state.log.min.isr": "1",
  "share.coordinator.state.topic.num.partitions": "2",
  "share.coordinator.state.topic.replication.factor": "1",
  "share.coordinator.state.topic.min.isr": "1",
  // Kafka's defaults. Moldau derives these from the number of brokers unless they are set.
  "default.replication.factor": "1",
  "min.insync.replicas": "1",
  // Kafka's defaults. Moldau applies these bounds only if they are set.
  "group.share.max.record.lock.duration.ms": "60000",
  "group.share.max.delivery.count.limit": "10",
  "group.share.max.partition.max.record.locks": "4000",
  "group.share.max.session.timeout.ms": "60000",
  "group.share.max.heartbeat.interval.ms": "15000",
  "group.streams.max.session.timeout.ms": "60000",
  "group.streams.max.standby.replicas": "2",
  "group.share.assignment.interval.ms": "0",
  "group.initial.rebalance.delay.ms": "0",
  "group.streams.initial.rebalance.delay.ms": "0",
  "group.streams.assignment.interval.ms": "0",
};
/** ApiVersions reports a lower minimum for Produce than is supported, for librdkafka's sake. */
const firstProduce = 3;
/** How often Apache Kafka gets the requests again while a difference remains. */
const REPETITIONS = 2;

async function servedBy(address: string): Promise<Map<number, VersionRange>> {
  const connection = new Connection(address);
  const outcome = await connection.send(requestBytes(ApiKey.ApiVersions, 2, {}, 1)!);
  connection.close();
  if (!("frame" in outcome)) throw new Error(`${address} does not answer ApiVersions`);
  const reader = new Reader(outcome.frame);
  readResponseHeader(reader, ApiKey.ApiVersions, 2);
  const { apiKeys } = readApiVersionsResponse(reader, 2);
  return new Map(apiKeys.map(({ apiKey, minVersion, maxVersion }) => [apiKey, { min: minVersion, max: maxVersion }]));
}

async function commonVersions(addresses: string[]): Promise<Map<number, VersionRange>> {
  const [theirs, ours] = (await Promise.all(addresses.map(servedBy))) as [
    Map<number, VersionRange>,
    Map<number, VersionRange>,
  ];
  const common = new Map<number, VersionRange>();
  for (const [key, { min, max }] of theirs) {
    const own = ours.get(key);
    if (own === undefined || !apis.has(key)) continue;
    const least = key === ApiKey.Produce ? firstProduce : 0;
    const range = { min: Math.max(min, own.min, least), max: Math.min(max, own.max) };
    if (range.min <= range.max) common.set(key, range);
  }
  return common;
}

/** Runs a scenario on one cluster. A failure is recorded, since it must fail on both. */
async function play(stage: Stage, run: (stage: Stage) => Promise<void>): Promise<Exchange[]> {
  const from = stage.exchanges.length;
  await run(stage).catch((error: Error) => {
    process.stderr.write(`  ${stage.name}: ${error.stack}\n`);
    stage.exchanges.push({ api: "scenario", version: 0, label: "went through", answer: { error: error.message } });
  });
  return stage.exchanges.slice(from);
}

/** Two clusters to compare, and what to ask them. */
interface Round {
  readonly title?: string;
  readonly apache: SecuredCluster;
  readonly moldau: SecuredCluster;
  readonly login?: ConnectionOptions;
  readonly scenarios: readonly Scenario[];
}

function openRound(dir: string, port: number, own: { apache?: object; moldau?: object } = {}): Round {
  const shape = options.certificates ? splitWithCertificates({ brokers: 1, coordinators: 1, gateways: 1 }) : shapes.one;
  const moldau = new Cluster(shape, {
    dir: join(dir, "moldau"),
    port: port + 20,
    // A standalone gateway uses the ports above its own for the brokers.
    adminPort: port + 19,
    options: Object.entries({ ...config, ...own.moldau }).flatMap(([key, value]) => ["-o", `${key}=${value}`]),
  });
  return {
    apache: new ReferenceCluster({ dir: join(dir, "apache"), port, options: { ...config, ...own.apache } }),
    moldau: {
      bootstrap: `127.0.0.1:${port + 20}`,
      start: async () => void (await moldau.start()),
      stop: async () => void (await moldau.stop()),
    },
    scenarios: allScenarios,
  };
}

/** These administer the whole cluster, or need one without authentication. The suite `tenants` checks what a tenant gets instead. */
const OF_THE_CLUSTER = new Set([
  ...["quorum and brokers", "features", "elections and reassignments", "client metrics", "client quotas"],
  ...[
    "share groups: state",
    "share groups: 64-bit fields",
    "ACLs without an authorizer",
    "logins at a listener without them",
  ],
  // It expects a topology on __consumer_offsets to be rejected, which is an ordinary name in a tenant.
  "streams groups: requests",
]);

function tenantRound(dir: string, port: number): Round {
  const settings = Object.entries(config).flatMap(([key, value]) => ["-o", `${key}=${value}`]);
  const place = { dir: join(dir, "moldau"), port: port + 20, adminPort: port + 21 };
  const cluster = new Cluster(shapes.one, { ...place, options: [...settings, ...tenantArguments(place.port)] });
  let tenancy: Tenancy | undefined;
  const moldau = {
    bootstrap: `${RELAY_HOST}:${place.port}`,
    async start() {
      await cluster.start();
      tenancy = await enterTenant([this.bootstrap]);
    },
    stop: async () => void (await Promise.resolve(tenancy?.finish()).finally(() => cluster.stop())),
  };
  return { ...openRound(dir, port), moldau, scenarios: allScenarios.filter(({ name }) => !OF_THE_CLUSTER.has(name)) };
}

function tieredRound(dir: string, port: number): Round {
  const store = prepareTieredStorage(join(dir, "apache-store"));
  if (typeof store === "string") throw new Error(`Kafka's store for tests cannot be fetched: ${store}`);
  const shared = {
    "remote.log.storage.system.enable": true,
    "remote.log.manager.task.interval.ms": 200,
    "log.retention.check.interval.ms": 200,
  };
  const apache = { ...shared, ...store, "log.initial.task.delay.ms": 200 };
  const moldau = { ...shared, "moldau.remote.storage.url": pathToFileURL(join(dir, "moldau-store")).href };
  return { ...openRound(dir, port, { apache, moldau }), scenarios: tieredScenarios };
}

function securedRoundsOf(dir: string, port: number): Round[] {
  return securedRounds.map(({ title, options: own, scenarios }, i) => {
    const place = (name: string, first: number) => ({
      dir: join(dir, `${name}-${i}`),
      port: first,
      options: { ...config, ...own },
    });
    return {
      title,
      apache: securedKafka(place("apache", port)),
      moldau: (options.self ? securedKafka : securedMoldau)(place("moldau", port + 20)),
      login: plainLogin(administrator.user, administrator.password),
      scenarios,
    };
  });
}

async function main(): Promise<number> {
  if (options.tenant && (options.secured || options.tiered)) {
    console.error("--tenant cannot be combined with --secured or --tiered.");
    return 2;
  }
  if (options.certificates && (options.secured || options.tenant)) {
    console.error("--certificates cannot be combined with --secured or --tenant.");
    return 2;
  }
  const missing = prepareReference((line) => process.stderr.write(`${line}\n`));
  if (missing !== undefined) {
    console.log(`SKIPPED comparison with Apache Kafka: ${missing}`);
    return 0;
  }
  const explained = (file: string) => JSON.parse(readFileSync(join(__dirname, file), "utf8")) as Explanation[];
  const folder = (["secured", "tiered", "tenant", "certificates"] as const).find((mode) => options[mode]) ?? "";
  const own = explained(join(folder, "explained.json"));
  const explanations = folder === "" ? own : [...own, ...explained("explained.json")];
  const wanted = options.scenarios?.split(",");
  const isWanted = ({ name }: Scenario) => !wanted || wanted.some((start) => name.startsWith(start));
  const dir = mkdtempSync(join(tmpdir(), "moldau-differential-"));
  const port = Number(options.port);
  const roundsIn = (folder: string) =>
    options.secured
      ? securedRoundsOf(folder, port)
      : [(options.tiered ? tieredRound : options.tenant ? tenantRound : openRound)(folder, port)];
  const report = new Report(explanations);
  let versions: ReadonlyMap<number, VersionRange> = new Map();
  try {
    for (const [number, { title, apache, moldau, login, scenarios }] of roundsIn(dir).entries()) {
      if (!scenarios.some(isWanted)) continue;
      if (title !== undefined) process.stderr.write(`${title}\n`);
      const played: Played[] = [];
      try {
        await Promise.all([apache.start(), moldau.start()]);
        versions = await commonVersions([apache.bootstrap, moldau.bootstrap]);
        const stages = [
          new Stage("apache", apache.bootstrap, versions, login),
          new Stage("moldau", moldau.bootstrap, versions, login),
        ];
        for (const scenario of scenarios.filter(isWanted)) played.push(await playBoth(scenario, stages, explanations));
        stages.forEach((stage) => stage.close());
      } finally {
        await Promise.all([apache.stop(), moldau.stop()]);
      }
      for (let i = 1; i <= REPETITIONS; i++)
        await repeatWithKafka(roundsIn(join(dir, `repetition-${i}`))[number]!, played, { versions, explanations });
      for (const { exchange, differences } of played.flatMap(({ theirs, ours }) => compare(theirs, ours)))
        report.add(exchange, differences);
    }
    report.printTable({
      versions,
      expected:
        wanted === undefined && !options.tiered && !options.tenant
          ? { apis: options.secured ? "secured" : "open", explanations: own }
          : undefined,
    });
    report.printDifferences(options.verbose);
    if (options.out) writeFileSync(options.out, JSON.stringify(report.differences, null, 1));
    return report.isClean ? 0 : 1;
  } finally {
    if (options.keep) process.stderr.write(`data and logs: ${dir}\n`);
    else rmSync(dir, { recursive: true, force: true });
  }
}

/** The exchanges of one scenario with both clusters. */
interface Played {
  readonly scenario: Scenario;
  theirs: readonly Exchange[];
  readonly ours: readonly Exchange[];
}

async function playBoth(
  scenario: Scenario,
  stages: readonly Stage[],
  explanations: readonly Explanation[],
): Promise<Played> {
  const { name, run } = scenario;
  const [theirs, ours] = (await Promise.all(stages.map((stage) => play(stage, run)))) as [Exchange[], Exchange[]];
  if (options.answers) {
    const lines = theirs.map(
      ({ api, version, label, answer }) => `${api} v${version}, ${label}: ${JSON.stringify(answer)}\n`,
    );
    appendFileSync(options.answers, lines.join(""));
  }
  const differing = unexplained(theirs, ours, explanations).length;
  process.stderr.write(`  ${name}: ${theirs.length} requests, ${differing} different\n`);
  return { scenario, theirs, ours };
}

/** Repeats the scenarios with a new Apache Kafka, some of whose responses depend on its threads. Moldau gets no second attempt. */
async function repeatWithKafka(
  { apache, login }: Round,
  played: readonly Played[],
  { versions, explanations }: { versions: ReadonlyMap<number, VersionRange>; explanations: readonly Explanation[] },
): Promise<void> {
  const last = played.findLastIndex(({ theirs, ours }) => unexplained(theirs, ours, explanations).length > 0);
  if (last < 0) return;
  process.stderr.write("  repeating the requests with a new Apache Kafka\n");
  try {
    await apache.start();
    const stage = new Stage("apache", apache.bootstrap, versions, login);
    for (const each of played.slice(0, last + 1)) {
      const first = each.theirs;
      each.theirs = withMatching(
        { first, second: await play(stage, each.scenario.run), ours: each.ours },
        explanations,
      );
      for (const { api, version, label } of each.theirs.filter((exchange, i) => exchange !== first[i]))
        console.log(
          `Apache Kafka's response varies, and Moldau gave one of its responses: ${api} v${version}, ${label}`,
        );
    }
    stage.close();
  } finally {
    await apache.stop();
  }
}

// With an exit of its own, the program ends the clusters, too.
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.once(signal, () => process.exit(1));
void main().then((status) => process.exit(status));
