// Plug-ins and validation. Sources: ConnectorPluginsResource, and Debezium's REST extension.
import { errorKindOf, type Properties } from "@moldau/connect";
import { commonKeys, type KeyInfo, type PluginInfo, type Validation } from "@moldau/connect-tasks";
import { HttpError } from "@moldau/services-kit";
import { pluginOf } from "../herder/services";
import { type Call, flagOf, type WorkerRoute } from "../http/call";
import { configOf, settingsBody } from "../http/request-bodies";
import { submit, validate } from "../http/submitted-config";
import { HIDDEN } from "../security/secrets";

const debeziumClasses: ReadonlyMap<string, string> = new Map([
  ["postgres", "io.debezium.connector.postgresql.PostgresConnector"],
  ["mysql", "io.debezium.connector.mysql.MySqlConnector"],
  ["mariadb", "io.debezium.connector.mariadb.MariaDbConnector"],
]);

export const pluginRoutes: readonly WorkerRoute[] = [
  { method: "GET", path: "/connector-plugins", handle: list },
  { method: "GET", path: "/connector-plugins/:plugin/config", handle: definitions },
  { method: "PUT", path: "/connector-plugins/:plugin/config/validate", isReadOnly: true, handle: validateConfig },
  { method: "PUT", path: "/debezium/:database/validate/connection", isReadOnly: true, handle: validateConnection },
];

const isConnector = (plugin: PluginInfo): plugin is PluginInfo & { kind: "source" | "sink" } =>
  plugin.kind === "source" || plugin.kind === "sink";

async function list(call: Call): Promise<unknown> {
  const plugins = await call.herder.runtime.plugins();
  const shown = flagOf(call, "connectorsOnly", true) ? plugins.filter(isConnector) : plugins;
  return shown.flatMap(({ name, kind, version, convertsHeaders }) =>
    (convertsHeaders ? [kind, "header_converter"] : [kind]).map((type) => ({ class: name, type, version })),
  );
}

async function definitions({ herder, params }: Call): Promise<unknown> {
  const plugin = await herder.runtime.plugin(params.plugin!).catch((error: Error) => {
    throw errorKindOf(error) === "config" ? new HttpError(404, error.message) : error;
  });
  const keys = [...(isConnector(plugin) ? commonKeys(plugin.kind) : []), ...plugin.keys];
  return definitionViews([...new Map(keys.map((key) => [key.name, key])).values()]);
}

async function validateConfig(call: Call): Promise<unknown> {
  const { herder, params } = call;
  const given = configOf(settingsBody(call.body));
  const plugin = await herder.runtime.plugin(params.plugin!);
  const className = given["connector.class"];
  if (className !== undefined && (await pluginOf(herder, given))?.name !== plugin.name) {
    throw new HttpError(400, `Included connector type ${className} does not match request type ${params.plugin}`);
  }
  return validationView(plugin, await validate(call, await submit(call, { "connector.class": plugin.name, ...given })));
}

async function validateConnection(call: Call): Promise<unknown> {
  const className = debeziumClasses.get(call.params.database!);
  if (className === undefined) throw new HttpError(404, "HTTP 404 Not Found");
  // The connection is tested before the user has chosen these.
  const placeholders: Properties = {
    name: "connection-test",
    "topic.prefix": "connection-test",
    "connector.class": className,
  };
  const { keys } = await validate(call, await submit(call, { ...placeholders, ...configOf(settingsBody(call.body)) }));
  const validationResults = keys.flatMap(({ name, errors }) => errors.map((message) => ({ property: name, message })));
  return { status: validationResults.length === 0 ? "VALID" : "INVALID", validationResults };
}

function validationView({ name }: PluginInfo, { keys, errors }: Validation) {
  const defined = definitionViews(keys.flatMap(({ definition }) => definition ?? []));
  const byName = new Map(defined.map((definition) => [definition.name, definition]));
  return {
    name,
    error_count: errors.length,
    groups: [...new Set(defined.flatMap(({ group }) => group ?? []))],
    configs: keys.map((key) => ({
      definition: byName.get(key.name) ?? null,
      value: {
        name: key.name,
        value: key.value,
        recommended_values: key.recommendedValues,
        errors: key.errors,
        visible: true,
        // Not in Kafka, so it is left out unless there are any.
        warnings: key.warnings.length > 0 ? key.warnings : undefined,
      },
    })),
  };
}

function definitionViews(keys: readonly KeyInfo[]) {
  const countsByGroup = new Map<string | undefined, number>();
  return keys.map((key) => {
    const { name, type, group, required = false, importance = required ? "high" : "medium" } = key;
    countsByGroup.set(group, (countsByGroup.get(group) ?? 0) + 1);
    const order = group === undefined ? -1 : countsByGroup.get(group)!;
    return {
      name,
      type: type.toUpperCase(),
      required,
      default_value: shownDefault(key),
      importance: importance.toUpperCase(),
      documentation: key.documentation ?? "",
      group: group ?? null,
      order_in_group: order,
      width: "NONE",
      display_name: name,
      dependents: [],
    };
  });
}

function shownDefault(key: KeyInfo): string | null {
  if (key.default === undefined) return null;
  return key.type === "password" ? HIDDEN : String(key.default);
}
