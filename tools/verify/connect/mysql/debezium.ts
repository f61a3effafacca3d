// The same tables and changes through Debezium in a Java worker and through Moldau's worker.
import assert from "node:assert/strict";
import { until } from "../../../support/cluster";
import { debeziumVersion, type JavaWorker, startJavaWorker } from "../../../support/connect/java-worker";
import { startMoldauWorker } from "../../../support/connect/moldau-worker";
import type { MysqlServer } from "../../../support/connect/mysql-server";
import { differencesOf } from "./differences";
import { changes, type Config, connectorConfig, run, tablesAndRows, variants } from "./scenario";
import { readTopic, routedTo, type TextRecord } from "./topics";

type Side = "debezium" | "moldau";

interface Case {
  readonly server: MysqlServer;
  readonly name: string;
  readonly config: Config;
}

interface Setup {
  readonly bootstrap: string[];
  readonly workers: Record<Side, JavaWorker>;
}

const SIDES = ["debezium", "moldau"] as const;
let lastServerId = 100;

export async function checkBesideDebezium(servers: readonly MysqlServer[], bootstrap: string[]): Promise<string> {
  const cases = servers.flatMap((server) =>
    Object.entries(variants).map(([variant, config]): Case => ({
      server,
      name: `${server.flavor}_${variant}`,
      config,
    })),
  );
  for (const server of servers) {
    await dropOtherDatabases(server);
    await run(server, tablesAndRows(server.flavor));
  }
  const moldau = await startMoldauWorker({ bootstrap: bootstrap.join(), properties: { "group.id": "moldau" } });
  let debezium: JavaWorker | undefined;
  try {
    debezium = await startJavaWorker({
      bootstrap: bootstrap.join(),
      debezium: true,
      properties: { "value.converter.replace.null.with.default": false },
    });
    const setup = { bootstrap, workers: { debezium, moldau } };
    const lines = [`Debezium ${debeziumVersion}`, ...(await compare(setup, { servers, cases }))];
    return [...lines, await takeOver(setup, { servers, cases })].join("\n        ");
  } finally {
    await debezium?.stop("SIGKILL");
    await moldau.stop("SIGKILL");
  }
}

/** Debezium also parses and describes the tables that it does not capture, such as those of earlier checks. */
async function dropOtherDatabases(server: MysqlServer): Promise<void> {
  const others = await server.query<{ name: string }>(
    `SELECT schema_name AS name FROM information_schema.schemata
     WHERE schema_name NOT IN ('test', 'mysql', 'sys', 'information_schema', 'performance_schema')`,
  );
  for (const { name } of others) await server.query(`DROP DATABASE ${name}`);
}

function configOf({ server, name, config }: Case, topic: string): Config {
  return {
    ...connectorConfig(server, name),
    ...config,
    ...routedTo(topic),
    "database.server.id": ++lastServerId,
    "schema.history.internal": "io.debezium.relational.history.MemorySchemaHistory",
  };
}

/** Up to the row of `orders` in `region`, and the END record after it if the connector writes those. */
async function recordsUntil(
  setup: Setup,
  at: { side: Side; topic: string; of: Case },
  region: string,
): Promise<TextRecord[]> {
  const records: TextRecord[] = [];
  const lastIndex = at.of.config["provide.transaction.metadata"] ? -2 : -1;
  await readTopic({ bootstrap: setup.bootstrap, topic: at.topic, api: setup.workers[at.side].api }, (record) => {
    records.push(record);
    return records.at(lastIndex)?.key?.includes(`"region":"${region}"`) === true;
  });
  return records;
}

async function compare(setup: Setup, { servers, cases }: { servers: readonly MysqlServer[]; cases: Case[] }) {
  const connectors = SIDES.flatMap((side) => cases.map((of) => ({ side, of, topic: `${side}_${of.name}` })));
  for (const { side, of, topic } of connectors) await setup.workers[side].api.put(topic, configOf(of, topic));
  for (const { side, topic } of connectors) {
    const { api } = setup.workers[side];
    const hasSnapshot = async (): Promise<boolean> =>
      Boolean(await api.healthyStatus(topic)) && (await api.offsets(topic)).some(({ offset }) => !offset?.snapshot);
    await until(`${topic} has finished its snapshot`, hasSnapshot, { intervalMs: 500 });
  }
  for (const server of servers) await run(server, changes(server.flavor));

  const lines: string[] = [];
  const differences: string[] = [];
  for (const of of cases) {
    const read = (side: Side) => recordsUntil(setup, { side, of, topic: `${side}_${of.name}` }, "end");
    const records = { debezium: await read("debezium"), moldau: await read("moldau") };
    differences.push(
      ...differencesOf(records)
        .slice(0, 25)
        .map((line) => `${of.name}: ${line}`),
    );
    lines.push(`${of.name}: ${records.moldau.length} records have the same keys, values, schemas and headers`);
    await setup.workers.moldau.api.delete(`moldau_${of.name}`);
  }
  if (differences.length > 0) throw new Error(`The events differ:\n${differences.join("\n")}`);
  return lines;
}

/** Debezium stops, the tables change, and Moldau's connector starts with Debezium's offsets. */
async function takeOver(setup: Setup, { servers, cases }: { servers: readonly MysqlServer[]; cases: Case[] }) {
  const { debezium, moldau } = setup.workers;
  for (const { name } of cases) await debezium.api.stop(`debezium_${name}`);
  for (const server of servers) await run(server, ["INSERT INTO orders VALUES ('gap', 7, 0), ('new', 8, 0)"]);
  for (const of of cases) {
    const topic = `continued_${of.name}`;
    const config = Object.fromEntries(Object.entries(configOf(of, topic)).map(([key, value]) => [key, String(value)]));
    await moldau.api.call("POST", "/connectors", { name: topic, config, initial_state: "STOPPED" });
    await moldau.api.call("PATCH", `/connectors/${topic}/offsets`, {
      offsets: await debezium.api.offsets(`debezium_${of.name}`),
    });
    await moldau.api.call("PUT", `/connectors/${topic}/resume`);
    const records = await recordsUntil(setup, { side: "moldau", topic, of }, "new");
    const summary = records.map(({ value }) => {
      const { payload } = JSON.parse(value!) as { payload: { status?: string; op: string; after: { region: string } } };
      return payload.status ?? `${payload.op} ${payload.after.region}`;
    });
    const expected = ["c gap", "c new"];
    assert.deepEqual(summary, of.config["provide.transaction.metadata"] ? ["BEGIN", ...expected, "END"] : expected);
    await moldau.api.delete(topic);
  }
  return `${cases.length} connectors continue from Debezium's offsets without a snapshot, a gap or a repeated record`;
}
