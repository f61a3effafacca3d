// The model test of types: after a change between any two common types, a copy has the types and the values of its source.
import assert from "node:assert/strict";
import { SeededRandom } from "@moldau/base";
import { eventually } from "@moldau/e2e-support";
import { includesLong } from "../../../support/suites";
import type { Site } from "../copy/site";
import { drawTables, PRELUDE } from "../model/types/type-pairs";
import { contentsOfNewCopy, LONG_WAIT, place, remove, type Server, untilFollowed } from "./places";

const SEED = Number(process.env.SEED ?? 1);
/** With several columns, one that needs a rebuild hides how the others are altered in place. */
const COLUMNS_PER_TABLE = Number(process.env.COLUMNS_PER_TABLE ?? 3);
const BRIEF_PAIRS = 12;

export async function checkPairs(site: Site, name: string, servers: Record<"source" | "target", Server>) {
  const [from, to] = [await place(servers.source, name), await place(servers.target, `${name}_copy`)];
  const { family } = from;
  const pairsMax = includesLong ? Infinity : BRIEF_PAIRS;
  const tables = drawTables({ family, random: new SeededRandom(SEED), columnsPerTable: COLUMNS_PER_TABLE, pairsMax });
  await from.query([PRELUDE[family], ...tables.map(({ creation }) => creation)].join(";"));
  await site.copy(0, from.url, to.url, "--name", name, "--no-wait");
  const countsOf = async (each: typeof from) =>
    Object.fromEntries(Object.entries(await each.contents()).map(([table, { rows }]) => [table, rows.length]));
  const counts = await countsOf(from);
  await eventually(async () => assert.deepEqual(await countsOf(to), counts), LONG_WAIT);

  for (const { migrations, write } of tables) {
    for (const { direct, explicit } of migrations) await from.query(direct).catch(() => from.query(explicit));
    if (write) await from.query(write);
  }
  const hasSourceTypes = family === to.family;
  const expected = hasSourceTypes ? await from.contents() : await contentsOfNewCopy(site, from, servers.target);
  await untilFollowed(site, { name, expected, copy: to }, { ignoresPadding: family !== to.family });
  await remove(site, name);
}
