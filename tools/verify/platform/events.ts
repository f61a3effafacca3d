// The events of the shop's life. Each follows the manual's procedure.
import { SeededRandom } from "@moldau/base";
import { eventually, quietPeriod, simulateDelay } from "@moldau/e2e-support";
import type { Role } from "./cluster";
import { failback, failover, restore, topicConfig } from "./disasters";
import { JOBS, type Life, type LifeEvent, shuffled } from "./life";
import type { Output } from "./outputs";
import { APPLICATIONS, type ClientName, CLIENTS, FILES } from "./shop";

/** It exceeds the transaction timeout of Streams, the lock of a job, and the time after which health reports waiting input. */
const QUIET_MS = 35_000;
/** A node returns before or after its session has expired. */
const DOWNTIMES_MS = [0, 10_000];

function underTraffic(operation: LifeEvent["happen"], replays: readonly Output[] = []): LifeEvent {
  return { replays, happen: (life) => life.traffic.during(() => operation(life)) };
}

function killNode(role: Role, replays?: readonly Output[]): LifeEvent {
  return underTraffic(async ({ shop: { cluster }, random }) => {
    const id = random.pick(cluster.members(role));
    await cluster.stopNode(id, "SIGKILL");
    await simulateDelay(random.pick(DOWNTIMES_MS));
    await cluster.startNode(id);
    await cluster.untilHealthy();
  }, replays);
}

function killClient(name: ClientName, replays?: readonly Output[]): LifeEvent {
  return underTraffic(({ shop }) => shop.stop([name], "SIGKILL").then(() => shop.start([name])), replays);
}

async function upgrade({ shop, random, newest }: Life): Promise<void> {
  const { cluster } = shop;
  shop.machine.installation = newest;
  for (const id of shuffled(cluster.members(), random)) {
    await cluster.stopNode(id);
    await cluster.startNode(id);
    await cluster.untilHealthy();
  }
  for (const name of CLIENTS) await shop.stop([name]).then(() => shop.start([name]));
  await cluster.moldau("cluster", "finalize");
}

async function migrate({ shop }: Life): Promise<void> {
  // Django adds a field like the second one. The log then has neither its default nor the values of the existing rows, so
  // the copy becomes equal only if the connector reads the table again.
  await shop.source.query(`
    ALTER TABLE orders ADD COLUMN currency text NOT NULL DEFAULT 'EUR';
    ALTER TABLE customers ADD COLUMN tier text DEFAULT 'basic';
    ALTER TABLE customers ALTER COLUMN tier DROP DEFAULT;
    INSERT INTO customers VALUES (0, 'Grace', '00501', 'gold')`);
}

async function changeFiles({ shop }: Life): Promise<void> {
  shop.edit("revenue.sql", { from: "AS total", to: "AS total, COUNT(*) > 1 AS is_regular" });
  await shop.source.query(`CREATE OR REPLACE VIEW revenue AS
    SELECT customer_id, booked_on, count(*) AS orders, sum(total) AS total, count(*) > 1 AS is_regular
    FROM orders GROUP BY 1, 2`);
  shop.edit("connectors.yaml", { from: "tasksMax: 1", to: "tasksMax: 2" });
  shop.edit("topics.yaml", { from: "attempts: 5", to: "attempts: 8" });
  shop.machine.write(
    "resources/pianos.sql",
    "CREATE STREAM clicks (id INT, page STRING) WITH (kafka_topic = 'clicks', value_format = 'JSON');",
    "CREATE STREAM pianos WITH (kafka_topic = 'pianos') AS SELECT * FROM clicks WHERE page = 'piano';",
  );
  await shop.cluster.moldau("config", "set", "topic", "sessions", "retention.bytes=1000000000");
  const { status, output } = await shop.cluster.attempt("diff", ...FILES);
  expect([status, output]).toEqual([1, expect.stringContaining("retention.bytes=1000000000 is not in the files")]);
  await shop.apply();
  expect(await topicConfig(shop.cluster, "pianos")).toMatchObject({ "retention.ms": "-1" });
}

async function stayQuiet({ shop, checks }: Life): Promise<void> {
  await shop.cluster.moldau("cluster", "upload");
  await quietPeriod(QUIET_MS);
  expect(await shop.health()).toMatchObject({ status: "healthy", warnings: [] });
  await checks.outputs();
}

async function buildBacklog({ shop, traffic }: Life): Promise<void> {
  const readers = ["sql", "connect", ...APPLICATIONS] as const;
  await traffic.during(() => shop.stop(readers));
  await traffic.advance(200);
  await traffic.send();
  await traffic.during(() => shop.start(readers));
}

