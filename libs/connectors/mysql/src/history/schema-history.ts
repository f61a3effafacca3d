// Tracks the columns that each table has at the reader's position. With binlog_row_metadata=MINIMAL, the binlog's table maps lack
// the column names, the members of ENUM and SET, and the primary key. An *outline* supplies them.
//
// An outline comes from the catalog only if the binlog proves that the table has not been altered since that position.
// From then on, it follows the DDL statements. If neither is possible, the task fails: it never guesses.
import { ConfigError, OffsetState, type SourceState } from "@moldau/connect";
import { qualifiedName, type TableId } from "@moldau/connectors-change-capture";
import type { DumpStart } from "../binlog/dump";
import type { BinlogEvent } from "../binlog/events";
import type { Statement, TableChange } from "../binlog/statements";
import type { TableMap } from "../binlog/table-map";
import type { Selection } from "../capture/selection";
import type { TableDefinition } from "../columns/definition";
import type { Catalog } from "../server/catalog";
import { applyEdits, completeMap, NO_COLUMNS, outlineOf } from "./outline";
import { type Entry, OutlineStore } from "./outline-store";

export interface HistoryOptions {
  /** Undefined if the server logs names. Older events without them then depend on the catalog alone. */
  readonly state: SourceState | undefined;
  readonly selection: Pick<Selection, "hasTable" | "hasDatabase">;
  readonly catalog: Pick<Catalog, "settledTable">;
  /** The statements from a position to the present end of the binlog. */
  statementsAfter(this: void, position: DumpStart): AsyncIterable<Statement>;
}

const BASELINE = "outlines";
const idOf = ({ namespace, name }: TableId): string => `${namespace}\0${name}`;
const endOf = ({ file, nextPos }: BinlogEvent): DumpStart => ({ file, pos: nextPos });

export class SchemaHistory {
  private readonly store: OutlineStore;

  constructor(
    private readonly options: HistoryOptions,
    mark: string | undefined,
  ) {
    this.store = new OutlineStore(options.state ?? new OffsetState(), options.state && mark);
  }

  /** The mark for the offset of the reader's position. */
  get mark(): string | undefined {
    return this.options.state && this.store.mark;
  }

  onStored(mark: string): void {
    this.store.prune(mark);
  }

  /** Gives every captured table an entry, at the first start and after a change of `filters`. */
  async begin(position: DumpStart, filters: string, listTables: () => Promise<readonly TableId[]>): Promise<void> {
    const { state, selection } = this.options;
    const baseline = `${this.store.epoch} ${filters}`;
    if (state === undefined || state.get(BASELINE) === baseline) return;
    const isNew = (id: TableId): boolean => selection.hasTable(id) && typeof this.store.get(id) === "string";
    const { altered } = await this.learn((await listTables()).filter(isNew), position);
    for (const id of altered.filter(isNew)) this.store.set(id, "unknown");
    state.set(BASELINE, baseline);
  }

  dropDatabase(name: string): void {
    this.store.nextVersion();
    this.store.dropDatabase(name);
  }

  /** Updates the outlines for the table changes of one DDL statement. */
  async apply(changes: readonly TableChange[], event: BinlogEvent): Promise<void> {
    const { store } = this;
    const { selection, state } = this.options;
    store.nextVersion();
    for (const change of changes) {
      const { table, renamedFrom } = change;
      const entry = state ? this.entryAfter(change) : "absent";
      if (renamedFrom && store.get(renamedFrom) !== "absent") store.set(renamedFrom, "absent");
      // A table that is not captured can be renamed to one that is, as online schema changes do.
      if ((state && selection.hasDatabase(table.namespace)) || store.get(table) !== "absent") store.set(table, entry);
    }
    // The catalog is read at once, because a delay makes it more likely that another statement alters the table.
    const unknown = changes
      .map(({ table }) => table)
      .filter((id) => selection.hasTable(id) && store.get(id) === "unknown");
    if (unknown.length > 0) await this.learn(unknown, endOf(event));
  }

  /**
   * Returns the table map with the outline's names added.
   * @throws ConfigError
   */
  async complete(id: TableId, map: TableMap, event: BinlogEvent): Promise<TableMap> {
    const entry = this.store.get(id);
    const completed =
      (typeof entry === "object" && completeMap(map, entry)) ||
      completeMap(map, outlineOf(await this.unaltered(id, event)));
    if (completed === undefined) throw unknownColumns(id, event);
    return completed;
  }

  /** The table's present definition. @throws ConfigError unless it was the same at the event */
  async unaltered(id: TableId, event: BinlogEvent): Promise<TableDefinition> {
    const [definition] = (await this.learn([id], endOf(event))).unaltered;
    if (definition === undefined) throw unknownColumns(id, event);
    return definition;
  }

  private entryAfter({ type, table, renamedFrom, isConditional, edits = [] }: TableChange): Entry {
    if (type === "DROP") return "absent";
    const before = this.store.get(renamedFrom ?? table);
    if (isConditional && before !== "absent") return before;
    // Only a captured table is certain to have an entry if it exists.
    if (isConditional && !this.options.selection.hasTable(table)) return "unknown";
    const created = () => (edits[0]?.kind === "like" ? this.store.get(edits[0].table) : NO_COLUMNS);
    const base = type === "ALTER" ? before : created();
    return (typeof base === "object" && applyEdits(base, edits)) || "unknown";
  }

  /**
   * Stores the catalog's outline for each table that is unaltered since `position`. The catalog is read before the binlog, so
   * that the binlog has every statement whose effect the catalog shows.
   */
  private async learn(tables: readonly TableId[], position: DumpStart) {
    const unaltered = new Map<string, TableDefinition>();
    const altered = new Map<string, TableId>();
    for (const id of tables) {
      const definition = await this.options.catalog.settledTable(id);
      if (definition) unaltered.set(idOf(id), definition);
    }
    for await (const statement of this.options.statementsAfter(position)) {
      const isDropped = ({ namespace }: TableId) =>
        statement.kind === "database" && statement.dropsTables && statement.database === namespace;
      const affected = statement.kind === "tables" ? statement.changes.flatMap(alteredBy) : tables.filter(isDropped);
      for (const id of affected) altered.set(idOf(id), id);
    }
    for (const id of altered.keys()) unaltered.delete(id);
    for (const definition of unaltered.values()) this.store.set(definition, outlineOf(definition));
    return { unaltered: [...unaltered.values()], altered: [...altered.values()] };
  }
}

function alteredBy({ type, table, renamedFrom, isConditional, edits = [] }: TableChange): TableId[] {
  if (renamedFrom) return [table, renamedFrom];
  const keepsColumns =
    isConditional || (type === "ALTER" && edits.every(({ kind }) => ["default", "rows", "unicode"].includes(kind)));
  return keepsColumns ? [] : [table];
}

function unknownColumns(id: TableId, { file, pos }: BinlogEvent): ConfigError {
  return new ConfigError(
    `The columns that ${qualifiedName(id)} had at ${file}:${pos} are unknown: ` +
      "the binlog has no names, and the table has been altered since, or the account lacks SELECT on some of its columns. " +
      "Grant that, or reset the connector's offsets to take a new snapshot. binlog_row_metadata=FULL prevents this.",
  );
}
