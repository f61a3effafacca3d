import {
  ConfigError,
  type Position,
  type Properties,
  Schemas,
  type SourceItem,
  type Struct,
  type StructSchema,
} from "@moldau/connect";
import {
  COPIES_TABLE,
  namingGeneratedFields,
  Placeholder,
  placeholderKey,
  REBUILD_PREFIX,
  REMOVED_ROWS_TABLE,
  VIEW_OFFSETS_TABLE,
} from "@moldau/connectors-kit";
import { columnMappers } from "./column-mappers";
import type { ChangeCaptureConfig } from "./config";
import { anyOf, includedNames, keyColumnFilters, type NameFilter, snapshotOverrides } from "./filters";
import { HiddenColumns, type TableColumns } from "./hidden-columns";
import { adjustFieldName, adjustSchemaName, sharedTopics, tableTopic, topicName } from "./names";
import { eventTime } from "./source-info";
import type { StatesContext } from "./states/table-entries";
import { TableStates } from "./states/table-states";
import { namesOf, qualifiedName, type Table, type TableId } from "./table";
import { type ColumnField, TableEvents } from "./table-events";
import { Transaction, transactionBlockSchema, transactionKeySchema, transactionValueSchema } from "./transactions";
import { protectingKeys, unmatchedPatterns } from "./unmatched-patterns";

export interface ChangeCaptureOptions {
  readonly config: ChangeCaptureConfig;
  readonly properties: Properties;
  /** Without a context, nothing is logged or stored. */
  readonly context?: Partial<StatesContext>;
  /** The result of `sourceSchema`. */
  readonly sourceSchema: StructSchema;
  /** Selects the keys `schema.include.list` and `schema.exclude.list`, or their counterparts for databases. */
  readonly namespaceKind: "schema" | "database";
}

/** Read, create, update, delete and truncate, as in `skipped.operations`. */
const ALL_OPERATIONS = ["r", "c", "u", "d", "t"];
/** The values of `snapshot.mode` with which the existing rows are read. */
const READS_ROWS = /^\s*(initial|initial_only|always|when_needed)?\s*$/i;
const WARNINGS_MAX = 10;
const SILENT = { connectorName: "", log: { debug() {}, info() {}, warn() {} } };

const heartbeatKeySchema = Schemas.struct(
  { serverName: Schemas.string() },
  { name: "io.debezium.connector.common.ServerNameKey", version: 1 },
);
const heartbeatValueSchema = Schemas.struct(
  { ts_ms: Schemas.int64() },
  { name: "io.debezium.connector.common.Heartbeat", version: 1 },
);

/**
 * The part that the PostgreSQL and MySQL source connectors share. It applies Debezium's configuration: which tables and
 * columns are captured, and which topics, schemas and records their changes get. It also writes heartbeats and transaction
 * metadata.
 */
export class ChangeCapture {
  readonly sourcePartition: Position;
  readonly states: TableStates;
  readonly hiddenColumns: HiddenColumns;
  /** Set between `begin` and `end`, if `provide.transaction.metadata` is on. */
  transaction: Transaction | undefined;

  private readonly config: ChangeCaptureConfig;
  private readonly includes: Readonly<Record<"namespace" | "table" | "column" | "snapshot", NameFilter>>;
  private readonly keyColumns: (table: string) => NameFilter[];
  private readonly mapColumn: ReturnType<typeof columnMappers>;
  private readonly overrides: ReadonlyMap<string, string>;
  private readonly placeholder: Placeholder;
  private time = eventTime(0);
  private heartbeatDueMs = 0;