async function replaceGateway({ shop: { cluster }, random }: Life): Promise<void> {
  const id = random.pick(cluster.members("gateway"));
  await cluster.add("gateway");
  await cluster.remove(id);
}

async function replaceBroker({ shop: { cluster }, random }: Life): Promise<void> {
  const id = random.pick(cluster.members("broker"));
  await cluster.add("broker");
  await cluster.moldau("broker", "decommission", `${id}`);
  await cluster.remove(id);
}

async function loseDisk({ shop: { cluster }, checks, random }: Life): Promise<void> {
  const id = random.pick(cluster.members("broker"));
  await cluster.stopNode(id, "SIGKILL");
  cluster.eraseDisk(id);
  await checks.unhealthy("brokers");
  await cluster.startNode(id);
  await cluster.untilHealthy();
  // Readers notice what the new disk lacks only if it leads.
  await cluster.moldau("partition", "elect");
}

async function loseRegistry({ shop, checks }: Life): Promise<void> {
  await shop.stop(["registry"], "SIGKILL");
  // Cached schemas would hide the outage.
  await shop.source.query("ALTER TABLE orders ADD COLUMN note text");
  await checks.unhealthy("registry");
  await shop.start(["registry"]);
}

async function changePassword({ shop, traffic }: Life): Promise<void> {
  await traffic.during(() => shop.stop(APPLICATIONS));
  const formerUser = shop.user;
  shop.user = { ...shop.user, password: `new-${shop.user.password}` };
  await shop.apply();
  const expectRejected = async (mechanism: string) => {
    const { output } = await shop.machine.attempt([...shop.cluster.kcat(formerUser, mechanism), "-L", "-m", "2"]);
    expect(output).toMatch(/authentication failed/i);
  };
  await eventually(() => Promise.all(["SCRAM-SHA-256", "SCRAM-SHA-512"].map(expectRejected)));
  await shop.start(APPLICATIONS);
}

export const EVENTS = {
  upgrade: underTraffic(upgrade, JOBS),
  migration: underTraffic(migrate),
  files: underTraffic(changeFiles),
  quiet: { happen: stayQuiet },
  backlog: { happen: buildBacklog },
  gateways: underTraffic(replaceGateway, JOBS),
  brokers: underTraffic(replaceBroker, JOBS),
  disk: underTraffic(loseDisk, JOBS),
  "kill-controller": killNode("controller"),
  "kill-broker": killNode("broker", JOBS),
  "kill-coordinator": killNode("coordinator", JOBS),
  "kill-gateway": killNode("gateway", JOBS),
  "kill-rest": killClient("rest", ["receipts", "declined"]),
  "kill-sql": killClient("sql"),
  "kill-connect": killClient("connect", [...JOBS, "lake"]),
  "kill-streams": killClient("streams", ["receipts", "declined"]),
  "kill-workers": killClient("workers", JOBS),
  "kill-consumer": killClient("consumer", ["sessions"]),
  registry: underTraffic(loseRegistry),
  password: { happen: changePassword },
  restore,
  failover,
  failback,
} satisfies Record<string, LifeEvent>;

type EventName = keyof typeof EVENTS;

/** Two kills can be one step, such as `kill-sql+kill-broker`. The second then hits a shop that is still recovering. */
export type Step = EventName | `${EventName}+${EventName}`;

const NAMES = Object.keys(EVENTS) as EventName[];
const KILLS = NAMES.filter((name) => name.startsWith("kill-"));
export const STEPS: Step[] = [
  ...NAMES,
  "migration+password",
  ...KILLS.flatMap((a) => KILLS.map((b) => `${a}+${b}` as const)),
];

export function eventsOf(step: Step): LifeEvent[] {
  return step.split("+").map((name) => EVENTS[name as EventName]);
}

/** The upgrade is first, since the faults of a release cannot be fixed. A restore would forget the failover that a failback needs. */
export function lifeOf(seed: number): Step[] {
  const random = new SeededRandom(seed);
  const others: Step[] = NAMES.filter((name) => name !== "upgrade" && !KILLS.includes(name));
  for (const kills = shuffled(KILLS, random); kills.length > 0;) others.push(kills.splice(0, 2).join("+") as Step);
  for (;;) {
    const order = shuffled(others, random);
    const onStandby = order.slice(order.indexOf("failover"), order.indexOf("failback"));
    if (onStandby.length > 0 && !onStandby.includes("restore")) return ["upgrade", ...order];
  }
}
