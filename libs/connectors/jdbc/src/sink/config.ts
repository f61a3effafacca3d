// Confluent's and Debezium's sinks have the same settings under different names.
import type { ConfigOf } from "@moldau/connect";
import { placeholderKey } from "@moldau/connectors-kit";
import { connectionKeys } from "../database/connect";

export const sinkKeys = {
  ...connectionKeys,
  "table.name.format": {
    type: "string",
    default: "${topic}",
    aliases: ["collection.name.format"],
    documentation:
      "`TABLE` or `SCHEMA.TABLE`. It may contain `${topic}`, and fields of a change event such as `${source.table}`.",
  },
  "insert.mode": {
    type: "string",
    values: ["insert", "upsert", "update"],
    default: "insert",
    importance: "high",
    documentation: "The statement. Only `upsert` and `update` are harmless to repeat after a failure.",
  },
  "pk.mode": {
    type: "string",
    values: ["none", "kafka", "record_key", "record_value"],
    default: "none",
    aliases: ["primary.key.mode"],
    importance: "high",
    documentation: "Where the primary key comes from. `kafka` is the record's topic, partition and offset.",
  },
  "pk.fields": {
    type: "list",
    default: [],
    aliases: ["primary.key.fields"],
    documentation:
      "The fields of the primary key; the default is all. For a key that is not a struct, and for `kafka`, the column names.",
  },
  "delete.enabled": {
    type: "boolean",
    documentation:
      "A tombstone or a delete event deletes the row. It needs `pk.mode=record_key`. Without this key, it is a bad record. With `false`, Debezium's class skips it.",
  },
  "truncate.enabled": {
    type: "boolean",
    importance: "low",
    documentation:
      "A truncate event deletes all rows, or with `false` is skipped. Without this key, it is a bad record.",
  },
  "auto.create": { type: "boolean", default: false, importance: "high", documentation: "Creates missing tables." },
  "auto.evolve": {
    type: "boolean",
    default: false,
    importance: "high",
    documentation: "Adds missing columns, and widens those that cannot hold a value.",
  },
  "source.types.enabled": {
    type: "boolean",
    default: false,
    importance: "low",
    documentation:
      "From PostgreSQL to PostgreSQL, new columns get the source's types, which its `datatype.propagate.source.type` must name.",
  },
  "exact.schema.enabled": {
    type: "boolean",
    default: true,
    importance: "low",
    documentation:
      "With `source.connector`, drops the columns that the source drops; an archive sets it to false. From MySQL to MySQL, columns also get the types that the source's `column.propagate.source.type` names.",
  },
  "swap.blocking.timeout.ms": {
    type: "int",
    default: 10_000,
    min: 0,
    importance: "low",
    documentation:
      "How long other sessions of PostgreSQL may wait for the swap of a rebuilt table, before it is canceled and tried again later.",
  },
  "rounding.enabled": {
    type: "boolean",
    default: false,
    importance: "low",
    documentation:
      "Lets an existing column round floats and fractions of seconds, with one warning. The column is not widened for them.",
  },
  "coercion.enabled": {
    type: "boolean",
    default: false,
    importance: "low",
    documentation:
      "Lets the database convert a value that its column would change, with one warning. No column is widened, and a copy does not follow migrations.",
  },
  "raw.encodings.enabled": {
    type: "boolean",
    default: false,
    importance: "low",
    documentation:
      "Stores Avro's own logical types, dates and times inside JSON, and Base64 without a schema as the numbers and texts of the record.",
  },
  "schema.evolution": {
    type: "string",
    values: ["none", "basic"],
    default: "none",
    importance: "low",
    documentation: "`basic` is Debezium's name for `auto.create` and `auto.evolve`.",
  },
  "constraint.handling.mode": {
    type: "string",
    values: ["auto", "source", "target"],
    default: "target",
    importance: "low",
    documentation:
      "Which database checks foreign keys and unique indexes. `auto` relies on the source for upserts of change events.",
  },
  "fencing.enabled": {
    type: "boolean",
    importance: "low",
    documentation:
      "After a failover, keeps the former cluster from writing to the database. The default is true with `constraint.handling.mode=source`.",
  },
  "source.connector": {
    type: "string",
    importance: "low",
    documentation:
      "The capture whose tables the sink copies. The worker then repairs them after a failover, and a rejected row stops only its table.",
  },
  "fields.whitelist": {
    type: "list",
    default: [],
    aliases: ["field.include.list"],
    documentation: "The fields of the value to write, each as `FIELD` or `TOPIC:FIELD`. The default is all.",
  },
  "field.exclude.list": {
    type: "list",
    default: [],
    importance: "low",
    documentation: "The fields not to write, in the same form. A row that lacks one fails the task.",
  },
  ...placeholderKey,
  "quote.sql.identifiers": {
    type: "string",
    values: ["always", "never"],
    default: "always",
    importance: "low",
    documentation: "With `never`, names become lower case in PostgreSQL. They are quoted in either case.",
  },
  "batch.size": {
    type: "int",
    default: 3000,
    min: 1,
    importance: "low",
    documentation: "The most records in one transaction.",
  },
} as const;

export interface SinkSettings extends ConfigOf<typeof sinkKeys> {
  /** Debezium's sink writes the topic `a.b.c` to the table `a_b_c`, and skips deletes with `delete.enabled=false`. */
  readonly isDebezium: boolean;
}
