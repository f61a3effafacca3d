import type { ConfigOf } from "@moldau/connect";
import { connectionKeys } from "../database/connect";

export const sourceKeys = {
  ...connectionKeys,
  mode: {
    type: "string",
    values: ["bulk", "incrementing", "timestamp", "timestamp+incrementing"],
    required: true,
    documentation: "How new rows are found. `bulk` reads all rows at each poll.",
  },
  "topic.prefix": {
    type: "string",
    default: "",
    importance: "high",
    documentation: "The topic is this prefix and the table's name. With `query`, it is the whole topic.",
  },
  "table.whitelist": {
    type: "list",
    default: [],
    importance: "high",
    documentation: "The tables to read, as `TABLE` or `SCHEMA.TABLE`. The default is all.",
  },
  "table.blacklist": { type: "list", default: [], documentation: "The tables not to read." },
  "table.include.list": { type: "list", default: [], documentation: "As `table.whitelist`, with regular expressions." },
  "table.exclude.list": { type: "list", default: [], documentation: "As `table.blacklist`, with regular expressions." },
  "catalog.pattern": {
    type: "string",
    importance: "low",
    documentation: "The database to read from, if a URL for MySQL names none.",
  },
  "table.types": {
    type: "list",
    values: ["TABLE", "PARTITIONED TABLE", "VIEW"],
    default: ["TABLE"],
    importance: "low",
    documentation: "The kinds of tables to read.",
  },
  "schema.pattern": {
    type: "string",
    importance: "low",
    documentation: "The schema to read from. The default is all.",
  },
  query: { type: "string", documentation: "A SELECT statement to read instead of tables. It may have a WHERE clause." },
  "incrementing.column.name": {
    type: "string",
    documentation:
      "An integer column that grows with each new row. The default is the table's auto-incremented column.",
  },
  "timestamp.column.name": {
    type: "list",
    default: [],
    documentation: "A timestamp column that grows with each change. Of several, the first that is not null counts.",
  },
  "incrementing.column.mapping": {
    type: "list",
    default: [],
    importance: "low",
    documentation: "The incrementing column for each table, as `REGEX:COLUMN`.",
  },
  "timestamp.columns.mapping": {
    type: "list",
    default: [],
    importance: "low",
    documentation: "The timestamp columns for each table, as `REGEX:[COLUMN|COLUMN]`.",
  },
  "timestamp.initial": {
    type: "long",
    importance: "low",
    documentation: "The time to start after, in milliseconds since the epoch. -1 is the current time.",
  },
  "timestamp.delay.interval.ms": {
    type: "long",
    default: 0,
    min: 0,
    documentation:
      "How old a row must be. If it is set, the task no longer waits for transactions that have not written anything.",
  },
  "validate.non.null": {
    type: "boolean",
    default: true,
    importance: "low",
    documentation: "Rejects tables where these columns allow null, because such rows would never be read.",
  },
  "numeric.mapping": {
    type: "string",
    values: ["none", "precision_only", "best_fit", "best_fit_eager_double"],
    default: "none",
    importance: "low",
    documentation:
      "`none` gives decimals. The others give integers where the precision allows it, and `best_fit` also doubles.",
  },
  "timestamp.granularity": {
    type: "string",
    values: ["adaptive", "connect_logical", "nanos_long", "nanos_string"],
    default: "adaptive",
    importance: "low",
    documentation:
      "`adaptive` gives microseconds for the times and timestamps of columns that can have them. `connect_logical` cuts them to milliseconds. The other values give timestamps as nanoseconds since the epoch.",
  },
  "poll.interval.ms": { type: "int", default: 5000, min: 0, documentation: "The pause between polls." },
  "batch.max.rows": {
    type: "int",
    default: 1000,
    min: 1,
    importance: "low",
    documentation: "The rows to fetch at once.",
  },
} as const;

export type SourceSettings = ConfigOf<typeof sourceKeys>;
