// CREATE STREAM and CREATE TABLE over a topic, and ALTER.
import { formatTraits } from "@moldau/rows";
import {
  type CatalogChange,
  checkFormat,
  checkReplacement,
  checkRowSize,
  claimColumnName,
  type Column,
  columnsOf,
  type CreateSource,
  declaredColumns,
  defineSource,
  formatOf,
  materializerOf,
  nearest,
  type PlanChoices,
  quoteName,
  type Source,
  SqlError,
  type StatementOf,
  WithClause,
  wrapsSingleValue,
} from "@moldau/sql";
import { afterColumnsOf, capturedColumns, changeFormatOf } from "./captured-table";
import { type Draft, planStorage, precedentOf, requestedShape } from "./draft";
import { exactSource } from "./exact-source";
import { choosePlan } from "./plan-choices";
import { subjectOf } from "./ports";
import { warnOfDeclaration } from "./sampled-warnings";
import { columnsOfSchema, hasSchemas, inUpperCase, planSchemas, registeredSchema, type SchemaUse } from "./schemas";
import { dialectOf, type Session } from "./session";

/**
 * Checks CREATE STREAM or CREATE TABLE without changing anything. The draft's `complete` creates the topic and registers its
 * schemas. Columns that the statement omits come from the change events (with CHANGE_FORMAT) or from the schema registry.
 */
export async function draftSource(statement: CreateSource, text: string, session: Session): Promise<Draft> {
  const { catalog, ports, properties = {} } = session;
  const { name, sourceKind: kind, readOnly } = statement;
  const { at } = name;
  const { existing, skipped } = precedentOf(statement, session);
  if (skipped) return skipped;
  if (readOnly && statement.orReplace) throw new SqlError("CREATE SOURCE does not support OR REPLACE.", at);
  const clause = new WithClause(statement);
  const topic = clause.topic();
  if (topic === undefined) throw new SqlError("The statement needs KAFKA_TOPIC in its WITH clause.", at);
  const written = changeFormatOf(statement, clause);
  const changeFormat = written && dialectOf(session) ? { ...written, rejectsMicros: true as const } : written;
  const preset = changeFormat && ({ name: "JSON" } as const);
  const [keyFormat, valueFormat] = [
    formatOf("KEY", clause, properties, preset),
    formatOf("VALUE", clause, properties, preset),
  ];
  const declared = declaredColumns(statement.columns, kind, catalog.types, { isCaptured: changeFormat !== undefined });

  const found = await ports.topics.describe(topic);
  const requested = requestedShape(clause, topic, found);
  if (!found && requested.partitions === undefined) {
    const suggestion = nearest(topic, await ports.topics.list());
    throw new SqlError(
      `Topic ${topic} does not exist. ${changeFormat ? "A connector creates it with the first row. For an empty table, declare the columns and set PARTITIONS." : "Set PARTITIONS to create it."}`,
      clause.at("KAFKA_TOPIC"),
      suggestion,
    );
  }

  const captured = changeFormat && (await capturedColumns({ kind, topic, changeFormat }, declared, session));
  // A bare value is a single column that is serialized without a record around it.
  const isBareValue = wrapsSingleValue(valueFormat, clause, properties) === false;
  const withExistingColumns = (columns: NonNullable<typeof captured>["columns"]) =>
    existing?.changeFormat && declared.length === 0 ? afterColumnsOf(existing, columns) : columns;
  const columns = captured
    ? withExistingColumns(captured.columns)
    : await withRegisteredColumns(
        declared,
        { keyFormat, valueFormat, isBareValue },
        { topic, registry: ports.registry, at },
      );
  const names = new Set<string>();
  for (const column of columns) claimColumnName({ text: column.name, at }, names);

  const shape = found ?? { partitions: requested.partitions!, replicas: requested.replicas ?? 1 };
  const parts = { name: name.text, kind, topic, ...shape, columns, keyFormat, valueFormat, readOnly, statement: text };
  const format = changeFormat && { ...changeFormat, keySinceMs: captured!.keySinceMs, database: captured!.database };
  const defined = defineSource({ ...parts, changeFormat: format, window: clause.window() }, clause, properties, at);
  const source = dialectOf(session) ? await exactSource(defined, ports, existing) : defined;
  if (existing) {
    checkReplacement(existing, source, at);
    checkHasNoQuery(existing, session, statement);
  }
  const create = await planStorage(source, session, {
    clause,
    newTopic: found ? undefined : requested,
    at,
  });
  if (found) await warnOfDeclaration(source, session);
  const plan = await choosePlan([source], session);
  const changeOf = (created: Source): CatalogChange =>
    readOnly && kind === "TABLE" && !created.window
      ? sourceTableChange(created, plan)
      : { kind: "createSource", source: created, replaces: existing?.statement };
  return { change: changeOf(source), complete: async () => changeOf(await create()) };
}

