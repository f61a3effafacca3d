// The statements about connectors, with the results of ksqlDB's ConnectExecutor and its siblings. Connect stores them.
import { remainingSlotWarning } from "@moldau/extensions";
import { connectorPath } from "@moldau/http-client";
import { HttpError } from "@moldau/services-kit";
import { quoteName, SqlError, type StatementOf } from "@moldau/sql";
import { describeTopicSources } from "../statements/describe";
import { byName } from "../statements/entities";
import type { Entity, StatementContext } from "../statements/statement-context";
import { ConnectError, type ConnectRequest } from "./connect-client";
import { configOf, maskConfig, maskMessage } from "./secrets";

interface ConnectorInfo {
  readonly name: string;
  readonly type: string;
  readonly config: Readonly<Record<string, string>>;
}

interface ConnectorStatus {
  readonly type: string;
  readonly connector: { readonly state: string };
  readonly tasks: readonly { readonly state: string }[];
}

export async function createConnector(
  statement: StatementOf<"createConnector">,
  context: StatementContext,
): Promise<Entity> {
  const { name, ifNotExists, type } = statement;
  const config = configOf(statement);
  const exists = (): Entity => {
    const message = `Connector ${quoteName(name.text)} already exists.`;
    if (ifNotExists) return { "@type": "warning_entity", message };
    throw new SqlError(`${message} Drop it first, or add IF NOT EXISTS.`);
  };
  if (!("connector.class" in config)) {
    throw new SqlError("The property 'connector.class' is missing. SHOW CONNECTOR PLUGINS lists the classes.");
  }
  if ((config.name ?? name.text) !== name.text) {
    throw new SqlError(`The property 'name' differs from the connector's name ${quoteName(name.text)}. Remove it.`);
  }
  if ((await find({ path: pathOf(name.text) }, context)) !== undefined) return exists();
  let info: ConnectorInfo;
  try {
    info = await send({ method: "POST", path: "/connectors", body: { name: name.text, config } }, context);
  } catch (error) {
    if (!(error instanceof ConnectError)) throw error;
    if (error.connectStatus === 409 && error.message.includes("already exists")) return exists();
    throw new HttpError(error.code, `Connect has rejected the connector: ${maskMessage(error.message, config)}`);
  }
  if (info.type === (type === "SINK" ? "source" : "sink")) {
    context.warn(`The connector was created as a ${info.type} connector, because its class is one.`);
  }
  return { "@type": "connector_info", info: { ...info, config: maskConfig(info.config) } };
}

export async function dropConnector(
  { name, ifExists }: StatementOf<"dropConnector">,
  context: StatementContext,
): Promise<Entity> {
  const info = await find<ConnectorInfo>({ path: pathOf(name.text) }, context).catch(() => undefined);
  const deleted = await find({ method: "DELETE", path: pathOf(name.text) }, context);
  const slot = remainingSlotWarning(info?.body.config ?? {});
  if (slot) context.warn(`The connector is deleted, but ${slot}.`);
  if (deleted !== undefined) return { "@type": "drop_connector", connectorName: name.text };
  if (ifExists) return { "@type": "warning_entity", message: `Connector ${quoteName(name.text)} does not exist.` };
  throw unknownConnector(name);
}

export async function showConnectors(
  { type }: StatementOf<"showConnectors">,
  context: StatementContext,
): Promise<Entity> {
  type Expanded = Record<string, { info: ConnectorInfo; status?: ConnectorStatus }>;
  const all = await send<Expanded>({ path: "/connectors?expand=info&expand=status" }, context);
  const connectors = Object.entries(all)
    .map(([name, { info, status }]) => ({
      name,
      type: info.type,
      className: info.config["connector.class"],
      state: status === undefined ? "UNASSIGNED" : summaryOf(status),
    }))
    .filter((connector) => type === undefined || connector.type === type.toLowerCase());
  return { "@type": "connector_list", connectors: connectors.sort(byName) };
}

export async function showConnectorPlugins(context: StatementContext): Promise<Entity> {
  const plugins = await send<{ class: string; type: string; version?: string }[]>(
    { path: "/connector-plugins" },
    context,
  );
  const connectorsPlugins = plugins.map(({ class: className, type, version }) => ({ className, type, version }));
  return { "@type": "connector_plugins_list", connectorsPlugins };
}

export async function describeConnector(
  { name }: StatementOf<"describeConnector">,
  context: StatementContext,
): Promise<Entity> {
  const path = pathOf(name.text);
  const [info, status, active] = await Promise.all([
    find<ConnectorInfo>({ path }, context),
    find<ConnectorStatus>({ path: `${path}/status` }, context),
    // A worker may have topic tracking disabled.
    find<Record<string, { topics: string[] }>>({ path: `${path}/topics` }, context).catch(({ message }: Error) =>
      context.warn(`The connector's topics are unknown: ${message}`),
    ),
  ]);
  if (info === undefined) throw unknownConnector(name);
  const { type, config } = info.body;
  const topics = active?.body[name.text]?.topics ?? [];
  return {
    "@type": "connector_description",
    connectorClass: config["connector.class"],
    // A new connector has no status until a worker has started it.
    status: status?.body ?? { name: name.text, type, connector: { state: "UNASSIGNED", worker_id: "" }, tasks: [] },
    sources: await describeTopicSources(topics, context),
    topics,
  };
}

/** As in ksqlDB, a running connector of which no task runs is in the state WARNING. */
function summaryOf({ connector: { state }, tasks }: ConnectorStatus): string {
  if (state !== "RUNNING") return state;
  const running = tasks.filter((task) => task.state === "RUNNING").length;
  return `${tasks.length > 0 && running === 0 ? "WARNING" : state} (${running}/${tasks.length} tasks RUNNING)`;
}

function send<Body>(request: ConnectRequest, context: StatementContext): Promise<Body> {
  return context.node.connect.send(request, context);
}

/** Undefined if Connect responds with 404. */
async function find<Body>(request: ConnectRequest, context: StatementContext): Promise<{ body: Body } | undefined> {
  try {
    return { body: await send(request, context) };
  } catch (error) {
    if (error instanceof ConnectError && error.connectStatus === 404) return undefined;
    throw error;
  }
}

function pathOf(name: string): string {
  // A server would resolve these as steps in the path.
  if (/^\.\.?$/.test(name)) throw new SqlError(`A connector cannot be named ${quoteName(name)}.`);
  return connectorPath(name);
}

function unknownConnector({ text, at }: StatementOf<"dropConnector">["name"]): SqlError {
  return new SqlError(`Connector ${quoteName(text)} does not exist. A name in lower case needs backticks.`, at);
}
