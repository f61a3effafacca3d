/**
 * The settings of a copy of views: a sink that keeps one PostgreSQL table equal to each of some materialized views of Moldau's
 * SQL server.
 */
import type { ConfigOf, Context } from "@moldau/connect";
import { checkHttpUrl, tlsKeys, VIEW_OFFSETS_TABLE } from "@moldau/connectors-kit";
import { connectionKeys } from "../database/connect";

export const STATUS_VIEW = "moldau_view_status";
export const NAME_BYTES_MAX = 63;

/** A name must have no dot, because the sink reads a dot as the end of a schema name. */
function checkName(name: string): string | undefined {
  if (name !== "" && !name.includes(".") && Buffer.byteLength(name) <= NAME_BYTES_MAX) return undefined;
  return `${JSON.stringify(name)} must have 1 to ${NAME_BYTES_MAX} bytes, and no dot.`;
}

const { "db.timezone": _, ...databaseKeys } = connectionKeys;

export const viewCopyKeys = {
  ...databaseKeys,
  "connection.url": { ...connectionKeys["connection.url"], documentation: "`jdbc:postgresql://HOST:PORT/DATABASE`." },
  views: {
    type: "list",
    required: true,
    documentation: "The views, in PostgreSQL's spelling. Each becomes a table of that name.",
    check(names: readonly string[]) {
      if (names.length === 0 || new Set(names).size < names.length) return "Name at least one view, and each once.";
      const reserved = names.find((name) => name === STATUS_VIEW || name === VIEW_OFFSETS_TABLE);
      if (reserved) return `The copy needs the name ${reserved} for itself. Give the view another name.`;
      return names.map(checkName).find((problem) => problem !== undefined);
    },
  },
  schema: {
    type: "string",
    default: "moldau_views",
    importance: "high",
    documentation: "The schema of the tables. It is created if it does not exist.",
    check: checkName,
  },
  "commit.interval.ms": {
    type: "int",
    default: 200,
    min: 0,
    documentation: "The shortest time between the starts of two transactions.",
  },
  "sql.server.url": {
    type: "list",
    required: true,
    group: "SQL server",
    documentation: "The URLs of SQL servers of one service, which are tried in order.",
    check: (urls: readonly string[]) =>
      urls.length === 0 ? "Name a server." : urls.map(checkHttpUrl).find((problem) => problem !== undefined),
  },
  "sql.server.user": {
    type: "string",
    group: "SQL server",
    documentation: "A user of the cluster with the Read permission on the topics of the views.",
  },
  "sql.server.password": { type: "password", group: "SQL server", documentation: "That user's password." },
  ...tlsKeys("sql.server."),
} as const;

export type ViewCopyContext = Context<ConfigOf<typeof viewCopyKeys>>;
