// Provokes errors and warnings, applies the setting that each message advises, and looks at the value.
import assert from "node:assert/strict";
import { formatJson } from "@moldau/connect";
import { advisedSettings } from "@moldau/e2e-support";
import type { MysqlServer } from "../../../support/connect/mysql-server";
import { changeOf, takeRecords, withLocal } from "./local-task";
import { type Config, createDatabase } from "./scenario";

const CASES: readonly (readonly [type: string, value: string, keys: Config, expected: string])[] = [
  ["BIGINT UNSIGNED", "9223372036854775808", {}, "9223372036854775808"],
  ["DATE NOT NULL", "0000-00-00", {}, "0"],
  ["DATE", "0001-01-01", { "enable.time.adjuster": true }, "-719162"],
  ["TIME", "25:00:00", { "time.precision.mode": "connect" }, "90000000000"],
];

export async function checkRemedies(server: MysqlServer): Promise<string> {
  /** Returns the value, and the error and the warnings. */
  const read = async (keys: Config) => {
    const warnings: string[] = [];
    const config = { "snapshot.mode": "initial_only", "snapshot.locking.mode": "minimal", ...keys };
    const records = await withLocal(server, "advised", { config, warnings }, (task) => takeRecords(task, 1)).catch(
      (error: Error) => void warnings.push(error.message),
    );
    return { value: formatJson((records && changeOf(records[0]!).after!.v) ?? null), warnings };
  };
  const found = [];
  for (const [type, value, keys] of CASES) {
    await createDatabase(server, "advised", [
      `CREATE TABLE t (id INT PRIMARY KEY, v ${type})`,
      `INSERT IGNORE INTO t VALUES (1, '${value}')`,
    ]);
    const [advised] = advisedSettings((await read(keys)).warnings.join(" "));
    assert.ok(advised, `nothing is advised for ${type}`);
    found.push(await read({ ...keys, ...advised }));
  }
  assert.deepEqual(
    found,
    CASES.map(([, , , value]) => ({ value, warnings: [] })),
  );
  await assert.rejects(
    withLocal(
      server,
      "advised",
      { config: { "snapshot.mode": "initial_only", "snapshot.initial.incremental": true } },
      () => Promise.resolve(),
    ),
    /needs the binlog/,
  );
  const leaking = { "include.query": true, "column.exclude.list": "advised.t.v" };
  const [advised] = advisedSettings((await read(leaking)).warnings.join(" "));
  assert.deepEqual(await read({ ...leaking, ...advised! }), { value: "null", warnings: [] });
  return `${CASES.length + 1} remedies work`;
}
