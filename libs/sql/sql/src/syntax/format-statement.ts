import { quoteName, quoteString } from "@moldau/sql-catalog";
import type * as Ast from "./ast";
import {
  formatExpression,
  formatExpressions,
  formatNamedColumns,
  formatOrder,
  formatRelation,
  formatSelectItem,
  formatTypeNode,
  formatViewQuery,
  words,
} from "./format-expression";

/** The statement on one line, with its semicolon. Parsing the text gives the same tree. */
export function formatStatement(statement: Ast.Statement): string {
  return `${body(statement)};`;
}

const name = ({ text }: Ast.Name) => quoteName(text);
const duration = (prefix: string, value?: Ast.Duration) => value && words(prefix, `${value.amount} ${value.unit}`);
const number = (prefix: string, value?: number) => value !== undefined && `${prefix} ${value}`;
const list = <T>(items: readonly T[], format: (item: T) => string) =>
  items.length > 0 && `(${items.map(format).join(", ")})`;

function body(node: Ast.Statement): string {
  switch (node.kind) {
    case "query":
      return query(node);
    case "createSource":
      return words("CREATE", node.orReplace && "OR REPLACE", node.readOnly && "SOURCE", definition(node));
    case "createAsSelect":
      return words("CREATE", node.orReplace && "OR REPLACE", definition(node), "AS", query(node.query));
    case "createView":
      return words(
        "CREATE",
        node.orReplace && "OR REPLACE",
        "VIEW",
        node.ifNotExists && "IF NOT EXISTS",
        formatNamedColumns(node),
        properties(node.properties),
        "AS",
        formatViewQuery(node.query),
      );
    case "insertSelect":
      return words("INSERT INTO", name(node.target), properties(node.properties), query(node.query));
    case "insertValues":
      return words("INSERT INTO", row(node, "VALUES"));
    case "alterSource": {
      const additions = node.addColumns.map((added) => `ADD COLUMN ${column(added)}`).join(", ");
      return words("ALTER", node.sourceKind, name(node.name), additions);
    }
    case "dropSource": {
      const { sourceKind, ifExists, deleteTopic } = node;
      return words(
        "DROP",
        node.isView ? "VIEW" : sourceKind,
        ifExists && "IF EXISTS",
        name(node.name),
        deleteTopic && "DELETE TOPIC",
        node.cascade && "CASCADE",
      );
    }
    case "createType":
      return words(
        "CREATE TYPE",
        node.ifNotExists && "IF NOT EXISTS",
        name(node.name),
        "AS",
        formatTypeNode(node.type),
      );
    case "dropType":
      return words("DROP TYPE", node.ifExists && "IF EXISTS", name(node.name));
    case "show":
      return words("SHOW", node.all && "ALL", node.listing, node.extended && "EXTENDED");
    case "describeSource":
      return words("DESCRIBE", name(node.name), node.extended && "EXTENDED");
    case "describeSources":
      return words("DESCRIBE", `${node.sourceKind}S`, node.extended && "EXTENDED");
    case "describeFunction":
      return `DESCRIBE FUNCTION ${name(node.name)}`;
    case "explain":
      return `EXPLAIN ${body(node.statement)}`;
    case "explainQuery":
      return `EXPLAIN ${name(node.queryId)}`;
    case "print":
      return words(
        `PRINT ${quoteString(node.topic.text)}`,
        node.fromBeginning && "FROM BEGINNING",
        number("INTERVAL", node.interval),
        number("LIMIT", node.limit),
      );
    case "controlQuery":
      return words(node.action, node.queryId ? name(node.queryId) : "ALL");
    case "set":
    case "alterSystem":
      return `${node.kind === "set" ? "SET" : "ALTER SYSTEM"} ${quoteString(node.name.text)} = ${quoteString(node.value)}`;
    case "unset":
      return `UNSET ${quoteString(node.name.text)}`;
    case "define":
      return `DEFINE ${name(node.name)} = ${quoteString(node.value)}`;
    case "undefine":
      return `UNDEFINE ${name(node.name)}`;
    case "runScript":
      return `RUN SCRIPT ${quoteString(node.path)}`;
    case "assertTopic":
      return words(
        node.exists ? "ASSERT" : "ASSERT NOT EXISTS",
        `TOPIC ${quoteString(node.topic.text)}`,
        properties(node.properties),
        duration("TIMEOUT", node.timeout),
      );
    case "assertSchema":
      return words(
        node.exists ? "ASSERT SCHEMA" : "ASSERT NOT EXISTS SCHEMA",
        node.subject && `SUBJECT ${quoteString(node.subject.text)}`,
        number("ID", node.id),
        duration("TIMEOUT", node.timeout),
      );
    case "assertValues":
      return node.tombstone ? `ASSERT NULL VALUES ${row(node, "KEY")}` : `ASSERT VALUES ${row(node, "VALUES")}`;
    case "assertSource":
      return `ASSERT ${definition(node.source)}`;
    case "createConnector":
      return words(
        `CREATE ${node.type} CONNECTOR`,
        node.ifNotExists && "IF NOT EXISTS",
        name(node.name),
        properties(node.properties),
      );
    case "createCapturedTables":
      return words(
        "CREATE",
        node.replaces && "OR REPLACE",
        "TABLES",
        node.ifNotExists && "IF NOT EXISTS",
        "FROM CAPTURE",
        name(node.capture),
      );
    case "dropConnector":
      return words("DROP CONNECTOR", node.ifExists && "IF EXISTS", name(node.name));
    case "describeConnector":
      return `DESCRIBE CONNECTOR ${name(node.name)}`;
    case "showConnectors":
      return words("SHOW", node.type, "CONNECTORS");
    case "showConnectorPlugins":
      return "SHOW CONNECTOR PLUGINS";
  }
}

