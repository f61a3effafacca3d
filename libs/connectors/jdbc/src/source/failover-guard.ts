// A server that has lost its last commits in a failover assigns their ids again, and those rows lie before the offset. Nothing
// shows how many commits were lost, so the source remembers its last row, and fails if another server does not have it.
import { createHash } from "node:crypto";
import { ConfigError, errorKindOf, formatJson, type SourceState } from "@moldau/connect";
import type { Cell, Database } from "../database/database";
import type { Origin } from "./origins";

interface LastRow {
  readonly server: string;
  readonly id: string;
  readonly digest: string;
}

/** A promoted PostgreSQL server has a new timeline, with which the names of its WAL files begin. */
const SERVER_QUERIES = {
  postgresql: "SELECT CASE WHEN pg_is_in_recovery() THEN '' ELSE left(pg_walfile_name(pg_current_wal_lsn()), 8) END",
  mysql: "SELECT CONCAT(@@server_id, '')",
} as const;

const digestOf = (row: readonly Cell[]): string => createHash("sha256").update(formatJson(row)).digest("base64");

export class FailoverGuard {
  private server = "";
  private readonly key: string;

  constructor(
    private readonly database: Database,
    private readonly origin: Origin,
    private readonly state: SourceState | undefined,
  ) {
    this.key = `last-row:${origin.name}`;
  }

  /**
   * Call it before each poll. Returns whether the state has changed.
   * @throws ConfigError if the server has been replaced by one that lacks the last row
   */
  async check(quotedId: string, offset: bigint | undefined): Promise<boolean> {
    const { database, origin, state, key } = this;
    this.server = await database.rows(SERVER_QUERIES[database.dialect]).then(
      (rows) => rows[0]![0] as string,
      (error: unknown) => {
        if (errorKindOf(error) === "retriable") throw error;
        return "";
      },
    );
    const last = JSON.parse(state?.get(key) ?? "null") as LastRow | null;
    if (!last?.server || !this.server || last.server === this.server) return false;
    // A user who has moved the offset back has dealt with the failover.
    if (offset === undefined || offset < BigInt(last.id)) return false;
    let isKept = false;
    for await (const { rows } of database.select(`SELECT * FROM ${origin.from} WHERE ${quotedId} = ${last.id}`, 2))
      isKept ||= rows.some((row) => digestOf(row) === last.digest);
    if (!isKept)
      throw new ConfigError(
        `The database has failed over, and no longer has the row ${last.id} of ${origin.name} as it was read, so new rows may have ids before the offset. ` +
          "Stop the connector, move its offset back to the last id that both servers had, and resume it. The topic keeps the rows that were lost.",
      );
    state!.set(key, JSON.stringify({ ...last, server: this.server }));
    return true;
  }

  noteRow(id: bigint, row: readonly Cell[]): void {
    const last: LastRow = { server: this.server, id: String(id), digest: digestOf(row) };
    this.state?.set(this.key, JSON.stringify(last));
  }
}
