import type { IncrementalSnapshots } from "@moldau/connectors-change-capture";
import type { BinlogPosition } from "../binlog/events";
import type { ReadContext } from "../config";
import type { Catalog } from "../server/catalog";
import type { Connection } from "../server/connection";
import type { ServerSettings } from "../server/server-settings";
import type { Selection } from "./selection";

/** What the phases of a running task share. */
export interface Task {
  readonly context: ReadContext;
  readonly selection: Selection;
  readonly settings: ServerSettings;
  /** The connection for short queries. The snapshot and the binlog have connections of their own. */
  readonly connection: Connection;
  readonly catalog: Catalog;
  readonly snapshots: IncrementalSnapshots<BinlogPosition>;
}
