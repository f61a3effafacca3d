// Config providers for connectors (KIP-297, KIP-993). Kafka's providers read everything unless they are restricted.
// A connector's configuration comes from a caller of the REST API, so here they read nothing unless it is allowed.
import { readFileSync, realpathSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { decodeFile, embeddedSecrets, PROVIDER_REFERENCE, type ProviderSources, provideSettings } from "@moldau/base";
import type { ConfigProblem, Properties } from "@moldau/connect";
import type { ResolvedConfig } from "@moldau/connect-tasks";
import { MISSING_SECRET } from "@moldau/extensions";
import { ownLoginOf } from "./connector-credentials";

export interface ResolveOptions {
  /** The worker's `config.providers` and the keys below it. */
  readonly providerKeys: ReadonlyMap<string, string>;
  readonly env: ProviderSources["env"];
  /** The keys of a converter that needs a schema registry and names none. */
  readonly defaultRegistry?: Properties | undefined;
}

/** With other names, text such as `${topic:x}` may be meant for a transform, and stays as it is. */
const USUAL_PROVIDERS = ["file", "env", "dir", "directory", "secrets"];
const REGISTRY_URL = "schema.registry.url";
const REGISTRY_CREDENTIALS = "basic.auth.";

/**
 * Replaces references such as `${file:PATH:KEY}`, adds the settings for the cluster's schema registry, and collects the
 * secrets that logs must hide. A reference that cannot be replaced stays, and is reported. No problem contains a provided
 * value.
 */
export function resolveConfig(
  given: Properties,
  options: ResolveOptions,
): { config: ResolvedConfig; problems: ConfigProblem[] } {
  // The placeholder must not be tried as a password, which could lock the account.
  const problems: ConfigProblem[] = Object.keys(given)
    .filter((key) => given[key]!.includes(MISSING_SECRET))
    .map((key) => ({ key, message: `${key}: its secret was not restored. Send the configuration with it again.` }));
  const secrets = new Set<string>();
  const resolveValue = (key: string, value: string): string =>
    value.replace(PROVIDER_REFERENCE, (reference) => {
      try {
        const provided = provide(reference, options);
        if (provided !== reference && provided !== "") secrets.add(provided);
        return provided;
      } catch (error) {
        problems.push({ key, message: `${key}: ${(error as Error).message}` });
        return reference;
      }
    });
  const resolved = Object.fromEntries(Object.entries(given).map(([key, value]) => [key, resolveValue(key, value)]));
  const properties = {
    ...registryDefaults(resolved, options.defaultRegistry),
    ...resolved,
    ...registryLogins(resolved, options.defaultRegistry),
  };
  for (const secret of embeddedSecrets(properties)) secrets.add(secret);
  return { config: { properties, secrets: [...secrets] }, problems };
}

function provide(reference: string, { providerKeys, env }: ResolveOptions): string {
  const name = reference.slice(2, reference.indexOf(":"));
  const prefix = `config.providers.${name}`;
  if (
    !providerKeys
      .get("config.providers")
      ?.split(",")
      .some((each) => each.trim() === name)
  ) {
    if (!USUAL_PROVIDERS.includes(name)) return reference;
    throw new Error(`cannot resolve ${reference}: the worker's config.providers does not list ${name}`);
  }
  const isEnv = providerKeys.get(`${prefix}.class`)?.trim().endsWith("EnvVarConfigProvider");
  const allowList = `${prefix}.param.${isEnv ? "allowlist.pattern" : "allowed.paths"}`;
  if (!/[^\s,]/.test(providerKeys.get(allowList) ?? "")) {
    throw new Error(`cannot resolve ${reference}: the worker's ${allowList} must allow it`);
  }
  // The reference is resolved like a setting of the worker, under the empty key.
  const { values, problems } = provideSettings(new Map([...providerKeys, ["", reference]]), {
    env,
    readFile: (path) => decodeFile(readFileSync(path)),
    resolvePath: (...parts) => withoutLinks(resolve(...parts)),
  });
  if (problems.has("")) throw new Error(problems.get(""));
  return values.get("")!;
}

/** Resolves the symbolic links in a path, because a link in an allowed folder must not lead out of it. */
function withoutLinks(path: string): string {
  try {
    return realpathSync.native(path);
  } catch {
    return dirname(path) === path ? path : join(withoutLinks(dirname(path)), basename(path));
  }
}

/** Returns the keys that point each converter without a `schema.registry.url` to the cluster's registry. */
function registryDefaults(properties: Properties, registry: Properties | undefined): Properties {
  if (registry === undefined) return {};
  // A connector with its own credentials for the cluster does not get the worker's for the registry.
  const hasOwnCredentials = Object.keys(properties).some((key) => key.endsWith(".override.sasl.jaas.config"));
  const entries = registryConvertersOf(properties).flatMap((converter) => {
    if (`${converter}.${REGISTRY_URL}` in properties) return [];
    const hasRegistryKeys = Object.keys(properties).some((key) => key.startsWith(`${converter}.schema.registry.`));
    return Object.entries(registry)
      .filter(([key]) => !(key.startsWith(REGISTRY_CREDENTIALS) && (hasOwnCredentials || hasRegistryKeys)))
      .map(([key, value]): [string, string] => [`${converter}.${key}`, value]);
  });
  return Object.fromEntries(entries);
}

/** A connector's own credentials go to the cluster's registry by default, and to another one only with `SASL_INHERIT`. */
function registryLogins(properties: Properties, registry: Properties | undefined): Properties {
  const login = ownLoginOf(properties);
  if (login === undefined) return {};
  const entries = registryConvertersOf(properties).flatMap((converter): [string, string][] => {
    const source = `${converter}.basic.auth.credentials.source`;
    const userInfo = `${converter}.basic.auth.user.info`;
    const hasOwnKeys = Object.keys(properties).some(
      (key) => key.startsWith(converter) && /\.(?:schema\.registry|basic\.auth|bearer\.auth)\./.test(key),
    );
    const isDefault = registry?.["basic.auth.user.info"] !== undefined && !hasOwnKeys;
    if (!isDefault && properties[source]?.trim().toUpperCase() !== "SASL_INHERIT") return [];
    return [
      [source, "USER_INFO"],
      [userInfo, `${login.username}:${login.password}`],
    ];
  });
  return Object.fromEntries(entries);
}

function registryConvertersOf(properties: Properties): string[] {
  return ["key.converter", "value.converter"].filter((key) => /avro|protobuf|jsonschema/i.test(properties[key] ?? ""));
}
