import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";
import { findChromium, Tester } from "./browser";
import { checkChanges } from "./checks/changes";
import { checkConnect } from "./checks/connect";
import { checkDenied } from "./checks/denied";
import { checkGroupKinds } from "./checks/group-kinds";
import { checkPages } from "./checks/pages";
import { checkProducing } from "./checks/producing";
import { checkReading } from "./checks/reading";
import { checkRecords } from "./checks/records";
import { checkRights } from "./checks/rights";
import { checkSchemas } from "./checks/schemas";
import { checkServiceAccess } from "./checks/service-access";
import { checkSites } from "./checks/sites";
import { checkSql } from "./checks/sql";
import { checkTiering } from "./checks/tiering";
import { checkTopics } from "./checks/topics";
import { createBulk } from "./data/bulk";
import { openShop } from "./data/shop";
import { stopPrograms, temporaryFolder, up } from "./programs";
import { record } from "./recording";

const PARTS = ["pages", "use", "actions", "groups", "services", "tiering", "rights", "denied", "service-access"];
const NOT_BRIEF = ["tiering", "denied", "service-access"];

const help = `Tests the console in Chromium, against moldau up.

  npm run console-test                       10 million records, 5,000 topics
  npm run console-test -- --topics 10000     also --records N
  npm run console-test -- --brief            100,000 records, 100 topics, and the basics of SQL and Connect
  npm run console-test -- --only pages       or several, with commas: ${PARTS.join(", ")}
  npm run console-test -- --shots DIR        also screenshots: light, dark and narrow
  npm run console-test -- --warm 300         first so many seconds of traffic, for the charts
  npm run console-test -- --record           only the recording for the README
  npm run console-test -- --serve            only a cluster with data, until Ctrl-C`;

const [text, flag] = [{ type: "string" }, { type: "boolean" }] as const;

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      topics: text,
      records: text,
      only: text,
      shots: text,
      warm: text,
      brief: flag,
      record: flag,
      serve: flag,
      help: flag,
    },
  });
  if (values.help) return console.log(help);
  const whole = (name: "topics" | "records" | "warm", min: number, absent: number) => {
    const number = Number(values[name] ?? absent);
    if (!Number.isInteger(number) || number < min) throw new Error(`--${name} needs a whole number of at least ${min}`);
    return number;
  };
  const isSmall = values.brief || values.serve;
  const size = {
    topics: whole("topics", 100, isSmall ? 100 : 5_000),
    records: whole("records", 100_000, isSmall ? 100_000 : 10_000_000),
  };
  const warmSeconds = whole("warm", 0, values.record ? 300 : 0);
  const only = values.only?.split(",");
  if (only?.some((part) => !PARTS.includes(part))) throw new Error(`--only needs one of ${PARTS.join(", ")}`);
  const isBrief = values.brief === true;
  const wants = (part: string) => only?.includes(part) ?? !(isBrief && NOT_BRIEF.includes(part));
  const chromium = findChromium();
  if (chromium === undefined && !values.serve)
    return console.log("SKIPPED console-test: no chromium on PATH (Debian: apt-get install chromium)");
  let tester: Tester | undefined;
  const browser = async () => (tester ??= await Tester.launch(chromium!, values.shots));
  try {
    if (["pages", "use", "actions", "groups", "services"].some(wants)) {
      const folder = temporaryFolder();
      const cluster = await up(
        "--connect-allow",
        folder,
        "--brokers",
        "3",
        "-o",
        "moldau.console.writes=true",
        "group.initial.rebalance.delay.ms=0",
        "offsets.topic.num.partitions=3",
      );
      // Its burst would flatten the charts of the recording.
      if (!values.record && ["pages", "use"].some(wants)) await createBulk(cluster, size);
      const shop = await openShop(cluster);
      console.log(`console: ${cluster.url}${warmSeconds > 0 ? `; ${warmSeconds} s of traffic` : ""}`);
      await (values.serve ? new Promise(() => undefined) : delay(1000 * warmSeconds));
      if (values.record) return await record(await browser(), cluster);
      if (wants("pages")) await checkPages(await browser(), cluster, size);
      await shop.pause();
      if (wants("use")) {
        await checkRecords(await browser(), cluster, size);
        await checkChanges(await browser(), cluster);
        await checkSites(await browser(), cluster);
      }
      if (wants("services")) {
        await checkSql(await browser(), cluster, { isBrief });
        await checkConnect(await browser(), cluster, { folder, isBrief });
      }
      if (wants("actions")) {
        for (const check of [checkTopics, checkProducing, checkReading, checkSchemas])
          await check(await browser(), cluster);
      }
      if (wants("groups")) await checkGroupKinds(await browser(), cluster);
      await shop.close();
      await cluster.stop();
    }
    if (wants("tiering")) await checkTiering(await browser());
    if (wants("rights")) await checkRights(await browser());
    if (wants("denied")) await checkDenied(await browser());
    if (wants("service-access")) await checkServiceAccess(await browser());
    const { passed, failed } = await browser();
    console.log(`${passed} passed, ${failed} failed`);
    if (failed > 0) process.exitCode = 1;
  } finally {
    await tester?.close();
  }
}

async function end(): Promise<void> {
  await stopPrograms();
  process.exit();
}

for (const signal of ["SIGINT", "SIGTERM"]) {
  process.on(signal, () => {
    process.exitCode = 130;
    void end();
  });
}
void main()
  .catch((error: Error) => {
    console.error(`console-test: ${error.message}`);
    process.exitCode = 1;
  })
  .finally(end);
