import { setTimeout as delay } from "node:timers/promises";
import { findPostgres } from "../../support/connect/postgres-server";
import { argumentsOf, describeUnless, includesLong, isBrief } from "../../support/suites";
import { findChromium, Tester } from "./browser";
import { checkChanges } from "./checks/changes";
import { checkConnect } from "./checks/connect";
import { checkDatabase } from "./checks/database";
import { checkDenied } from "./checks/denied";
import { checkGroupKinds } from "./checks/group-kinds";
import { checkLogins } from "./checks/logins";
import { checkMirrors } from "./checks/mirrors";
import { checkNetwork, whyNoNetwork } from "./checks/network";
import { checkPages } from "./checks/pages";
import { checkPipeline } from "./checks/pipeline";
import { checkProducing } from "./checks/producing";
import { checkPromises, checkVisibleSearch } from "./checks/promises";
import { checkReading } from "./checks/reading";
import { checkRecords } from "./checks/records";
import { checkRights } from "./checks/rights";
import { checkSchedules } from "./checks/schedules";
import { checkSchemas } from "./checks/schemas";
import { checkServiceAccess } from "./checks/service-access";
import { checkSites } from "./checks/sites";
import { checkSql } from "./checks/sql";
import { checkStates } from "./checks/states";
import { checkLiveWarnings, checkStreamedResponses } from "./checks/streamed-responses";
import { checkTenants } from "./checks/tenants";
import { checkTiering } from "./checks/tiering";
import { checkTopics } from "./checks/topics";
import { createBulk } from "./data/bulk";
import { openShop } from "./data/shop";
import { type Cluster, stopPrograms, temporaryFolder, up } from "./programs";
import { record } from "./recording";
import { tour } from "./tour";

const PARTS = [
  "pages",
  "use",
  "actions",
  "groups",
  "services",
  "pipeline",
  "tiering",
  "mirrors",
  "promises",
  "rights",
  "denied",
  "service-access",
  "responses",
  "states",
  "logins",
  "tenants",
  "network",
  "database",
];

const help = `Tests the console in Chromium, against moldau up.

  npm run verify -- console                    10 million records, 5,000 topics
  npm run verify -- console --topics 10000     also --records N
  npm run verify -- console --brief            100,000 records, 100 topics, and the basics of SQL and Connect
  npm run verify -- console --only pages       or several, with commas: ${PARTS.join(", ")}
  npm run verify -- console --shots DIR        also screenshots: light, dark and narrow
  npm run verify -- console --tour DIR         only screenshots of every page with a realistic cluster; needs PostgreSQL
  npm run verify -- console --warm 300         first so many seconds of traffic, for the charts
  npm run verify -- console --record           only the pictures for the README
  npm run verify -- console --serve            only a cluster with data, until Ctrl-C`;

const [text, flag] = [{ type: "string" }, { type: "boolean" }] as const;

const { values } = argumentsOf(help, {
  topics: text,
  records: text,
  shots: text,
  tour: text,
  warm: text,
  record: flag,
  serve: flag,
});

function whole(name: "topics" | "records" | "warm", min: number, absent: number): number {
  const number = Number(values[name] ?? absent);
  if (!Number.isInteger(number) || number < min) throw new Error(`--${name} needs a whole number of at least ${min}`);
  return number;
}

const isSmall = isBrief || values.serve;
const size = {
  topics: whole("topics", 100, isSmall ? 100 : 5_000),
  records: whole("records", 100_000, isSmall ? 100_000 : 10_000_000),
};
const warmSeconds = whole("warm", 0, values.record ? 300 : 0);
// Its burst would flatten the charts of the recording.
const needsBulk = !values.record && /pages|use/.test(values.only ?? "pages");
const chromium = findChromium();
const LONGEST_TIMER_MS = 2 ** 31 - 1;

let tester: Tester;

function withShop(): void {
  const folder = temporaryFolder();
  let cluster: Cluster;
  let shop: Awaited<ReturnType<typeof openShop>>;
  beforeAll(async () => {
    const config = [
      "moldau.console.writes=true",
      "group.initial.rebalance.delay.ms=0",
      "offsets.topic.num.partitions=3",
    ];
    cluster = await up("--connect-allow", folder, "--brokers", "3", "-o", ...config);
    if (needsBulk) await createBulk(cluster, size);
    shop = await openShop(cluster);
    console.log(`console: ${cluster.url}${warmSeconds > 0 ? `; ${warmSeconds} s of traffic` : ""}`);
    await delay(1000 * warmSeconds);
  });
  afterAll(async () => {
    await shop.close();
    await cluster.stop();
  });

  if (values.serve) return test("until Ctrl-C", () => new Promise(() => undefined), LONGEST_TIMER_MS);
  if (values.record) return test("the recording", () => record(tester, cluster));
  test("pages", () => checkPages(tester, cluster, size));
  describe("without traffic", () => {
    beforeAll(() => shop.pause());
    test("use: records", () => checkRecords(tester, cluster, size));
    test("use: changes", () => checkChanges(tester, cluster));
    test("use: other sites", () => checkSites(tester, cluster));
    test("services: SQL", () => checkSql(tester, cluster, { isBrief }));
    test("responses: warnings", () => checkLiveWarnings(tester, cluster));
    if (includesLong) test("responses: orders and failures", () => checkStreamedResponses(tester, cluster));
    test("services: Connect", () => checkConnect(tester, cluster, { folder, isBrief }));
    test("actions: topics", () => checkTopics(tester, cluster));
    test("actions: producing", () => checkProducing(tester, cluster));
    test("actions: reading", () => checkReading(tester, cluster));
    test("actions: the visible search", () => checkVisibleSearch(tester, cluster));
    test("actions: schemas", () => checkSchemas(tester, cluster));
    test("groups", () => checkGroupKinds(tester, cluster));
    test("groups: schedules", () => checkSchedules(tester, cluster));
  });
}

const lacksBrowser = chromium === undefined && !values.serve;
describeUnless(lacksBrowser && "no chromium on PATH (Debian: apt-get install chromium)")("console-test", () => {
  afterAll(stopPrograms);
  if (!values.serve) {
    beforeAll(async () => (tester = await Tester.launch(chromium!, values.shots)));
    afterAll(() => tester.close());
  }
  if (values.tour !== undefined) return test("the tour", () => tour(tester, values.tour!));
  describe("with a shop's data", withShop);
  if (values.serve) return;
  const pipeline = { topics: Math.max(200, size.topics), records: values.record === true };
  if (includesLong) test("pipeline", () => checkPipeline(tester, pipeline));
  if (values.record) return;
  test("rights", () => checkRights(tester));
  if (!includesLong) return;
  test("promises", () => checkPromises(tester));
  test("tiering", () => checkTiering(tester));
  test("mirrors", () => checkMirrors(tester));
  test("denied", () => checkDenied(tester));
  test("service-access", () => checkServiceAccess(tester));
  test("states", () => checkStates(tester));
  test("logins", () => checkLogins(tester));
  test("tenants", () => checkTenants(tester));
  describeUnless(whyNoNetwork())("network", () => test("HTTPS", () => checkNetwork(chromium!, values.shots)));
  describeUnless(!findPostgres() && "no PostgreSQL")("database", () => test("a capture", () => checkDatabase(tester)));
});
