// The groups of client cases. Each group has a cluster of its own. A run is `{ present, base, collector, running }`.
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { contextOf } from "./cases/context.mjs";
import { describeDisturbedWrites } from "./cases/disturbed-writes.mjs";
import { dumpLogCase } from "./cases/dump-log.mjs";
import { gatewayStopCase, replaceGateway } from "./cases/gateway-stop.mjs";
import { lagCases } from "./cases/lag.mjs";
import { loginCases } from "./cases/logins.mjs";
import { mixedGroupCases } from "./cases/mixed-groups.mjs";
import { quotaCases } from "./cases/quotas.mjs";
import { recordCases } from "./cases/records.mjs";
import { rollingGroupCases } from "./cases/rolling-groups.mjs";
import { runStreamsGroup, streamsGroupBounds, streamsGroupCase } from "./cases/streams-group.ts";
import { shareGroupBounds, shareGroupCases } from "./cases/share-groups.mjs";
import { telemetryCases } from "./cases/telemetry.mjs";
import { transactionCases } from "./cases/transactions.mjs";
import { oldVersionCases } from "./cases/old-versions.mjs";
import { clientTest } from "./client-test.mjs";
import { clients } from "./clients.mjs";
import { Cluster, shapes } from "./cluster.mjs";
import { Skip } from "./harness.mjs";
import { SecuredCluster } from "./logins.mjs";
import { isWanted, options, say } from "./options.ts";
import { SeparateNodes } from "./separate-nodes.mjs";
import { TenantCluster } from "./tenant-cluster.mjs";

const LocalCluster = options.tenant ? TenantCluster : Cluster;

