// The `source` field of events (BinlogSourceInfoStructMaker).
import { Schemas, type Struct, type StructSchema } from "@moldau/connect";
import {
  EVENT_VERSION,
  type EventTime,
  type SnapshotMarker,
  sourceSchema,
  type TableId,
} from "@moldau/connectors-change-capture";
import type { Flavor } from "../config";

export interface Provenance {
  readonly time: EventTime;
  readonly snapshot: SnapshotMarker;
  readonly serverId: number;
  readonly gtid: string | null;
  readonly file: string;
  readonly pos: number;
  readonly thread: number | null;
  readonly query: string | null;
}

export class SourceInfo {
  readonly schema: StructSchema;

  constructor(
    readonly connector: Flavor,
    private readonly topicPrefix: string,
  ) {
    const optional = true;
    this.schema = sourceSchema(`io.debezium.connector.${connector}.Source`, {
      table: Schemas.string({ optional }),
      server_id: Schemas.int64(),
      gtid: Schemas.string({ optional }),
      file: Schemas.string(),
      pos: Schemas.int64(),
      row: Schemas.int32(),
      thread: Schemas.int64({ optional }),
      query: Schemas.string({ optional }),
    });
  }

  /** `row` is the index within the binlog event. */
  of(table: TableId | { namespace: string; name: null }, from: Provenance, row = 0): Struct {
    return {
      version: EVENT_VERSION,
      connector: this.connector,
      name: this.topicPrefix,
      ts_ms: from.time.ts_ms,
      snapshot: from.snapshot,
      db: table.namespace,
      sequence: null,
      ts_us: from.time.ts_us,
      ts_ns: from.time.ts_ns,
      table: table.name,
      server_id: from.serverId,
      gtid: from.gtid,
      file: from.file,
      pos: from.pos,
      row,
      thread: from.thread,
      query: from.query,
    };
  }
}
