// The `source` field of an event (AbstractSourceInfoStructMaker).
import { type Schema, Schemas, type StructSchema } from "@moldau/connect";
import { int64, type Int64 } from "@moldau/rows";
import { SemanticSchemas } from "./semantic-types";

/** The release of Debezium whose events the connectors produce. It is the value of `source.version`. */
export const EVENT_VERSION = "3.7.1.Final";

const snapshotMarkers = [
  "true",
  "first",
  "first_in_data_collection",
  "last_in_data_collection",
  "last",
  "false",
  "incremental",
] as const;

export type SnapshotMarker = (typeof snapshotMarkers)[number];

/** `fields` follow the fields that all connectors have. */
export function sourceSchema(name: string, fields: Readonly<Record<string, Schema>>): StructSchema {
  const optional = true;
  return Schemas.struct(
    {
      version: Schemas.string(),
      connector: Schemas.string(),
      name: Schemas.string(),
      ts_ms: Schemas.int64(),
      snapshot: { ...SemanticSchemas.enum(snapshotMarkers), optional, defaultValue: "false" },
      db: Schemas.string(),
      sequence: Schemas.string({ optional }),
      ts_us: Schemas.int64({ optional }),
      ts_ns: Schemas.int64({ optional }),
      ...fields,
    },
    { name, version: 1 },
  );
}

export interface EventTime {
  readonly ts_ms: number;
  readonly ts_us: number;
  readonly ts_ns: Int64;
}

/** Converts microseconds since the epoch. */
export function eventTime(micros: number): EventTime {
  return { ts_ms: Math.floor(micros / 1000), ts_us: micros, ts_ns: int64(BigInt(micros) * 1000n) };
}
