// The databases of a test, and the waits that all tests of schemas share.
import assert from "node:assert/strict";
import { eventually } from "@moldau/e2e-support";
import { MysqlServer } from "../../../support/connect/mysql-server";
import type { PostgresServer } from "../../../support/connect/postgres-server";
import { database, type Site, WAIT } from "../copy/site";
import { type Contents, differencesOf, readContents, type Tolerance } from "../model/types/contents";
import type { Family } from "../model/types/type-pairs";

export type Server = PostgresServer | MysqlServer;
export type Place = Awaited<ReturnType<typeof place>>;

/** A capture compares its tables one at a time. */
export const LONG_WAIT = { timeoutMs: 900_000, intervalMs: 3000 };

export async function place(server: Server, name: string) {
  const created = await database(server, name);
  const family: Family = server instanceof MysqlServer ? "mysql" : "postgresql";
  const url = server instanceof MysqlServer ? created.url.replace("mariadb", server.flavor) : created.url;
  async function contents(): Promise<Contents> {
    if (!(server instanceof MysqlServer)) return readContents(family, created.select);
    const connection = await server.connect({ database: name });
    return readContents(family, async (sql) => (await connection.query(sql))[0]).finally(() => connection.end());
  }
  return { ...created, name, family, url, contents };
}

export const untilEqual = (from: Place, to: Place, sql: string) =>
  eventually(async () => assert.deepEqual(await to.select(sql), await from.select(sql)), WAIT);

/** For MySQL's FROM clause: up to 10,000 numbers from 1 on, in the column `n`. */
export function rowsOf(count: number): string {
  const digits = `(SELECT 0 d${" UNION ALL SELECT 0".repeat(9)})`;
  return `(SELECT row_number() OVER () n FROM ${digits} a, ${digits} b, ${digits} c, ${digits} d LIMIT ${count}) numbers`;
}

/** It only watches: the copy must get there by itself, and then have no incident. */
export async function untilFollowed(
  site: Site,
  { name, expected, copy }: { name: string; expected: Contents; copy: Place },
  options: Tolerance = {},
): Promise<void> {
  let shown = "";
  await eventually(async () => {
    const found = [...differencesOf(expected, await copy.contents(), options), ...(await site.incidentsOf(name))];
    const line = `${name}: ${found.length} differences and incidents. ${found.slice(0, 4).join("; ").slice(0, 900)}\n`;
    if (line !== shown && process.env.TRACE) process.stderr.write((shown = line));
    assert.deepEqual(found, []);
  }, LONG_WAIT);
}

/** A new copy, which the command has verified, shows the types and the text that another kind of database must have. */
export async function contentsOfNewCopy(
  site: Site,
  from: Place,
  server: Server,
  words: string[] = [],
): Promise<Contents> {
  const fresh = await place(server, `${from.name}_new`);
  await site.copy(0, from.url, fresh.url, "--name", fresh.name.replaceAll("_", "-"), ...words);
  await remove(site, fresh.name.replaceAll("_", "-"));
  return fresh.contents();
}

export async function remove(site: Site, name: string): Promise<void> {
  for (const side of ["source", "sink"]) await site.api.call("DELETE", `/connectors/${name}-${side}`);
}
