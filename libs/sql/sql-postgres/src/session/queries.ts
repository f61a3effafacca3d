// Plans the queries of one session. A prepared statement keeps only its text, because views can change between executions.
import {
  type Expression,
  formatRelationName,
  type FunctionRegistry,
  parseStandardQuery,
  pullContext,
  type RelationName,
  type Source,
  sourceNamesOf,
  type Span,
  SqlError,
  withRelations,
} from "@moldau/sql";
import { contextOf, type Session } from "@moldau/sql-engine";
import { type Input, StandardQuery } from "@moldau/sql-queries";
import { type Database, findSource, type Relation, relationOf, respelled } from "../catalog/database";
import { CATALOG_TYPES, SessionFunctions } from "../catalog/functions";
import { sourceOfTable, systemTableOf } from "../catalog/tables";
import type { Definitions } from "../definitions/definitions";
import { resultFieldOf, withColumnNames } from "../dialect/column-names";
import { swapCase } from "../dialect/names";
import { type Argument, constantOf } from "../dialect/parameters";
import { standInFor, typesAt } from "../dialect/stand-ins";
import type { StatementText } from "../dialect/statement-text";
import { translate } from "../dialect/translate";
import { PostgresError, statementErrorOf, valueErrorOf } from "../errors";
import type { PostgresHost } from "../host";
import { postgresTypeOf, type PostgresType, typeOfName } from "../types/postgres-types";
import type { Result } from "./portal";
import type { Identity } from "./startup";

export interface Client extends Identity {
  readonly user: string;
  readonly database: string;
  readonly processId: number;
}

export interface Parameters {
  readonly types: readonly PostgresType[];
  /** Absent if the query is only described. */
  readonly values?: readonly Argument[];
}

interface Planned {
  readonly plan: StandardQuery;
  readonly session: Session;
  readonly sql: string;
}

type ParameterOf = (number: number, at: Span) => Expression;

/** The functions that look up relations. */
const NEEDS_RELATIONS = /to_regclass|pg_get_viewdef|has_(?:table|schema)_privilege/i;
const CATALOG_REMEDY =
  "This port has only the catalogs that describe relations and their columns. For a tool that needs others, keep the views as tables in PostgreSQL with moldau view-copy create.";

export class Queries {
  private functions: FunctionRegistry | undefined;

  constructor(
    private readonly host: PostgresHost,
    private readonly client: Client,
    private readonly database: Database & { relations: readonly Relation[] },
    private readonly definitions: Pick<Definitions, "requireCommitted">,
  ) {}

  /** Infers the type of each untyped parameter from what it is compared or combined with. The default is text. */
  async inferTypes(text: StatementText, given: readonly (PostgresType | undefined)[]): Promise<PostgresType[]> {
    if (!given.includes(undefined)) return given as PostgresType[];
    const [types, likely] = [[...given], [...given]];
    /** The indexes of the parameters without a type, by their positions in the text. */
    const open = new Map<number, number>();
    const standIn: ParameterOf = (number, at) => {
      const known = typesAt(at);
      likely[number - 1] ??= known.likely;
      const type = (types[number - 1] ??= known.certain);
      if (!type) open.set(at.start, number - 1);
      return standInFor(type, at);
    };
    // The query is planned with dummy values. If that fails, it may still be valid with the real ones, and otherwise Bind
    // reports the error.
    const planned = await this.planWith(text, standIn).catch(() => undefined);
    const isOpen = (node: Expression) => node.kind === "literal" && open.has(node.at.start);
    for (const { at, type } of planned?.plan.expectedTypes(isOpen) ?? [])
      types[open.get(at.start)!] ??= postgresTypeOf(type);
    return types.map((type, index) => type ?? likely[index] ?? typeOfName("text")!);
  }