  /** `validate` also calls this constructor, to check the configuration. @throws ConfigError */
  constructor(private readonly options: ChangeCaptureOptions) {
    const { config, properties, namespaceKind } = options;
    const snapshotKey = "snapshot.include.collection.list";
    this.config = config;
    this.sourcePartition = { server: config["topic.prefix"] };
    this.includes = {
      namespace: includedNames(config, namespaceKind),
      table: includedNames(config, "table"),
      column: includedNames(config, "column"),
      snapshot: config[snapshotKey]?.length ? anyOf(snapshotKey, config[snapshotKey]) : () => true,
    };
    this.keyColumns = keyColumnFilters(config["message.key.columns"]);
    const textKey = "unavailable.value.placeholder";
    this.placeholder = new Placeholder(properties[textKey]?.trim() || placeholderKey[textKey].default);
    const context = { ...SILENT, ...options.context, config, properties };
    const warned = new Set<string>();
    this.states = new TableStates(
      context,
      (name) =>
        !READS_ROWS.test(properties["snapshot.mode"] ?? "") ||
        !this.includes.snapshot(name) ||
        this.overrides.has(name),
    );
    this.hiddenColumns = new HiddenColumns(config["column.exclude.list"], properties, context.state);
    const warnOnce = (message: string): void => {
      if (!warned.has(message)) context.log.warn(message);
      warned.add(message);
    };
    this.mapColumn = columnMappers(config, properties, warnOnce);
    this.overrides = snapshotOverrides(config["snapshot.select.statement.overrides"], properties);
  }

  /** Whether the table is captured. This runs regular expressions, so keep the result for each table. */
  captures(table: TableId): boolean {
    if (this.isSignalTable(table)) return true;
    // These tables describe this database as the target of a copy. The target of a further copy has its own.
    if ([COPIES_TABLE, REMOVED_ROWS_TABLE, VIEW_OFFSETS_TABLE].includes(table.name)) return false;
    if (table.name.startsWith(REBUILD_PREFIX)) return false;
    const { includes, options } = this;
    // An exclude list also excludes the partitions of a table that it names. An include list does not include them, unless they
    // stand in for the table.
    const family = [table, ...(table.ancestors ?? [])];
    const includable = [table, ...(table.ancestors ?? []).filter(({ isSplit }) => isSplit)];
    const passes = (subject: string, test: (each: TableId) => boolean): boolean =>
      this.hasIncludeList(subject) ? includable.some(test) : family.every(test);
    return (
      passes(options.namespaceKind, ({ namespace }) => includes.namespace(namespace)) &&
      passes("table", (each) => includes.table(qualifiedName(each)))
    );
  }

  /** Whether the column is part of values. A column of the key is part of keys in any case. */
  capturesColumn(table: TableId, column: string): boolean {
    if (this.isSignalTable(table)) return true;
    const names = namesOf(table).map((name) => `${name}.${column}`);
    return this.hasIncludeList("column") ? names.some(this.includes.column) : names.every(this.includes.column);
  }

  snapshots(table: TableId): boolean {
    return this.captures(table) && this.includes.snapshot(qualifiedName(table));
  }

  isSignalTable(table: TableId): boolean {
    return (
      this.config["signal.enabled.channels"].includes("source") &&
      qualifiedName(table) === this.config["signal.data.collection"]
    );
  }

  /** The names of the columns of record keys. */
  keyOf(
    table: TableId & Pick<Table, "primaryKey"> & { readonly columns: readonly { name: string }[] },
  ): readonly string[] {
    const names = table.columns.map(({ name }) => name);
    const chosen = new Set(this.keyColumns(qualifiedName(table)).flatMap((matches) => names.filter(matches)));
    return chosen.size > 0 ? [...chosen] : table.primaryKey;
  }

  /** Returns the warnings that concern the set of captured tables: shared topics, and a missing signal table. */
  warningsFor(tables: readonly TableId[]): string[] {
    const warnings = [...new Set(sharedTopics(this.config, tables).values())];
    const signals = this.config["signal.data.collection"];
    if (signals && !tables.some((table) => this.isSignalTable(table))) {
      warnings.push(
        `No signals are read from ${signals}. The table must exist, and signal.enabled.channels must include source.`,
      );
    }
    return warnings.slice(-WARNINGS_MAX);
  }

