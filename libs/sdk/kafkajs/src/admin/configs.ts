import type { Admin, ConfigEntry, ConfigResourceName, ConfigResourceType } from "@moldau/client";
import {
  type ConfigAdmin,
  type ConfigEntries,
  ConfigResourceTypes,
  ConfigSource,
  type ConfigSynonyms,
  type DescribeConfigResponse,
  type IResourceConfig,
  type ResourceConfigQuery,
} from "../api";
import { ensure, ensureArray, isString } from "../arguments";
import type { Session } from "../session";
import { SUCCESS } from "./requests";

/** `ownSource` marks the keys that are set on the resource itself. Logger levels have no default to return to. */
const KINDS = new Map<ConfigResourceTypes, { type: ConfigResourceType; ownSource?: number }>([
  [ConfigResourceTypes.TOPIC, { type: "topic", ownSource: ConfigSource.TOPIC_CONFIG }],
  [ConfigResourceTypes.BROKER, { type: "broker", ownSource: ConfigSource.DYNAMIC_BROKER_CONFIG }],
  [ConfigResourceTypes.BROKER_LOGGER, { type: "broker-logger" }],
]);

export function configAdmin(session: Session): ConfigAdmin {
  return {
    async describeConfigs({ resources, includeSynonyms }) {
      ensureResources(resources);
      ensureEach(resources, "configNames", (names) => Array.isArray(names ?? []));
      const described = resources.map(async (resource) => {
        const { configNames } = resource;
        const entries = await session.use(({ admin }) => admin.describeConfigs(nameOf(resource)));
        const wanted = entries.filter(({ name }) => !configNames?.length || configNames.includes(name));
        return { configEntries: wanted.map((entry) => entryOf(entry, includeSynonyms)), ...resultOf(resource) };
      });
      // kafkajs declares further fields, but does not return them.
      return { resources: await Promise.all(described) } as DescribeConfigResponse;
    },

    async alterConfigs({ resources, validateOnly }) {
      ensureResources(resources);
      ensureEach(resources, "configEntries", Array.isArray);
      for (const resource of resources) {
        const isValid = resource.configEntries.every(({ name, value }) => isString(name) && isString(value));
        ensure(isValid, `Invalid resource config value: ${JSON.stringify(resource)}`);
      }
      await session.use(({ admin }) =>
        Promise.all(resources.map((each) => replace(admin, each, Boolean(validateOnly)))),
      );
      return { resources: resources.map(resultOf) };
    },
  };
}

/** kafkajs sends AlterConfigs, which replaces all keys. The client has only its incremental successor (KIP-339). */
async function replace(admin: Admin, resource: IResourceConfig, validateOnly: boolean): Promise<void> {
  const { ownSource } = KINDS.get(resource.type)!;
  const changes = new Map<string, string | null>();
  for (const { name, source } of await admin.describeConfigs(nameOf(resource))) {
    if (source === ownSource) changes.set(name, null);
  }
  for (const { name, value } of resource.configEntries) changes.set(name, value);
  await admin.alterConfigs(nameOf(resource), Object.fromEntries(changes), { validateOnly });
}

function ensureResources(resources: readonly ResourceConfigQuery[]): void {
  ensureArray(resources, "resources array");
  ensure(resources.length > 0, "Resources array cannot be empty");
  ensureEach(resources, "type", (type) => KINDS.has(type));
  ensureEach(resources, "name", (name) => isString(name) && name !== "");
}

function ensureEach<Resource, Field extends keyof Resource & string>(
  resources: readonly Resource[],
  field: Field,
  isValid: (value: Resource[Field]) => boolean,
): void {
  for (const each of resources) {
    ensure(isValid(each[field]), `Invalid resource ${field} ${String(each[field])}: ${JSON.stringify(each)}`);
  }
}

function nameOf({ type, name }: ResourceConfigQuery): ConfigResourceName {
  return { type: KINDS.get(type)!.type, name };
}

function resultOf({ type, name }: ResourceConfigQuery) {
  return { resourceType: type, resourceName: name, ...SUCCESS };
}

function entryOf(entry: ConfigEntry, includeSynonyms: boolean): ConfigEntries {
  const { readOnly, isDefault, sensitive: isSensitive } = entry;
  const configSynonyms = includeSynonyms ? entry.synonyms.map(settingOf) : [];
  return { ...settingOf(entry), readOnly, isDefault, isSensitive, configSynonyms };
}

function settingOf({ name, value, source }: ConfigEntry["synonyms"][number]): ConfigSynonyms {
  return { configName: name, configValue: value!, configSource: source };
}
