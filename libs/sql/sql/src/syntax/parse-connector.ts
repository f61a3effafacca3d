// The statements about Kafka Connect. Each function starts after the statement's first keyword.
import type { ConnectorStatement, Property } from "./ast";
import { type Cursor, isToken } from "./cursor";
import { tokensOf } from "./lexer";

export function createConnector(cursor: Cursor, withClause: (cursor: Cursor) => Property[]): ConnectorStatement {
  const type = cursor.expectOneOf("SOURCE", "SINK");
  cursor.expect("CONNECTOR");
  const ifNotExists = cursor.acceptPhrase("IF", "NOT", "EXISTS");
  const name = cursor.name("the name of a connector");
  if (!cursor.sees("WITH")) cursor.expect("WITH");
  return { kind: "createConnector", type, name, ifNotExists, properties: withClause(cursor) };
}

export function dropConnector(cursor: Cursor): ConnectorStatement {
  cursor.expect("CONNECTOR");
  const ifExists = cursor.acceptPhrase("IF", "EXISTS");
  return { kind: "dropConnector", name: cursor.name("the name of a connector"), ifExists };
}

export function showConnectors(cursor: Cursor): ConnectorStatement {
  if (cursor.accept("CONNECTOR", "PLUGINS")) return { kind: "showConnectorPlugins" };
  const type = cursor.acceptOneOf("SOURCE", "SINK");
  cursor.expect("CONNECTORS");
  return { kind: "showConnectors", type };
}

/** Whether a statement is a CREATE CONNECTOR, even a misspelled one. Its text may have secrets, and must not be kept. */
export function createsConnector(text: string): boolean {
  let index = 0;
  for (const token of tokensOf(text)) {
    if (
      index++ > 4 ||
      ["DROP", "SHOW", "LIST", "DESCRIBE", "SELECT", "STREAM", "TABLE"].some((word) => isToken(token, word))
    )
      break;
    if (isToken(token, "CONNECTOR")) return true;
  }
  return false;
}