  /**
   * Checks the patterns that keep data out of Kafka, and returns warnings. It calls `describe` only if there are such settings.
   * @throws ConfigError if a mask or an exclusion of a column matches nothing
   */
  async checkPatterns(
    describe: () => Promise<readonly TableColumns[]>,
    otherNamespaces: readonly string[],
  ): Promise<string[]> {
    const keys = protectingKeys(this.config);
    if (keys.length === 0 && !this.hiddenColumns.needsCheck) return [];
    const all = await describe();
    if (this.hiddenColumns.needsCheck) this.hiddenColumns.check(all);
    return unmatchedPatterns(keys, {
      namespaces: [...all.map(({ namespace }) => namespace), ...otherNamespaces],
      tables: all.flatMap(namesOf),
      columns: all.flatMap((table) =>
        namesOf(table).flatMap((name) => table.capturedColumns.map((column) => `${name}.${column}`)),
      ),
    });
  }

  /** A TRUNCATE is repaired, unless it has an event, or the user has chosen to skip it. */
  noteTruncated(table: TableId): void {
    if (this.config.capture || this.options.properties["skipped.operations"] === undefined)
      this.states.noteTruncated(table);
  }

  /** The statement that the user has configured for the table's snapshot. */
  snapshotOverride(table: TableId): string | undefined {
    return this.overrides.get(qualifiedName(table));
  }

  /**
   * Returns the builder of the table's events. Call it again when the columns change.
   * @throws ConfigError if two columns get the same field name, or a mask or an exclusion cannot hide its column
   */
  table(table: Table): TableEvents {
    const { config } = this;
    const name = qualifiedName(table);
    const fields = table.columns.map(({ name, schema, placeholder }, index): ColumnField => {
      return { name: adjustFieldName(config["field.name.adjustment.mode"], name), schema, index, placeholder };
    });
    const keyFields = this.keyIndexes(table).map((index) => ({ ...fields[index]!, ...table.columns[index]!.asKey }));
    const valueFields = table.columns.flatMap((column, index) =>
      this.capturesColumn(table, column.name) ? [{ ...fields[index]!, ...this.mapColumn(table, column) }] : [],
    );
    for (const { index } of keyFields) {
      const column = `${name}.${table.columns[index]!.name}`;
      const remedy = "Choose another key with message.key.columns";
      if (valueFields.some((field) => field.index === index && field.schema.parameters?.masked))
        throw new ConfigError(
          `${column} is masked, but the keys of records would show it. ${remedy}, or remove the mask.`,
        );
      if (!this.hasIncludeList("column") && !valueFields.some((field) => field.index === index))
        throw new ConfigError(
          `${column} is excluded, but the keys of records would show it. ${remedy}, or remove the exclusion. To leave it out only of values, use column.include.list.`,
        );
    }
    if (new Set(valueFields.map((field) => field.name)).size < valueFields.length) {
      const key = "field.name.adjustment.mode";
      throw new ConfigError(`Two columns of ${name} get the same field name. Set ${key} to avro_unicode.`, { key });
    }

    const topic = tableTopic(config, table);
    const rowIdFields = valueFields
      .filter(
        ({ index }) =>
          table.primaryKey.includes(table.columns[index]!.name) && !keyFields.some((key) => key.index === index),
      )
      .map((field) => field.name);
    const schemaName = (suffix: string): string =>
      adjustSchemaName(config["schema.name.adjustment.mode"], `${topic}.${suffix}`);
    const plain = (fields: readonly ColumnField[]) => fields.map(({ name, schema }) => ({ name, schema }));
    const keySchema = keyFields.length > 0 ? Schemas.struct(plain(keyFields), { name: schemaName("Key") }) : undefined;
    const generated = valueFields.filter(({ index }) => table.columns[index]!.isComputed).map((field) => field.name);
    const rowSchema = Schemas.struct(plain(valueFields), {
      name: schemaName("Value"),
      optional: true,
      ...namingGeneratedFields(generated),
    });
    const time = Schemas.int64({ optional: true });
    const envelopeSchema = Schemas.struct(
      {
        before: rowSchema,
        after: rowSchema,
        source: this.options.sourceSchema,
        transaction: transactionBlockSchema,
        op: Schemas.string(),
        ts_ms: time,
        ts_us: time,
        ts_ns: time,
      },
      { name: schemaName("Envelope"), version: 2 },
    );
    const isSkipped = config["skip.tables.without.key"] && keyFields.length === 0 && !this.isSignalTable(table);
    if (isSkipped) this.states.noteSkipped(table);
    else this.states.noteNotSkipped(table);
    return new TableEvents(
      { topic, keyFields, valueFields, rowIdFields, keySchema, envelopeSchema },
      {
        sourcePartition: this.sourcePartition,
        skipped: new Set(isSkipped ? ALL_OPERATIONS : config["skipped.operations"]),
        onFirstRow: () =>
          this.states.noteEvent(
            table,
            table.columns.map((column) => column.name),
          ),
        onFirstEvent: () =>
          this.states.repairs.noteKeySchema(
            table,
            JSON.stringify(keySchema, (_, value: unknown) => (typeof value === "bigint" ? String(value) : value)),
          ),
        tombstones: config["tombstones.on.delete"],
        namesOrigin: config.capture,
        skipUnchanged: config["skip.messages.without.change"],
        placeholder: this.placeholder,
        now: () => this.now(),
        transaction: () => this.transaction?.count(name) ?? null,
      },
    );
  }

