// Reads a table in the read view of a capture's snapshot, in statements that are short enough for a migration to wait for.
import { isDeepStrictEqual } from "node:util";
import { CHUNK_BYTES_MAX } from "@moldau/connectors-change-capture";
import type { CapturedTable } from "../capture/captured-table";
import type { RawRow } from "../columns/definition";
import type { Catalog } from "../server/catalog";
import type { Connection } from "../server/connection";
import type { KeyOrder } from "./key-order";
import { lockTable, type TableLocks } from "./table-locks";
import { bytesOf, selectStatement, tableRows } from "./table-rows";

/** The read view cannot show the table as it is now. */
export class MigratedError extends Error {}

interface Options {
  readonly connection: Connection;
  readonly catalog: Catalog;
  readonly locks: TableLocks;
  readonly order: KeyOrder;
  readonly after: readonly string[] | undefined;
}

const CHUNK_ROWS = { first: 256, max: 16_384 };
const CHUNK_MS = 200;

/** Call it with the table locked. No statement runs while the caller has a chunk, so a slow cluster delays no migration. */
export async function* chunkedRows(table: CapturedTable, options: Options): AsyncGenerator<RawRow[]> {
  const { connection, catalog, locks, order } = options;
  const { definition } = table;
  for (let [after, rowsMax] = [options.after, CHUNK_ROWS.first]; ;) {
    const beganMs = performance.now();
    const sql = `${selectStatement(table, order, after)} LIMIT ${rowsMax}`;
    const { rows, bytes } = await chunkOf(tableRows(connection, definition, sql));
    await locks.release();
    const load = Math.max((performance.now() - beganMs) / CHUNK_MS, (2 * bytes) / CHUNK_BYTES_MAX);
    yield rows;
    if (rows.length < rowsMax && bytes <= CHUNK_BYTES_MAX) return;
    after = order.keyOf(rows.at(-1)!);
    // The lower limit keeps the round trips to a distant server from shrinking the chunks without end.
    const rowsMin = bytes > CHUNK_BYTES_MAX / 2 ? 1 : Math.min(rows.length, CHUNK_ROWS.first);
    rowsMax = Math.min(CHUNK_ROWS.max, Math.max(rowsMin, Math.floor(rows.length * Math.min(4, 1 / load))));
    await lockTable(connection, definition);
    if (!isDeepStrictEqual(await catalog.table(definition), definition)) throw new MigratedError();
  }
}

async function chunkOf(batches: AsyncIterable<RawRow[]>): Promise<{ rows: RawRow[]; bytes: number }> {
  const chunk = { rows: [] as RawRow[], bytes: 0 };
  for await (const batch of batches) {
    for (const row of batch) {
      if (chunk.bytes > CHUNK_BYTES_MAX) break;
      chunk.rows.push(row);
      chunk.bytes += bytesOf(row);
    }
  }
  return chunk;
}
