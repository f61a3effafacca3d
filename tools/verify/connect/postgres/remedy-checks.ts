// Each check provokes an error or a warning, applies the setting that its message advises, and looks at the value.
import assert from "node:assert/strict";
import { formatJson, testSource, type Value } from "@moldau/connect";
import { postgresConnector } from "@moldau/connectors-postgres";
import { advisedSettings } from "@moldau/e2e-support";
import { envelopeOf } from "./running-task";
import { type Check, prepare } from "./setup";

const CASES: readonly (readonly [type: string, value: string, keys: Record<string, string>, expected: string])[] = [
  ["numeric(5, 2)", "NaN", {}, '"NAN"'],
  ["timestamp", "9999-01-01", { "time.precision.mode": "nanoseconds" }, '"9999-01-01T00:00:00Z"'],
  ["interval", "1000000 years", { "interval.handling.mode": "numeric" }, '"P1000000Y0M0DT0H0M0S"'],
  ["varbit", "001", { "varbit.handling.mode": "bytes" }, '"001"'],
  ["timetz", "10:00+02", { "timetz.handling.mode": "utc" }, '"10:00:00+02:00"'],
  ["pg_lsn", "0/1", { "include.unknown.datatypes": "false", "binary.handling.mode": "hex" }, '"302f31"'],
  ["money", "1.25", { "money.fraction.digits": "1", "decimal.handling.mode": "string" }, '"1.25"'],
];

export const remedyChecks: Record<string, Check> = {
  async "the remedies for a shared topic and for a missing generated column work"(server) {
    const { config } = await prepare(
      server,
      `CREATE TABLE "订单" (id int PRIMARY KEY, twice int GENERATED ALWAYS AS (id * 2) STORED); CREATE TABLE "客户" (id int PRIMARY KEY)`,
    );
    const warningsOf = async (keys: object): Promise<string[]> => {
      const lines: string[] = [];
      await testSource(postgresConnector, { config: { ...config, ...keys }, onLog: (_, line) => lines.push(line) });
      return lines;
    };
    const advised = advisedSettings((await warningsOf({ "exact.types": false })).join(" "));
    assert.deepEqual(advised.flatMap(Object.keys).sort(), ["exact.types", "topic.naming.strategy"]);
    assert.deepEqual(await warningsOf(Object.fromEntries(advised.flatMap(Object.entries))), []);
  },

  async "the remedy for each value that a setting cannot represent works"(server) {
    const { config, sql } = await prepare(server, "");
    /** Returns the value, and the error and the warnings. */
    const read = async (keys: Record<string, string>) => {
      const messages: string[] = [];
      const task = await testSource(postgresConnector, {
        config: { ...config, "snapshot.mode": "initial_only", ...keys },
        onLog: (level, line) => void (level === "warn" && messages.push(line)),
      });
      const records = await task.take(1).catch((error: Error) => void messages.push(error.message));
      await task.close();
      return { value: formatJson(records ? (envelopeOf(records[0]!).after!.v as Value) : null), messages };
    };
    const found = [];
    for (const [type, value, keys] of CASES) {
      await sql(
        `DROP TABLE IF EXISTS t; CREATE TABLE t (id int PRIMARY KEY, v ${type}); INSERT INTO t VALUES (1, '${value}')`,
      );
      const [advised] = advisedSettings((await read(keys)).messages.join(" "));
      assert.ok(advised, `nothing is advised for ${type}`);
      found.push(await read({ ...keys, ...advised }));
    }
    assert.deepEqual(
      found,
      CASES.map(([, , , value]) => ({ value, messages: [] })),
    );
  },
};
