// Converts the stored connectors that select their behavior by a release instead of by keys.
//
// The stored data that needs this file:
// - Connectors from before release 0.8 keep their encodings with `formerDefaultsOf`. Their records keep naming an earlier release,
//   so that the keys return when a user sends a file without them.
// - JDBC and file sinks that release 0.4 or earlier created, and connectors with the key `moldau.compatibility`. Their tables and
//   folders have values that only `KEYS_OF_SINKS` continue.
//
// The leader writes the converted configuration back. Each worker also converts what it runs, because the leader may be of release
// 0.7, or may not have written yet.
//
// A connector's record names its release in a field that Kafka's workers ignore. A record of 0.5 or earlier lacks that field, so
// the version in the connector's status decides. A converted record names 0.4 until all of the keys are false. That makes a worker
// of 0.7, which does not know the keys, write the same values, and it keeps the keys when a user sends a file without them.
import { MOLDAU_VERSION } from "@moldau/base";
import type { ConfigProblem, Properties } from "@moldau/connect";
import { COERCION_KEY, formerDefaultsOf, RAW_ENCODINGS_KEY } from "@moldau/extensions";
import { resolveConfig, type ResolveOptions } from "../security/resolve-config";
import type { StoredConnector } from "./config-state";
import type { WorkerStore } from "./worker-store";

const SELECTOR_KEY = "moldau.compatibility";
const CONVERTER_SECTION = /^((?:key|value|header)\.converter)\./;
const CURRENT_RELEASE = MOLDAU_VERSION.split(".", 2).join(".");
/** A record without a release is older still, or Kafka's. */
const RELEASES_WITH_FORMER_DEFAULTS: ReadonlySet<unknown> = new Set([undefined, "0.3", "0.4", "0.5", "0.6", "0.7"]);
const RELEASES_WITH_RAW_VALUES: ReadonlySet<unknown> = new Set(["0.3", "0.4"]);
/** Releases 0.1 to 0.3 all report 0.1.0. */
const RELEASES_BY_VERSION: ReadonlyMap<unknown, string> = new Map([
  ["0.1.0", "0.3"],
  ["0.4.0", "0.4"],
]);

/** The values that releases before 0.8 accepted, and whose behavior no longer exists. */
const REMOVED_VALUES: ReadonlyMap<string, string> = new Map([
  ["logical.types", "auto"],
  ["stale.rows.handling.mode", "report"],
  ["unavailable.value.handling.mode", "placeholder"],
  ["zero.date.handling.mode", "report"],
]);

/** The keys that must be true, by each spelling of a sink's class. */
const KEYS_OF_SINKS = [
  { classes: /(^|\.)JdbcSink(Connector)?$/, keys: [COERCION_KEY, RAW_ENCODINGS_KEY] },
  { classes: /(^|\.)(S3|Hdfs3?|Directory)Sink(Connector)?$/, keys: [RAW_ENCODINGS_KEY] },
] as const;

interface Worker {
  readonly store: Pick<WorkerStore, "config" | "statuses">;
  readonly settings: ResolveOptions & { readonly runtimeProperties: Properties };
}

/**
 * Returns what a connector's record must hold for these properties. They may be the stored ones, those of a task, or a
 * replacement that a user has sent. Converting the result again changes nothing.
 */
export function convertConnector(
  { store, settings }: Worker,
  properties: Properties,
): Pick<StoredConnector, "config" | "release"> {
  const stored = store.config.connectors.get(properties.name ?? "");
  const { [SELECTOR_KEY]: selector = stored?.config[SELECTOR_KEY], ...given } = properties;
  if (stored === undefined) return { config: given, release: CURRENT_RELEASE };
  const config = RELEASES_WITH_FORMER_DEFAULTS.has(stored.release) ? withFormerDefaults(given, settings) : given;

  let release = stored.release ?? RELEASES_BY_VERSION.get(store.statuses.connectors.get(stored.name)?.version);
  if (selector !== undefined) {
    const resolved = resolveConfig({ [SELECTOR_KEY]: selector }, settings);
    // The reference stays, so that the connector fails with its problem instead of running with a guess.
    if (resolved.problems.length > 0) return { config: properties, release };
    release = resolved.config.properties[SELECTOR_KEY]!.trim();
  }
  const keys = RELEASES_WITH_RAW_VALUES.has(release) ? keysOf(config) : [];
  if (keys.length === 0) return { config, release: selector === undefined ? stored.release : "0.7" };

  const kept = Object.fromEntries(keys.map((key) => [key, config[key] ?? stored.config[key] ?? "true"]));
  const hasEnded = Object.values(kept).every((value) => value.trim().toLowerCase() === "false");
  return { config: { ...config, ...kept }, release: hasEnded ? "0.7" : "0.4" };
}