async function withRegisteredColumns(
  declared: readonly Column[],
  {
    keyFormat,
    valueFormat,
    isBareValue,
  }: Pick<Source, "keyFormat" | "valueFormat"> & { readonly isBareValue: boolean },
  use: Pick<SchemaUse, "topic" | "registry" | "at">,
): Promise<Column[]> {
  const { topic, at } = use;
  const keys = await columnsFromRegistry(
    { ...use, role: "key", format: keyFormat },
    declared,
    formatTraits[keyFormat.name].canUnwrap,
  );
  const values = await columnsFromRegistry({ ...use, role: "value", format: valueFormat }, declared, isBareValue);
  const columns = [...keys, ...declared, ...values];
  if (columnsOf({ columns }, "value").length === 0 && hasSchemas(valueFormat)) {
    throw new SqlError(
      `The registry has no subject ${subjectOf(topic, "value")}. Register a schema, or declare the columns.`,
      at,
    );
  }
  if (columns.length === 0)
    throw new SqlError(`Declare the columns, because the ${valueFormat.name} format has no schema.`, at);
  return columns;
}

/** The columns of a role for which the statement declares none. A schema that is named by its id keeps the case of its names. */
async function columnsFromRegistry(use: SchemaUse, declared: readonly Column[], isBare: boolean): Promise<Column[]> {
  const { role, format, at } = use;
  if (declared.some((column) => column.role === role)) {
    if (format.schemaId === undefined) return [];
    throw new SqlError(
      `${role.toUpperCase()}_SCHEMA_ID defines the ${role} columns, so the statement cannot declare them.`,
      at,
    );
  }
  const schema = hasSchemas(format) ? await registeredSchema(use) : undefined;
  const columns = schema ? columnsOfSchema(schema, use, isBare) : [];
  return format.schemaId === undefined ? inUpperCase(columns) : columns;
}

/** CREATE SOURCE TABLE also starts a query, which keeps the rows of the table in a store for pull queries. */
function sourceTableChange(table: Source, plan: PlanChoices): CatalogChange {
  const select = `SELECT * FROM ${quoteName(table.name)};`;
  const { statement } = table;
  return {
    kind: "createQuery",
    query: { kind: "SOURCE", statement, select, sink: table, sources: [table], types: [], properties: {}, plan },
  };
}

function checkHasNoQuery(source: Source, { catalog }: Session, { name }: Pick<CreateSource, "name">): void {
  const query = materializerOf(catalog, source.name);
  if (query)
    throw new SqlError(
      `Query ${query.id} defines ${quoteName(source.name)}. Use CREATE OR REPLACE … AS SELECT.`,
      name.at,
    );
}

/** Checks ALTER … ADD COLUMN. The draft registers a schema with the added columns when it is completed. */
export async function draftAlteration(
  statement: StatementOf<"alterSource">,
  old: Source,
  text: string,
  session: Session,
): Promise<Draft> {
  const { at } = statement.name;
  if (old.readOnly) throw new SqlError(`${quoteName(old.name)} is read-only, and cannot be altered.`, at);
  checkHasNoQuery(old, session, statement);
  const constrained = statement.addColumns.find(({ constraint }) => constraint !== undefined);
  if (constrained) throw new SqlError("ALTER can only add value columns.", constrained.at);
  if (old.valueFormat.unwrapped)
    throw new SqlError(`The values of ${quoteName(old.name)} are bare, so they hold only one column.`, at);
  const columns = declaredColumns(statement.addColumns, old.kind, session.catalog.types, {
    earlier: old.columns,
    isCaptured: old.changeFormat !== undefined,
  });
  checkRowSize(columns, at);
  const valueFormat = { ...old.valueFormat, schemaId: undefined };
  checkFormat("VALUE", valueFormat, columnsOf({ columns }, "value"), at);
  const source = { ...old, columns, valueFormat, statement: `${old.statement}\n${text}` };
  const register = await planSchemas(source, session.ports.registry, false, at);
  const changeOf = (altered: Source): CatalogChange => ({
    kind: "createSource",
    source: altered,
    replaces: old.statement,
  });
  return { change: changeOf(source), complete: async () => changeOf(await register(source)) };
}