function definition(node: Ast.CreateSource | Ast.CreateAsSelect): string {
  const columns = node.kind === "createSource" && list(node.columns, column);
  const ifNotExists = node.ifNotExists && "IF NOT EXISTS";
  return words(node.sourceKind, ifNotExists, name(node.name), columns, properties(node.properties));
}

function column(node: Ast.ColumnDefinition): string {
  const constraint = node.headerKey === undefined ? node.constraint : `HEADER(${quoteString(node.headerKey)})`;
  return words(name(node.name), formatTypeNode(node.type), constraint);
}

function properties(nodes: readonly Ast.Property[]): string | false {
  const key = ({ text }: Ast.Name) => (quoteName(text) === text ? text : quoteString(text));
  const entries = list(nodes, (property) => `${key(property.name)}=${property.value.text}`);
  return entries && `WITH ${entries}`;
}

function row(node: Ast.StatementOf<"insertValues" | "assertValues">, keyword: string): string {
  return words(name(node.target), list(node.columns, name), keyword, `(${formatExpressions(node.values)})`);
}

function query(node: Ast.Query): string {
  return words(
    node.distinct ? "SELECT DISTINCT" : "SELECT",
    node.select.map(formatSelectItem).join(", "),
    node.from && `FROM ${formatRelation(node.from)}`,
    node.joins.map(join).join(" "),
    node.window && formatWindow(node.window),
    node.where && `WHERE ${formatExpression(node.where)}`,
    node.groupBy.length > 0 && `GROUP BY ${formatExpressions(node.groupBy)}`,
    node.partitionBy.length > 0 && `PARTITION BY ${formatExpressions(node.partitionBy)}`,
    node.having && `HAVING ${formatExpression(node.having)}`,
    formatOrder(node.orderBy),
    node.emit && `EMIT ${node.emit}`,
    number("LIMIT", node.limit),
    number("OFFSET", node.offset),
  );
}

function join({ kind, right, within, on }: Ast.Join): string {
  return words(kind, "JOIN", formatRelation(right), within && formatWithin(within), "ON", formatExpression(on));
}

export function formatWithin({ before, after, grace }: Ast.Within): string {
  const [from, to] = [duration("", before), duration("", after)];
  return words("WITHIN", from === to ? from : `(${from}, ${to})`, duration("GRACE PERIOD", grace));
}

export function formatWindow(node: Ast.Window): string {
  const parts = [
    node.kind === "SESSION" ? duration("", node.gap) : duration("SIZE", node.size),
    node.kind === "HOPPING" && duration("ADVANCE BY", node.advance),
    duration("RETENTION", node.retention),
    duration("GRACE PERIOD", node.grace),
  ];
  return `WINDOW ${node.kind} (${parts.filter(Boolean).join(", ")})`;
}
