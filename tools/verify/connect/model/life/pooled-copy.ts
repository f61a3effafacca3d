// A copy whose target is behind PgBouncer, which another application uses too. The copy must equal its source, and the
// application must find no setting or lock of the copy in the sessions that it gets.
import assert from "node:assert/strict";
import { setTimeout as delay } from "node:timers/promises";
import { eventually } from "@moldau/e2e-support";
import { Client } from "pg";
import { startPgbouncer } from "../../../../support/connect/pgbouncer";
import { PostgresServer } from "../../../../support/connect/postgres-server";
import { compareCopy } from "../compare";
import type { Dialect, Row } from "../schema";

const POOL_SIZE = 4;
const WAIT = { timeoutMs: 90_000, intervalMs: 300 };
/** The pool itself sets the excluded ones for each client. */
const LEFTOVERS = `SELECT name FROM pg_settings WHERE source = 'session'
    AND name NOT IN ('application_name', 'client_encoding', 'DateStyle', 'TimeZone', 'standard_conforming_strings')
  UNION ALL SELECT 'an advisory lock' FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid()`;

export interface Surroundings {
  readonly dialect: Dialect;
  readonly name: string;
  /** The port at which the source is reached. */
  readonly port: number;
  /** Runs a command against the cluster's worker. */
  moldau(...words: string[]): Promise<void>;
  execute(statements: readonly string[]): Promise<void>;
  /** The database loses its last commits, among which are `lost`. */
  loseCommits(lost: readonly string[]): Promise<void>;
}

export async function copyThroughPool(life: Surroundings): Promise<void> {
  const target = await PostgresServer.start();
  try {
    await target.query("CREATE TABLE teams (id int PRIMARY KEY); CREATE TABLE members (team int REFERENCES teams)");
    const pool = await startPgbouncer(target, { size: POOL_SIZE });
    const state = { isCopying: true };
    const application = async (): Promise<void> => {
      do await useSession(target, pool.port);
      while (await delay(200, state.isCopying));
      await Promise.all(Array.from({ length: POOL_SIZE }, () => useSession(target, pool.port)));
    };
    const copying = runCopy(life, target, pool.port).finally(() => (state.isCopying = false));
    const outcomes = await Promise.allSettled([application(), copying]);
    await pool.stop();
    for (const outcome of outcomes) if (outcome.status === "rejected") throw outcome.reason;
  } finally {
    await target.stop();
  }
}

async function useSession({ host, user, password }: PostgresServer, port: number): Promise<void> {
  const client = new Client({ host, port, user, password, database: "postgres" });
  await client.connect();
  try {
    await client.query("BEGIN; SELECT pg_sleep(0.05)");
    const left = (await client.query<{ name: string }>(LEFTOVERS)).rows.map(({ name }) => name);
    assert.ok(left.length === 0, `the copy has left in a session of the pool: ${left.join(", ")}`);
    await assert.rejects(client.query("INSERT INTO members VALUES (99)"), /violates foreign key/);
    await client.query("ROLLBACK");
  } finally {
    await client.end();
  }
}

async function runCopy(life: Surroundings, target: PostgresServer, poolPort: number): Promise<void> {
  const { dialect, name } = life;
  const { "database.user": user, "database.password": password = "none" } = dialect.sourceConfig;
  const source = dialect.isPostgres
    ? `postgresql://${user}@127.0.0.1:${life.port}/shop`
    : `mysql://${user}:${password}@127.0.0.1:${life.port}/shop?allowPublicKeyRetrieval=true`;
  const pooled = `postgresql://${target.user}:${target.password}@127.0.0.1:${poolPort}/postgres`;
  const copy = (...more: string[]) =>
    life.moldau("connect", "copy", source, pooled, "--name", name, "--table", "parcels", ...more);
  const untilEqual = () =>
    eventually(async () => {
      const rows = await dialect.query("shop", "SELECT id, weight FROM parcels ORDER BY id");
      const copied = await target.query<Row>("SELECT id::text, weight::text FROM parcels ORDER BY parcels.id");
      compareCopy({ name: "parcels", id: "id" }, { rows, copied });
    }, WAIT);

  await life.execute([
    "CREATE TABLE parcels (id int PRIMARY KEY, weight int)",
    "INSERT INTO parcels VALUES (1, 1), (2, 2)",
  ]);
  try {
    await copy();
    await life.execute([
      `ALTER TABLE parcels ${dialect.isPostgres ? "ALTER weight TYPE" : "MODIFY weight"} bigint`,
      "INSERT INTO parcels VALUES (3, 9007199254740993)",
    ]);
    await untilEqual();
    await life.loseCommits(["INSERT INTO parcels VALUES (4, 4)", "DELETE FROM parcels WHERE id = 1"]);
    await life.execute(["INSERT INTO parcels VALUES (5, 5)"]);
    await untilEqual();
    await target.query("INSERT INTO parcels VALUES (6, 6); UPDATE parcels SET weight = 0 WHERE id = 2");
    await copy("--repair");
    await untilEqual();
  } finally {
    await life.moldau("capture", "remove", name, "--force");
  }
  await life.execute(["DROP TABLE parcels"]);
}