/** All cases of a client: [name, function, "after restart" if the cluster has to be restarted before]. */
const casesOf = (context) => [
  ...(context.client.onlyOwnCases ? [] : recordCases(context)),
  ...(isLeftOut(context, briefGroups) ? [] : rollingGroupCases(context)),
  ...(context.options.brief ? [] : mixedGroupCases(context)),
  ...shareGroupCases(context),
  ...lagCases(context),
  ...oldVersionCases(context),
  ...(isLeftOut(context, briefQuotas) ? [] : quotaCases(context)),
  ...(context.options.tenant ? [] : telemetryCases(context)),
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

export const kafkaStreams = "Kafka Streams";
const certificateCase = "login: certificates change";
const portsAt = (distance) => ({
  port: Number(options.port) + distance,
  adminPort: Number(options.port) + distance + 500,
});

const argumentsFor = (settings) => Object.entries(settings).flatMap(([key, value]) => ["-o", `${key}=${value}`]);

const contextsOf = ({ present, base, collector }, cluster, letter) =>
  present.map((client, i) =>
    contextOf({
      client,
      cluster,
      collector,
      dir: mkdtempSync(join(base, "client-")),
      prefix: letter + i,
      options,
      say,
    }),
  );

/** The selected cases as [client, name, work, when]. */
const selected = (contexts, casesOf) =>
  contexts
    .flatMap((context) => casesOf(context).map((each) => [context.client, ...each]))
    .filter(([, name]) => isWanted(name));

export function describeShape(shapeName, run) {
  const { base, collector, running } = run;
  const cluster =
    running ??
    new LocalCluster(shapes[shapeName], {
      dir: join(base, shapeName, "data"),
      ...portsAt(0),
      options: argumentsFor({ "moldau.otlp.endpoint": collector.endpoint, ...shareGroupBounds }),
    });
  const contexts = contextsOf(run, cluster, "c");
  const cases = selected(contexts, casesOf);
  const [before, after] = [cases.filter((each) => !each[3]), running ? [] : cases.filter((each) => each[3])];
  const kills =
    cluster.shape.args.includes("--split") && isWanted("kill") && run.present.some((client) => !client.onlyOwnCases);
  const dumps = !running && isWanted("dump-log");
  if (before.length + after.length === 0 && !kills && !dumps) return;

  describe(cluster.shape.title, () => {
    beforeAll(() => cluster.start());
    afterAll(() => cluster.stop());
    for (const each of before) clientTest(...each);
    if (after.length > 0) {
      describe("after a restart", () => {
        beforeAll(() => cluster.stop().then(() => cluster.start()));
        for (const each of after) clientTest(...each);
      });
    }
    const disturb = async () => {
      for (const role of cluster.roles()) {
        say(`  kill -9 ${role}`);
        await cluster.kill(role);
        await delay(1500);
      }
    };
    if (kills) describeDisturbedWrites("kill -9 of every role in turn", contexts, { disturb });
    if (dumps) {
      clientTest({ name: "kafka-dump-log" }, "dump-log: all files on disk", async () => {
        await cluster.stop();
        return dumpLogCase({ dataDir: cluster.dir });
      });
    }
  });
}

/** Clients that authenticate over TLS. With `--brief`, each uses one mechanism, and nothing is changed or killed meanwhile. */
export function describeSecured(shapeName, run) {
  const dir = join(run.base, `${shapeName}-secured`, "data");
  const cluster = new SecuredCluster(shapes[shapeName], { dir, ...portsAt(40), everyMechanism: !options.brief });
  const contexts = contextsOf(run, cluster, "s").filter(({ client }) => client.mechanisms);
  // Another mechanism for each client in turn.
  const mechanismOf = (client) => {
    const usable = client.mechanisms.filter((mechanism) => cluster.offers(mechanism));
    return usable[clients.indexOf(client) % usable.length];
  };
  const cases = selected(contexts, (context) =>
    loginCases(context, options.brief ? [mechanismOf(context.client)] : context.client.mechanisms),
  );
  const renews = !options.brief && isWanted(certificateCase) && contexts.some(({ client }) => !client.onlyOwnCases);
  if (cases.length === 0 && !renews) return;

  describe(cluster.shape.title, () => {
    beforeAll(() => cluster.start());
    afterAll(() => cluster.stop());
    for (const each of cases) clientTest(...each);
    if (!renews) return;
    const kills = shapeName === "split";
    describeDisturbedWrites(`${certificateCase}${kills ? ", a gateway dies" : ""}`, contexts, {
      loginOf: (client) => cluster.login(mechanismOf(client)),
      async disturb() {
        await cluster.renewCertificate();
        if (kills) await cluster.kill(cluster.roles().find((role) => role.startsWith("gateway")));
        await cluster.renewCertificate();
        await delay(3000);
      },
    });
  });
}

/**
 * With one broker, a client has a single address; with three, it may lose only some of them. A gateway that shares its
 * process moves its clients only after the other role has drained.
 */
const gatewayStopClusters = [
  { title: "1 broker", brokers: 1 },
  { title: "3 brokers", brokers: 3 },
  { title: "a coordinator in each gateway's process", brokers: 1, isCombined: true },
];

export function describeGatewayStops(run) {
  const present = run.present.filter(
    ({ name, onlyOwnCases }) => !onlyOwnCases && (!options.brief || briefGatewayStops.has(name)),
  );
  if (present.length === 0 || !isWanted(gatewayStopCase)) return;
  const clusters = options.brief ? gatewayStopClusters.slice(0, 1) : gatewayStopClusters;
  for (const [i, { title, ...nodes }] of clusters.entries()) {
    const cluster = new SeparateNodes({ dir: join(run.base, `gateway-stop-${i}`), ...portsAt(600), ...nodes });
    describe(title, () => {
      beforeAll(() => cluster.start());
      afterAll(() => cluster.kill());
      for (const context of contextsOf({ ...run, present }, cluster, "g"))
        clientTest(context.client, gatewayStopCase, () => replaceGateway(context));
    });
  }
}

/** It kills every process, and with `--brief` only coordinators and gateways. */
export function describeKafkaStreams(shapeName, { base, running }) {
  const dir = join(base, `${shapeName}-streams`);
  const settings = argumentsFor(streamsGroupBounds);
  const cluster =
    running ?? new LocalCluster(shapes[shapeName], { dir: join(dir, "data"), ...portsAt(0), options: settings });
  const disturb = async () => {
    if (running) return "no process killed";
    if (shapeName === "one") return cluster.crash().then(() => "kill -9 of the cluster");
    const roles = cluster.roles().filter((role) => !options.brief || /^(coordinator|gateway)/.test(role));
    for (const role of roles) await cluster.kill(role);
    return `kill -9 of ${roles.length} processes`;
  };
  clientTest({ name: kafkaStreams }, `${streamsGroupCase} (${shapeName})`, async () => {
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
