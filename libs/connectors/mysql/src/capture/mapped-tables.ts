import { ConfigError, errorKindOf, reportIncident } from "@moldau/connect";
import { qualifiedName, type TableId, tableTopic } from "@moldau/connectors-change-capture";
import type { ForeignKey } from "@moldau/connectors-kit";
import { incident } from "@moldau/problems";
import { describeTable, hasColumnNames } from "../binlog/describe-table";
import { type BinlogEvent, tableNumberOf } from "../binlog/events";
import { rowReader } from "../binlog/row-reader";
import { hasTypeDetails, NAMES_START, namesEnd, parseTableId, parseTableMap, type TableMap } from "../binlog/table-map";
import type { RawRow, TableDefinition } from "../columns/definition";
import type { ReadContext } from "../config";
import type { SchemaHistory } from "../history/schema-history";
import type { ByteReader } from "../server/byte-reader";
import type { Dependent, TableCatalog } from "../server/catalog";
import type { ServerSettings } from "../server/server-settings";
import type { CapturedTable } from "./captured-table";
import { Cascades } from "./cascades";
import type { Selection } from "./selection";
import { cascadeSuspector, type SuspectCascades } from "./unlogged-cascades";

export interface MappedTable {
  readonly table: CapturedTable;
  readonly cascades: Cascades | undefined;
  readonly suspectCascades: SuspectCascades | undefined;
  readRow(this: void, reader: ByteReader): RawRow;
}

interface Known {
  /** The bytes of the table map, from the names on. */
  readonly description: Buffer;
  /** Null for a table that is not captured. */
  readonly mapped: MappedTable | null;
}

/** Applications that create tables with ever new names must not fill the memory. */
const KNOWN_TABLES_MAX = 20_000;

/**
 * In the binlog, a table map event describes a table and gives it a number, to which the following rows events refer. This
 * class turns table maps into decoders for those rows. A map is parsed only if it differs from the table's previous one.
 */
export class MappedTables {
  private readonly byName = new Map<string, Known>();
  private readonly byNumber = new Map<number, MappedTable | null>();
  private readonly foreignKeys = new Map<string, readonly ForeignKey[]>();
  private readonly dependents = new Map<string, readonly Dependent[]>();

  constructor(
    private readonly options: {
      selection: Selection;
      catalog: TableCatalog;
      settings: Pick<ServerSettings, "flavor" | "logsCascades">;
      history: SchemaHistory;
      context: Pick<ReadContext, "config" | "log">;
    },
  ) {}

  /** Returns a promise only if it has to query the catalog. */
  add(event: BinlogEvent): Promise<void> | undefined {
    const { body } = event;
    const name = body.toString("latin1", NAMES_START, namesEnd(body));
    const known = this.byName.get(name);
    if (known === undefined || known.description.compare(body, NAMES_START) !== 0) return this.load(name, event);
    this.byNumber.set(tableNumberOf(event), known.mapped);
    return undefined;
  }

  /** Null for a table that is not captured, and undefined if the transaction has no such table map. */
  of(rowsEvent: BinlogEvent): MappedTable | null | undefined {
    return this.byNumber.get(tableNumberOf(rowsEvent));
  }

  endTransaction(): void {
    this.byNumber.clear();
  }

  /** A DDL statement can change a default without changing the table map. */
  forgetDefinitions(): void {
    this.byName.clear();
    this.foreignKeys.clear();
    this.dependents.clear();
  }

  private async cascadesOf(definition: TableDefinition): Promise<Cascades | undefined> {
    const { catalog, selection, context } = this.options;
    const { namespace } = definition;
    if (!context.config["provide.cascade.metadata"]) return undefined;
    if (!this.foreignKeys.has(namespace)) this.foreignKeys.set(namespace, await catalog.foreignKeys(namespace));
    return Cascades.of(
      definition,
      this.foreignKeys.get(namespace)!.filter(({ table }) => selection.hasTable({ namespace, name: table })),
    );
  }

  private async suspectorOf(definition: TableDefinition): Promise<SuspectCascades | undefined> {
    const { catalog, selection, settings } = this.options;
    const { namespace } = definition;
    if (settings.logsCascades) return undefined;
    if (!this.dependents.has(namespace)) this.dependents.set(namespace, await catalog.dependents(namespace));
    if (!this.foreignKeys.has(namespace)) this.foreignKeys.set(namespace, await catalog.foreignKeys(namespace));
    const keys = { dependents: this.dependents.get(namespace)!, foreignKeys: this.foreignKeys.get(namespace)! };
    return cascadeSuspector(selection, definition, keys);
  }

  private reportVersioned(id: TableId): void {
    const { log, config } = this.options.context;
    reportIncident(log, incident("versioned-table", { subject: qualifiedName(id), topics: [tableTopic(config, id)] }));
  }

  /** Returns the definition for a table map. If the map lacks the names of columns, the schema history supplies them. */
  private async describe(id: TableId, map: TableMap, event: BinlogEvent): Promise<TableDefinition> {
    const { catalog, history, selection } = this.options;
    const [current, charsets] = [await catalog.table(id), await catalog.charsets()];
    if (current?.isVersioned) this.reportVersioned(id);
    selection.capture.states.noteHistory(id, current?.isVersioned ?? false);
    if (hasColumnNames(map)) return describeTable(id, { map, current, charsets });
    if (!hasTypeDetails(map)) return describeTable(id, { map, current: await history.unaltered(id, event), charsets });
    const completed = await history.complete(id, map, event).catch((cause: unknown) => {
      if (!current?.isVersioned || errorKindOf(cause) !== "config") throw cause;
      // The catalog hides the columns of the period, so a new snapshot would not help.
      const message = `${qualifiedName(id)} is system-versioned, which is not supported. Add it to table.exclude.list.`;
      throw new ConfigError(message, { cause });
    });
    const definition = describeTable(id, { map: completed, current, charsets });
    // Without a primary key, the server chooses a unique index, and the history does not follow those.
    const isRequired = (name: string) => definition.columns.some((column) => column.name === name && !column.nullable);
    return definition.primaryKey.length === 0 && current?.primaryKey.every(isRequired)
      ? { ...definition, primaryKey: current.primaryKey }
      : definition;
  }

  private async load(name: string, event: BinlogEvent): Promise<void> {
    const { selection, settings } = this.options;
    const description = Buffer.from(event.body.subarray(NAMES_START));
    const id = parseTableId(event.body);
    let mapped: MappedTable | null = null;
    if (selection.hasTable(id)) {
      const map = parseTableMap(event.body, settings.flavor);
      const definition = await this.describe(id, map, event);
      const table = selection.table(definition, "binlog");
      const needed = definition.columns.map((column, index) => (table.needed.includes(index) ? column : undefined));
      mapped = {
        table,
        cascades: await this.cascadesOf(definition),
        suspectCascades: await this.suspectorOf(definition),
        readRow: rowReader(map.columns, needed),
      };
    }
    if (this.byName.size >= KNOWN_TABLES_MAX) this.byName.clear();
    this.byName.set(name, { description, mapped });
    this.byNumber.set(tableNumberOf(event), mapped);
  }
}