  async plan(text: StatementText, { types, values }: Parameters): Promise<Result> {
    const { plan, session, sql } = await this.planWith(text, (number, at) => {
      const type = types[number - 1];
      if (type) return values ? constantOf(values[number - 1]!, type, at) : standInFor(type, at);
      throw new PostgresError("undefined_parameter", `There is no parameter $${number}.`);
    });
    const { caller, authorization } = this.client;
    return {
      columns: plan.columns.map(resultFieldOf),
      produce: (sink, control) =>
        this.host.queries.runStandard(plan, { caller, authorization, session, sql, sink, control }),
    };
  }

  /**
   * Translates a statement from PostgreSQL's syntax, authorizes its relations, and plans it. `parameterOf` supplies each
   * parameter.
   */
  private async planWith(statement: StatementText, parameterOf: ParameterOf): Promise<Planned> {
    const { host, database } = this;
    const { caller } = this.client;
    const { text: sql, keepsPositions } = translate(statement);
    let readsCatalogs = false;
    try {
      const written = withColumnNames(parseStandardQuery(sql, parameterOf));
      const names = sourceNamesOf(written);
      const stored = names.filter(({ text }) => !systemTableOf(swapCase(text)));
      readsCatalogs = stored.length < names.length;
      await caller.confirm();
      // A name that this server does not know may have been created on another.
      const known = await host.session(caller);
      const isKnown = stored.every((name) => findSource(name, known.catalog.sources, database));
      const session = isKnown ? known : await host.latestSession(caller);
      const { sources, types } = session.catalog;
      if (readsCatalogs || NEEDS_RELATIONS.test(sql)) {
        const visible = await host.permitted(caller, "describe", sources.values());
        const readable = new Set(await host.permitted(caller, "read", visible));
        database.relations = visible.map((each) => ({ ...relationOf(each, sources), isReadable: readable.has(each) }));
      }
      const byName = new Map(names.map((name) => [formatRelationName(name), this.inputOf(name, sources)]));
      const inputs = [...new Map([...byName.values()].map((input) => [input.source.name, input])).values()];
      const query = withRelations(written, (name) => byName.get(formatRelationName(name))!.source.name);
      await host.authorize(
        caller,
        "READ",
        inputs.flatMap((input) => ("stored" in input ? input.stored.topic : [])),
      );
      const context = contextOf(
        {
          ...session,
          functions: (this.functions ??= new SessionFunctions(session.functions, database)),
          catalog: { ...session.catalog, types: new Map([...CATALOG_TYPES, ...types]) },
          // As in PostgreSQL, an expression that fails ends the query.
          log({ message }) {
            throw valueErrorOf(message);
          },
        },
        "standard",
      );
      return { plan: new StandardQuery(query, inputs, pullContext(context)), session, sql };
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      // A tool's query fails for a missing column, function or type of the catalogs as often as for a missing table.
      const reason = readsCatalogs ? `${error.reason} ${CATALOG_REMEDY}` : error.reason;
      if (!error.position || !keepsPositions) throw statementErrorOf({ reason });
      const { line, column } = error.position;
      const before = sql.split("\n", line - 1).reduce((sum, each) => sum + each.length + 1, statement.offset);
      throw statementErrorOf({ reason }, before + column);
    }
  }

  private inputOf(written: RelationName, sources: ReadonlyMap<string, Source>): Input {
    const { text, path = [text] } = written;
    const table = systemTableOf(swapCase(text));
    if (table) return { source: sourceOfTable(text, table), rows: table.rowsOf(this.database) };
    const stored = findSource(written, sources, this.database);
    this.definitions.requireCommitted(written);
    if (stored) return { source: respelled(stored), stored };
    const name = path.map(swapCase).join(".");
    const remedy = /^(?:pg_|information_schema\.)/.test(name)
      ? CATALOG_REMEDY
      : "Declare a topic as a stream or table with moldau sql.";
    throw new PostgresError("undefined_table", `The relation "${name}" does not exist. ${remedy}`);
  }
}
