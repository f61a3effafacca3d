// npm run verify -- platform: the manual's shop, from the installed package, through a seeded life.
import { spawnSync } from "node:child_process";
import { randomInt } from "node:crypto";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { SeededRandom } from "@moldau/base";
import { findPostgres } from "../../support/connect/postgres-server";
import { argumentsOf, describeUnless, isBrief, temporaryFolder } from "../../support/suites";
import { lacksRelease, releaseTarball, root } from "../releases/releases";
import { Checks } from "./checks";
import { EVENTS, eventsOf, lifeOf, type Step, STEPS } from "./events";
import { install, pack } from "./installation";
import type { Life, LifeEvent } from "./life";
import { Machine } from "./machine";
import { Partner } from "./partner";
import { Shop } from "./shop";
import { Traffic } from "./traffic";

const BRIEF: Step[] = ["migration+password", "kill-connect+kill-streams", "disk"];
const LOGS = ".reports/platform-logs";

const { values, positionals } = argumentsOf(
  `npm run verify -- platform [-- [EVENT…] [options]]
Runs the manual's shop through the named events, or through all in an order that the seed chooses. Needs PostgreSQL and kcat.

  --brief             seed 1, with the events ${BRIEF.join(" ")}
  --seed N            default: a random one
  --deadline SECONDS  the time in which a check must hold (default: 180)
  --package FILE      a tarball to test instead of this checkout
  --from FILE         a tarball to upgrade from instead of the last release

Events: ${Object.keys(EVENTS).join(" ")}
Two kills, or migration+password, can be joined with +. They then have no checks between them.
Example: npm run verify -- platform failover kill-sql+kill-broker failback --seed 7`,
  {
    seed: { type: "string", default: `${isBrief ? 1 : randomInt(1_000_000)}` },
    deadline: { type: "string", default: "180" },
    package: { type: "string" },
    from: { type: "string" },
  },
  STEPS,
);

const seed = Number(values.seed);
const names = positionals.length > 0 ? (positionals as Step[]) : isBrief ? BRIEF : lifeOf(seed);
if (!/^\d+$/.test(values.seed + values.deadline)) throw new Error("--seed and --deadline take whole numbers");
if (values.only !== undefined) throw new Error("name the events as arguments instead of --only");
const once = names.flatMap((name) => (name.startsWith("kill-") ? name : name.split("+")));
if (new Set(once).size < once.length) throw new Error("name each event only once");
if (names.includes("failback") && !names.slice(0, names.indexOf("failback")).includes("failover"))
  throw new Error("name failover before failback");

const upgrades = names.includes("upgrade");
const missing =
  (!findPostgres() && "PostgreSQL is not installed") ||
  (spawnSync("kcat", ["-V"]).error && "kcat is not on PATH") ||
  (upgrades && !values.from && lacksRelease());

const opening: LifeEvent = {
  async happen({ shop, partner, traffic, checks }) {
    await shop.createDatabases();
    await traffic.placeOrders();
    await shop.deploy();
    await partner.moveIn();
    // The model has every version of an order, which the lake gets only after the snapshot.
    await checks.outputs();
    await traffic.advance(20);
    await traffic.send();
    await checks.everyOutputHasRows();
  },
};

describeUnless(missing)("platform-test", () => {
  let life: Life;
  let hasEnded = false;

  beforeAll(async () => {
    console.log(`npm run verify -- platform ${names.join(" ")} --seed ${seed}`);
    const folder = temporaryFolder("platform");
    const newest = await install(values.package ?? (await pack()), join(folder, "newest"));
    const first = upgrades ? await install(values.from ?? releaseTarball(), join(folder, "release")) : newest;
    rmSync(join(root, LOGS), { recursive: true, force: true });
    const shop = new Shop(new Machine(folder, join(root, LOGS), first));
    const traffic = new Traffic(shop, new SeededRandom(seed));
    life = {
      shop,
      partner: new Partner(shop),
      traffic,
      newest,
      checks: new Checks(shop, Number(values.deadline) * 1000),
      random: new SeededRandom(seed),
    };
  });
  afterAll(() => life.shop.close());

  function step(name: string, soFar: readonly Step[], run: () => Promise<void>): void {
    test(name, async () => {
      if (hasEnded) throw new Error("not run, because an earlier event has failed");
      try {
        await run();
      } catch (error) {
        console.log(`${(error as Error).message}\nThe logs are in ${LOGS}.`);
        console.log(`Repeat it with: npm run verify -- platform ${[...soFar, "--seed", seed].join(" ")}`);
        throw error;
      }
    });
  }

  async function liveThrough(events: readonly LifeEvent[]): Promise<void> {
    const { partner, traffic, checks } = life;
    const startMs = performance.now();
    // Wrong outputs end the life. The other checks leave the shop usable.
    hasEnded = true;
    for (const event of events) await event.happen(life);
    await traffic.advance(2);
    await traffic.send();
    const traceId = await traffic.tracedCheckout();
    const rows = await checks.outputs(events.flatMap(({ replays = [] }) => replays));
    hasEnded = false;
    await Promise.all([
      checks.healthy(),
      checks.noDrift(),
      checks.nothingForGuest(),
      checks.wholeTrace(traceId),
      partner.check(),
    ]);
    checks.noAlarms();
    console.log(`  ${Math.round((performance.now() - startMs) / 1000)} s: ${rows}`);
  }

  step("opening", [], () => liveThrough([opening]));
  for (const [index, name] of names.entries()) step(name, names.slice(0, index + 1), () => liveThrough(eventsOf(name)));
  step("end", names, async () => {
    const clickTrace = await life.traffic.tracedClicks();
    await liveThrough([]);
    await life.checks.tracedClicks(clickTrace);
  });
});