  /** Starts a database transaction. It appends a record only with `provide.transaction.metadata`, as `end` does. */
  begin(out: SourceItem[], id: string, timestampMs: number, offset?: Position): void {
    if (!this.config["provide.transaction.metadata"]) return;
    this.transaction = new Transaction(id);
    this.appendBoundary(out, this.transaction.begin(timestampMs), offset);
  }

  end(out: SourceItem[], timestampMs: number, offset?: Position): void {
    if (this.transaction) this.appendBoundary(out, this.transaction.end(timestampMs), offset);
    this.transaction = undefined;
  }

  /** Appends a heartbeat if `heartbeat.interval.ms` has passed since the last one, and returns whether it did. */
  heartbeat(out: SourceItem[], offset?: Position): boolean {
    const { config } = this;
    if (config["heartbeat.interval.ms"] === 0 || Date.now() < this.heartbeatDueMs) return false;
    this.heartbeatDueMs = Date.now() + config["heartbeat.interval.ms"];
    out.push({
      topic: topicName(config, config["topic.heartbeat.prefix"], config["topic.prefix"]),
      key: { serverName: config["topic.prefix"] },
      keySchema: heartbeatKeySchema,
      value: { ts_ms: Date.now() },
      valueSchema: heartbeatValueSchema,
      sourcePartition: this.sourcePartition,
      sourceOffset: offset,
    });
    return true;
  }

  private appendBoundary(out: SourceItem[], value: Struct, sourceOffset: Position | undefined): void {
    out.push({
      topic: topicName(this.config, this.config["topic.prefix"], this.config["topic.transaction"]),
      key: { id: value.id },
      keySchema: transactionKeySchema,
      value,
      valueSchema: transactionValueSchema,
      sourcePartition: this.sourcePartition,
      sourceOffset,
    });
  }

  private hasIncludeList(subject: string): boolean {
    return Boolean((this.config as Record<string, unknown>)[`${subject}.include.list`]?.toString());
  }

  private keyIndexes(table: Table): number[] {
    const names = table.columns.map(({ name }) => name);
    return this.keyOf(table)
      .map((name) => names.indexOf(name))
      .filter((index) => index >= 0);
  }

  private now() {
    const nowMs = Date.now();
    if (nowMs !== this.time.ts_ms) this.time = eventTime(nowMs * 1000);
    return this.time;
  }
}
