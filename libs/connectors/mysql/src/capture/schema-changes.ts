// The records of the schema change topic (SchemaFactory, ConnectTableChangeSerializer).
import { type Position, Schemas, type SourceRecord, type Struct, type StructSchema } from "@moldau/connect";
import type { TableChange } from "../binlog/statements";
import { type ColumnDefinition, kindOf, type TableDefinition, typeNameOf } from "../columns/definition";
import type { Provenance, SourceInfo } from "./source-info";

const optional = true;
const text = Schemas.string({ optional });
const texts = Schemas.array(Schemas.string(), { optional });
const count = Schemas.int32({ optional });
const flag = Schemas.boolean({ optional });
const named = (name: string) => ({ name: `io.debezium.connector.${name}`, version: 1 });

const columnSchema = Schemas.struct(
  {
    name: Schemas.string(),
    jdbcType: Schemas.int32(),
    nativeType: count,
    typeName: Schemas.string(),
    typeExpression: text,
    charsetName: text,
    length: count,
    scale: count,
    position: Schemas.int32(),
    optional: flag,
    autoIncremented: flag,
    generated: flag,
    comment: text,
    defaultValueExpression: text,
    enumValues: texts,
  },
  named("schema.Column"),
);
const tableSchema = Schemas.struct(
  { defaultCharsetName: text, primaryKeyColumnNames: texts, columns: Schemas.array(columnSchema), comment: text },
  { ...named("schema.Table"), optional },
);
const changeSchema = Schemas.struct(
  { type: Schemas.string(), id: Schemas.string(), table: tableSchema },
  named("schema.Change"),
);

/** The constants of java.sql.Types, by type or else by kind. */
const JDBC_TYPES: Readonly<Record<string, number>> = {
  ...{ tinyint: -6, smallint: 5, bigint: -5, integer: 4, year: 4, float: 6, double: 8, decimal: 3, bit: -7 },
  ...{ date: 91, time: 92, datetime: 93, timestamp: 2014, char: 1, enum: 1, set: 1, text: 12 },
  ...{ binary: -2, varbinary: -3, tinyblob: 2004, blob: 2004, mediumblob: 2004, longblob: 2004 },
};
const JDBC_OTHER = 1111;

export class SchemaChanges {
  private readonly keySchema: StructSchema;
  private readonly valueSchema: StructSchema;

  constructor(
    private readonly source: SourceInfo,
    private readonly target: { readonly topic: string; readonly sourcePartition: Position },
  ) {
    this.keySchema = Schemas.struct({ databaseName: Schemas.string() }, named(`${source.connector}.SchemaChangeKey`));
    this.valueSchema = Schemas.struct(
      {
        source: source.schema,
        ts_ms: Schemas.int64(),
        databaseName: text,
        schemaName: text,
        ddl: text,
        tableChanges: Schemas.array(changeSchema),
      },
      named(`${source.connector}.SchemaChangeValue`),
    );
  }

  ofDatabase(namespace: string, ddl: string, from: Provenance): SourceRecord {
    return this.record(this.source.of({ namespace, name: null }, from), ddl, []);
  }

  ofTable(
    change: TableChange & { definition: TableDefinition | undefined },
    ddl: string,
    from: Provenance,
  ): SourceRecord {
    const { type, table, renamedFrom, definition } = change;
    const names = [table, ...(renamedFrom ? [renamedFrom] : [])];
    const id = names.map(({ namespace, name }) => `"${namespace}"."${name}"`).join(",");
    return this.record(this.source.of(table, from), ddl, [
      { type, id, table: definition ? tableOf(definition) : null },
    ]);
  }

  private record(source: Struct, ddl: string, tableChanges: Struct[]): SourceRecord {
    const databaseName = source.db;
    return {
      ...this.target,
      partition: 0,
      key: { databaseName },
      keySchema: this.keySchema,
      value: { source, ts_ms: Date.now(), databaseName, schemaName: null, ddl, tableChanges },
      valueSchema: this.valueSchema,
    };
  }
}

function tableOf({ charset, primaryKey, columns }: TableDefinition): Struct {
  return { defaultCharsetName: charset, primaryKeyColumnNames: primaryKey, columns: columns.map(columnOf) };
}

/** As in Debezium, an ENUM has the length 1, and a SET counts one character for each member and each comma. */
function lengthOf({ members, type, length }: ColumnDefinition) {
  if (!members) return length;
  return type === "enum" ? 1 : 2 * members.length - 1;
}

function columnOf(column: ColumnDefinition, index: number): Struct {
  return {
    name: column.name,
    jdbcType: JDBC_TYPES[column.type] ?? JDBC_TYPES[kindOf(column)] ?? JDBC_OTHER,
    typeName: typeNameOf(column),
    typeExpression: typeNameOf(column),
    charsetName: column.charset,
    length: lengthOf(column),
    scale: column.scale,
    position: index + 1,
    optional: column.nullable,
    autoIncremented: column.autoIncremented,
    generated: column.autoIncremented || column.generated,
    defaultValueExpression: defaultOf(column),
    enumValues: column.members?.map((member) => `'${member}'`),
  };
}

function defaultOf(column: ColumnDefinition): string | undefined {
  if (column.defaultsToNow) return "1970-01-01 00:00:00";
  if (column.type !== "bit" || column.default === undefined) return column.default?.toString();
  return BigInt(`0x${column.default.toString("hex")}`).toString(2);
}
