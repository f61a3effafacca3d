import type { Statement } from "@moldau/sql";
import { isCommand } from "@moldau/sql-engine";
import type { TransientQueries } from "@moldau/sql-queries";
import { createCapturedTables } from "../connectors/capture-statement";
import * as connectors from "../connectors/connector-statements";
import { assertSchema, assertTopic } from "./assertions";
import { describeFunction, describeSource, describeSources } from "./describe";
import { explainQuery, explainStatement } from "./explain";
import { runCommand } from "./run-command";
import { show } from "./show";
import type { Entity, StatementContext } from "./statement-context";

/** Whether only the leader can run the statement. A push query is terminated on the server that runs it. */
export function needsLeader(statement: Statement, pushQueryIds: readonly string[]): boolean {
  const id = statement.kind === "controlQuery" ? statement.queryId?.text.toUpperCase() : undefined;
  if (statement.kind === "createCapturedTables") return true;
  return isCommand(statement) && !pushQueryIds.some((each) => each.toUpperCase() === id);
}

/** Resolves with undefined for a statement without a result. @throws NotLeader */
export async function runStatement(
  statement: Statement,
  context: StatementContext,
  transient: TransientQueries,
): Promise<Entity | undefined> {
  switch (statement.kind) {
    case "insertValues": {
      const warnings = await transient.insertValues(statement, context.caller, context.properties);
      return warnings.length === 0 ? undefined : { "@type": "warning_entity", message: warnings.join(" ") };
    }
    case "show":
      return show(statement, context, transient);
    case "describeSource":
      return describeSource(statement, context);
    case "describeSources":
      return describeSources(statement, context);
    case "describeFunction":
      return describeFunction(statement, context);
    case "explain":
      return explainStatement(statement.statement, context);
    case "explainQuery":
      return explainQuery(statement, context, transient);
    case "assertTopic":
      return assertTopic(statement, context);
    case "assertSchema":
      return assertSchema(statement, context);
    case "createConnector":
      return connectors.createConnector(statement, context);
    case "createCapturedTables":
      return createCapturedTables(statement, context);
    case "dropConnector":
      return connectors.dropConnector(statement, context);
    case "describeConnector":
      return connectors.describeConnector(statement, context);
    case "showConnectors":
      return connectors.showConnectors(statement, context);
    case "showConnectorPlugins":
      return connectors.showConnectorPlugins(context);
    case "controlQuery": {
      const id = statement.queryId?.text.toUpperCase();
      const push = transient.list(context.caller).filter((query) => id === undefined || query.id.toUpperCase() === id);
      if (statement.action !== "TERMINATE") return runCommand(statement, context);
      // TERMINATE ALL ends both kinds of query. An id names either a push query of this server, or a persistent query.
      const stored = id === undefined || push.length === 0 ? await runCommand(statement, context) : undefined;
      for (const query of push) transient.terminate(query.id, context.caller);
      return stored ?? { "@type": "terminateQuery", queryId: push[0]!.id, wasTerminated: true };
    }
    default:
      return runCommand(statement, context);
  }
}
