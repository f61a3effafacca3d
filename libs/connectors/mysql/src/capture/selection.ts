import { ConfigError } from "@moldau/connect";
import { ChangeCapture, includedNames, type StatesContext, type TableId } from "@moldau/connectors-change-capture";
import type { TableDefinition } from "../columns/definition";
import type { Modes, Origin } from "../columns/representations";
import type { ConnectorContext, Flavor } from "../config";
import { isSystemDatabase } from "../server/catalog";
import { CapturedTable } from "./captured-table";
import { SchemaChanges } from "./schema-changes";
import { SourceInfo } from "./source-info";

/** What the configuration captures, and the records that it becomes. */
export interface Selection {
  readonly capture: ChangeCapture;
  readonly source: SourceInfo;
  /** Undefined without `include.schema.changes`. */
  readonly schemaChanges: SchemaChanges | undefined;
  hasDatabase(name: string): boolean;
  hasTable(id: TableId): boolean;
  table(definition: TableDefinition, origin: Origin): CapturedTable;
}

/** @throws ConfigError */
export function createSelection(
  context: Pick<ConnectorContext, "config" | "properties"> & Partial<StatesContext>,
  connector: Flavor,
): Selection {
  const { config, properties, log } = context;
  const topic = config["topic.prefix"];
  const source = new SourceInfo(connector, topic);
  const capture = new ChangeCapture({
    context,
    config,
    properties,
    sourceSchema: source.schema,
    namespaceKind: "database",
  });
  if (config["include.query"] && capture.hiddenColumns.hasRules) {
    const key = "include.query";
    throw new ConfigError(`Statements contain the values of masked and excluded columns. Set ${key}=false.`, { key });
  }
  const includesDatabase = includedNames(config, "database");
  const { sourcePartition } = capture;
  let hasWarned = false;
  const modes: Modes = {
    ...config,
    onYearAdjusted() {
      if (hasWarned) return;
      hasWarned = true;
      log?.warn(
        "Dates before the year 100 are captured as dates between 1970 and 2069. To keep them, set enable.time.adjuster=false.",
      );
    },
  };
  return {
    capture,
    source,
    schemaChanges: config["include.schema.changes"] ? new SchemaChanges(source, { topic, sourcePartition }) : undefined,
    hasDatabase: (name) => !isSystemDatabase(name) && includesDatabase(name),
    hasTable: (id) => !isSystemDatabase(id.namespace) && capture.captures(id),
    table: (definition, origin) => new CapturedTable(definition, { capture, modes, origin }),
  };
}
