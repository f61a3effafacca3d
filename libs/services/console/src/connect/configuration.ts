import type { ConnectorAction, ConnectorConfig, ConnectorKey, DryRun } from "@moldau/console-api";
import { connectorPath, pluginPath } from "@moldau/http-client";
import { HttpError, type Method, validateInput } from "@moldau/services-kit";
import { nullable, stringEnum, stringMap, Type } from "@moldau/validation";
import type { Readers, Runners } from "../pages/page";
import {
  connectorErrorOf,
  type Definition,
  type Overview,
  type RecordError,
  segment,
  type Validation,
} from "./worker-api";

/** Kafka's limit for a request. The worker may have to test a connection, or wait for a rebalance. */
const RUN_TIMEOUT_MS = 90_000;

const actions: Record<ConnectorAction, [Method, path: string]> = {
  pause: ["PUT", "/pause"],
  resume: ["PUT", "/resume"],
  restart: ["POST", "/restart?includeTasks=true"],
  delete: ["DELETE", ""],
};

const config = stringMap(Type.String());
const configInput = Type.Object({ config });
const saveInput = Type.Object({ config, before: nullable(config) });
const nameInput = Type.Object({ name: segment });
const classInput = Type.Object({ "connector.class": segment });
const keysInput = Type.Object({ className: segment });
const controlInput = Type.Object({ name: segment, action: stringEnum(["pause", "resume", "restart", "delete"]) });

export const connectorConfigReads: Readers<"connector-plugins" | "connector-keys"> = {
  async "connector-plugins"(_, { connect }) {
    const plugins = await connect.json<{ class: string; type: string }[]>("/connector-plugins");
    return plugins.map((plugin) => ({ className: plugin.class, type: plugin.type }));
  },

  async "connector-keys"(input, { connect }) {
    const definitions = await connect.json<Definition[]>(
      `${pluginPath(validateInput(keysInput, input).className)}/config`,
    );
    return definitions.map((definition) => keyOf(definition.name, definition));
  },
};

export const connectorRuns: Runners = {
  async "validate-connector"(input, { connect }) {
    const { config } = validateInput(configInput, input);
    const path = `${pluginPath(validateInput(classInput, config)["connector.class"])}/config/validate`;
    const { configs } = await connect.json<Validation>(path, request("PUT", config));
    return configs.map(({ definition, value: { name, recommended_values: values, errors, warnings = [] } }) => ({
      ...keyOf(name, definition),
      values,
      errors,
      warnings,
    }));
  },

  async "dry-run-connector"(input, { connect }) {
    const { config } = validateInput(configInput, input);
    const { records, errors } = await connect.json<Pick<DryRun, "records"> & { errors: RecordError[] }>(
      `${connectorPath(validateInput(nameInput, config).name)}/dry-run`,
      request("POST", config),
    );
    return { records, errors: errors.map(connectorErrorOf) };
  },

  async "save-connector"(input, { connect }) {
    const { config, before } = validateInput(saveInput, input);
    const { name } = validateInput(nameInput, config);
    if (before === null) {
      await connect.json("/connectors", request("POST", { name, config }));
      return;
    }
    // Connect's API has no conditional update, so the console compares the configurations itself.
    const changed = changedKeys(before, (await connect.json<Overview["info"]>(connectorPath(name))).config);
    if (changed.length > 0)
      throw new HttpError(
        409,
        `another edit has changed ${changed.join(", ")} since this form was opened, and saving would undo it; reload the page, and repeat your edit`,
      );
    await connect.json(`${connectorPath(name)}/config`, request("PUT", config));
  },

  async "control-connector"(input, { connect }) {
    const { name, action } = validateInput(controlInput, input);
    const [method, path] = actions[action];
    await connect.json(connectorPath(name) + path, request(method));
  },
};

function changedKeys(before: ConnectorConfig, now: ConnectorConfig): string[] {
  return Object.keys({ ...before, ...now }).filter((key) => before[key] !== now[key]);
}

function request(method: Method, body?: object) {
  return { method, body, signal: AbortSignal.timeout(RUN_TIMEOUT_MS) };
}

/** A key without a definition is one about which a validation reports a problem. */
function keyOf(name: string, definition: Definition | null): ConnectorKey {
  return {
    name,
    type: definition?.type.toLowerCase() ?? "string",
    documentation: definition?.documentation ?? "",
    group: definition?.group ?? null,
    defaultValue: definition?.default_value ?? null,
    isRequired: definition?.required ?? false,
    isImportant: definition?.importance === "HIGH",
    values: [],
    errors: [],
    warnings: [],
  };
}