/** Rejects the removed key, unless it only repeats a stored configuration that the leader has yet to convert. */
export function removedKeyProblems({ store }: Worker, given: Properties): ConfigProblem[] {
  const stored = store.config.connectors.get(given.name ?? "")?.config;
  if (given[SELECTOR_KEY] === undefined || given[SELECTOR_KEY] === stored?.[SELECTOR_KEY]) return [];
  const keys = RELEASES_WITH_RAW_VALUES.has(given[SELECTOR_KEY].trim()) ? keysOf(given) : [];
  const remedy =
    keys.length === 0 ? "Remove it." : `Replace it with ${keys.map((key) => `${key}=true`).join(" and ")}.`;
  return [{ key: SELECTOR_KEY, message: `${SELECTOR_KEY} no longer exists; see 0.8 in CHANGELOG.md. ${remedy}` }];
}

/** Rejects the keys that a connector of an earlier release would lose in its conversion. */
export function inactiveKeyProblems({ store, settings }: Worker, given: Properties): ConfigProblem[] {
  const stored = store.config.connectors.get(given.name ?? "");
  if (stored === undefined || !RELEASES_WITH_FORMER_DEFAULTS.has(stored.release)) return [];
  const converted = withFormerDefaults(given, settings);
  return Object.keys(given).flatMap((key) => {
    const converter = CONVERTER_SECTION.exec(key)?.[1];
    if (key in converted) return [];
    if (converter === undefined)
      return { key, message: `${key}=${given[key]} no longer exists; see 0.8 in CHANGELOG.md. Remove the key.` };
    const className =
      settings.runtimeProperties[converter] ?? (converter.startsWith("h") ? "SimpleHeaderConverter" : "JsonConverter");
    const message = `In a connector of an earlier release, ${key} alone has no effect. Remove it, or also set ${converter}=${className}.`;
    return { key, message };
  });
}

/** The former defaults that a connector still has, for `moldau doctor`. */
export function keptDefaultsOf(
  { settings }: Worker,
  { config, release }: Pick<StoredConnector, "config" | "release">,
): string | undefined {
  if (!RELEASES_WITH_FORMER_DEFAULTS.has(release)) return undefined;
  const isOverridden = (key: string) => key === "json.decimal.format" && config["logical.types"] === "convert";
  const kept = Object.entries(formerDefaultsOf({ ...settings.runtimeProperties, ...config })).filter(
    ([key, value]) => config[key] === value && !isOverridden(key),
  );
  return kept.map((entry) => entry.join("=")).join(", ") || undefined;
}

/** Earlier releases ignored the keys of a converter that the connector did not name. */
function withFormerDefaults(given: Properties, { runtimeProperties }: Worker["settings"]): Properties {
  const isOfWorker = (key: string): boolean => {
    const converter = /^(?:key|value|header)\.converter/.exec(key)?.[0];
    return converter !== undefined && !given[converter]?.trim();
  };
  const inherited = Object.fromEntries(Object.entries(runtimeProperties).filter(([key]) => isOfWorker(key)));
  const former = formerDefaultsOf({ ...given, ...inherited });
  const wasIgnored = (key: string): boolean => CONVERTER_SECTION.test(key) && isOfWorker(key) && !(key in former);
  const isVoid = ([key, value]: [string, string]): boolean =>
    REMOVED_VALUES.get(key) === value.trim().toLowerCase() || wasIgnored(key);
  const config = Object.fromEntries(Object.entries(given).filter((entry) => !isVoid(entry)));
  const lacking = Object.entries(former).filter(([key]) => !Object.hasOwn(config, key) && !(key in inherited));
  return { ...config, ...Object.fromEntries(lacking) };
}

function keysOf(config: Properties): readonly string[] {
  return KEYS_OF_SINKS.find(({ classes }) => classes.test(config["connector.class"]?.trim() ?? ""))?.keys ?? [];
}
