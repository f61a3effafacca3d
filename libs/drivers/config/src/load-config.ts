import { existsSync } from "node:fs";
import { hostname } from "node:os";
import { dirname, join, resolve } from "node:path";
import { type CheckedKey, InvariantError, removedVariableProblem } from "@moldau/base";
import { ConfigError } from "./config-error";
import {
  type AnyNodeKey,
  awaitsSharedSettings,
  brokerConfigDefinitions,
  brokerDefinitionOf,
  canonicalValue,
  type Config,
  isSecretKey,
  judgementOf,
  listenerKeyOf,
  listenerProblems,
  protocolsOf,
  remoteStorageProblems,
  scaled,
  securityProblems,
  splitList,
  topicConfigDefinitions,
  validateValue,
} from "@moldau/config-keys";
import { directoriesProblem, joinDirectories, splitDirectories } from "./directory-lists";
import { otelFallbacks } from "./otel-environment";
import { applyBitnamiVariables } from "./sources/bitnami-image";
import { replaceReferences } from "./sources/config-providers";
import { type Environment, settingsOfEnvironment } from "./sources/environment";
import { inHomeDirectory } from "./sources/home-directory";
import { applyImageQuorum } from "./sources/image-quorum";
import { applyImageSecrets, deriveListeners } from "./sources/image-secrets";
import { ImageSetup } from "./sources/image-setup";
import { mountedConfigFile } from "./sources/mounted-files";
import { CONFIG_DIR, configFileAt } from "./sources/node-folder";
import { readConfigFile } from "./sources/read-config-file";
import { settingsOfShell } from "./sources/shell-variables";
import { fatalKeyProblem, misspelledListenerProblem, unknownKeyWarning } from "./unknown-keys";

export interface ConfigSources {
  /** A .properties, .yaml or .json file, or a directory with node.properties. */
  file?: string;
  /** Without `file`, reads the server.properties that is mounted where an image of Kafka expects it. */
  readsMountedFile?: boolean;
  /** Usually process.env; see `settingsOfEnvironment`. */
  env?: Environment;
  /** Given if `env` is a developer's shell and not a container's environment; see `settingsOfShell`. */
  shell?: { report(line: string): void };
  /** `-o key=value`; takes precedence over everything else. */
  overrides?: ReadonlyMap<string, string>;
  /** Where the data of the cluster are, if not where the configuration says. */
  directories?: readonly string[];
  /** Rejects what `mistakes()` would report. */
  strict?: boolean;
  /** The host's name, for `moldau.node.id.base`. Default: this machine's. */
  hostName?: string;
}

/** A configuration with its values as text. */
export interface LoadedConfig extends Config {
  /** The value of a key as text, or its default; undefined if there is none. */
  value<Key extends string>(key: CheckedKey<Key, AnyNodeKey>): string | undefined;
  /** One line for each key without an effect here that was set to something else than its default, and for each mistake. */
  warnings(): readonly string[];
  /** The warnings about probable mistakes: unknown keys, keys given twice. */
  mistakes(): readonly string[];
}

interface ExplicitValue {
  value: string;
  where: string;
}

/** What was found out about the settings. */
interface Findings {
  /** These prevent the start. */
  readonly problems: string[];
  readonly mistakes: string[];
  readonly notes: string[];
}

/**
 * Reads and validates the configuration of a process. `-o` takes precedence over the environment, that over the file, and that
 * over defaults. Invalid values, and those that would promise protection which does not exist, are rejected, all at once, each with
 * its place. So are misspelled keys and unknown `moldau.*` keys. Other unknown keys are ignored with a warning, as in Kafka,
 * except in `overrides`, which are typed for this start. Throws ConfigError.
 */
export function loadConfig(sources: ConfigSources = {}): LoadedConfig {
  const found: Findings = { problems: [], mistakes: [], notes: [] };
  const given = new Map<string, ExplicitValue>();
  const { env = {}, shell } = sources;
  const mounted = sources.file === undefined && sources.readsMountedFile ? mountedConfigFile(env) : undefined;
  if (mounted !== undefined) found.notes.push(`no configuration file was given, so the mounted ${mounted} is read`);
  const file = sources.file ?? mounted;
  if (file !== undefined) readFile(file, given, found);
  const hasListeners = given.has("listeners") || sources.overrides?.has("listeners") === true;
  rejectRemovedVariable(env);
  const variables = settingsOfEnvironment(env, mounted !== undefined);
  const { settings, notes, newClusterId } = shell ? settingsOfShell(variables, { ...shell, hasListeners }) : variables;
  found.notes.push(...notes);
  // A variable that a config provider reads may have any name.
  const texts = [...given.values(), ...settings]
    .map(({ value }) => value)
    .concat([...(sources.overrides?.values() ?? [])]);
  const isReferenced = (variable: string) => texts.some((text) => text.includes(`:${variable}}`));
  for (const { key, value, where, variable } of settings) {
    if (brokerDefinitionOf(key) !== undefined || !isReferenced(variable)) given.set(key, { value, where });
  }
  const otel = otelFallbacks(sources.env ?? {}, (key) => given.has(key) || sources.overrides?.has(key) === true);
  found.notes.push(...otel.notes);
  for (const { key, value, where } of otel.settings) given.set(key, { value, where });
  for (const [key, value] of sources.overrides ?? []) {
    const where = isSecretKey(key) && brokerDefinitionOf(key) ? `-o ${key}` : `-o ${key}=${value}`;
    // An empty value withdraws an unknown key of a file that cannot be edited.
    if (value === "" && given.has(key) && brokerDefinitionOf(key) === undefined) given.delete(key);
    else given.set(key, { value, where });
  }

  replaceReferences(given, env, {
    problem: (text) => found.problems.push(text),
    mistake: (text) => found.mistakes.push(text),
  });
  applyImageVariables(new ImageSetup(env, given, found), shell);
  for (const [key, { value, where }] of given) {
    if (brokerDefinitionOf(key) === undefined) given.delete(key);
    // A mistake in an override prevents the start, because the user has just typed it.
    examine(key, value, where, sources.overrides?.has(key) ? { ...found, mistakes: found.problems } : found);
  }
  if (newClusterId !== undefined && takesClusterId(newClusterId, given) && !hasCluster(given, sources.directories)) {
    given.set(CLUSTER_ID, { value: newClusterId, where: "environment" });
  }
  if (found.problems.length === 0) deriveNodeId(given, found, sources.hostName);
  if (found.problems.length === 0) found.problems.push(...contradictions(given));
  if (found.problems.length > 0 || (sources.strict && found.mistakes.length > 0)) {
    const mistakes = found.mistakes.map((mistake) => (sources.strict ? mistake : `warning: ${mistake}`));
    throw new ConfigError([...found.problems, ...mistakes].join("\n"));
  }
  const config = configOf(new Map([...given].map(([key, { value }]) => [key, withHome(key, value.trim())] as const)));
  const warnings = [...found.mistakes, ...found.notes, ...config.warnings()];
  return { ...config, warnings: () => warnings, mistakes: () => found.mistakes };
}

/** Does what the start scripts of the images of Kafka do. In a shell, their variables count only together with `KAFKA_…LISTENERS`. */
function applyImageVariables(setup: ImageSetup, shell: ConfigSources["shell"]): void {
  if (shell === undefined) {
    deriveListeners(setup);
    applyImageQuorum(setup);
  } else if (!setup.env["KAFKA_LISTENERS"] && !setup.env["KAFKA_CFG_LISTENERS"]) return;
  applyImageSecrets(setup);
  applyBitnamiVariables(setup);
}

const storageKeys: ReadonlySet<string> = new Set([
  "node.id",
  "broker.id",
  "process.roles",
  "log.dir",
  "log.dirs",
  "metadata.log.dir",
]);

/**
 * Reads only a node's id, roles and directories from a file, so that it may contain settings with which a node would not start. `env` is for config
 * providers. Throws ConfigError.
 */
export function loadStorageConfig(file: string, env: Environment, hostName?: string): LoadedConfig {
  const found: Findings = { problems: [], mistakes: [], notes: [] };
  const given = new Map<string, ExplicitValue>();
  readFile(file, given, found);
  replaceReferences(given, env, {
    problem: (text, key) => void (storageKeys.has(key) && found.problems.push(text)),
    mistake: () => undefined,
  });
  deriveNodeId(given, found, hostName);
  const kept = [...given].filter(([key]) => storageKeys.has(key));
  for (const [key, { value, where }] of kept) examine(key, value, where, found);
  if (found.problems.length > 0) throw new ConfigError(found.problems.join("\n"));
  return configOf(new Map(kept.map(([key, { value }]) => [key, withHome(key, value.trim())])));
}

/** The settings for the logs and traces of an HTTP service: its own keys, and then the OTEL_* variables. Throws ConfigError. */
export function loadTelemetryConfig(
  keys: Readonly<Record<string, string>>,
  env: Environment,
): { config: Config; warnings: string[] } {
  rejectRemovedVariable(env);
  const { settings, notes } = otelFallbacks(env, (key) => key in keys);
  const found: Findings = { problems: [], mistakes: notes, notes };
  const given = [
    ...settings,
    ...Object.entries(keys).map(([key, value]) => ({ key, value, where: "the service's settings" })),
  ];
  for (const { key, value, where } of given) examine(key, value, where, found);
  if (found.problems.length > 0) throw new ConfigError(found.problems.join("\n"));
  return { config: configOf(new Map(given.map(({ key, value }) => [key, withHome(key, value)]))), warnings: notes };
}

function rejectRemovedVariable(env: Environment): void {
  const problem = removedVariableProblem(env);
  if (problem) throw new ConfigError(problem);
}

/**
 * Sets node.id to moldau.node.id.base plus the ordinal of the host name. The pods of a StatefulSet share their configuration, and
 * differ in the ordinal at the end of their names.
 */
function deriveNodeId(given: Map<string, ExplicitValue>, found: Findings, hostName: string | undefined): void {
  const base = given.get("moldau.node.id.base");
  if (base === undefined || Number(base.value) < 0 || given.has("node.id") || given.has("broker.id")) return;
  const name = (hostName ?? hostname()).split(".")[0]!;
  const ordinal = /-(\d+)$/.exec(name)?.[1];
  if (ordinal === undefined) {
    found.problems.push(
      `moldau.node.id.base: the host name ${name} does not end like broker-0; set node.id instead (${base.where})`,
    );
    return;
  }
  const derived = { value: String(Number(base.value) + Number(ordinal)), where: `host name ${name}` };
  examine("node.id", derived.value, derived.where, found);
  given.set("node.id", derived);
}

const CLUSTER_ID = "moldau.cluster.id";

/**
 * Whether the cluster id from an image's variable applies. An id that is not a UUID applies only on a controller. Earlier
 * releases ignored such an id and chose a random one, so other nodes must take the id of the cluster that they join.
 */
function takesClusterId(id: string, given: ReadonlyMap<string, ExplicitValue>): boolean {
  if (given.has(CLUSTER_ID)) return false;
  return /^[\w-]{22}$/.test(id) || splitList(given.get("process.roles")?.value ?? "controller").includes("controller");
}

function hasCluster(given: ReadonlyMap<string, ExplicitValue>, directories?: readonly string[]): boolean {
  const config = configOf(new Map([...given].map(([key, { value }]) => [key, withHome(key, value.trim())] as const)));
  const places = directories ?? [...config.list("log.dirs"), ...config.list("metadata.log.dir")];
  return places.some((directory) => existsSync(join(directory, "meta.properties")));
}

/** Reads a configuration file into `given`. If a key is set twice, the last value counts, as in Java: scripts append to such files. */
function readFile(path: string, given: Map<string, ExplicitValue>, { mistakes }: Findings): void {
  const file = configFileAt(path);
  const { entries, hints } = readConfigFile(file);
  mistakes.push(...hints.map(({ text, line }) => `${text} (file ${file} line ${line})`));
  const lines = new Map<string, number>();
  for (const { key, value: written, line } of entries) {
    const value = withConfigDir(key, written, dirname(file));
    const earlier = lines.get(key);
    if (earlier !== undefined && given.get(key)!.value.trim() !== value.trim()) {
      mistakes.push(`${key} is set twice: line ${line} overrides line ${earlier} (file ${file})`);
    }
    lines.set(key, line);
    given.set(key, { value, where: `file ${file} line ${line}` });
  }
}

/** Validates one setting, and adds what is wrong with it to the findings. `where` names its source for the message. */
function examine(key: string, value: string, where: string, { problems, mistakes, notes }: Findings): void {
  const definition = brokerDefinitionOf(key);
  if (definition) {
    const wrong = validateValue(definition, value) ?? (directoryLists.has(key) ? directoriesProblem(value) : undefined);
    const isQuoted = /^(["']).*\1$/.test(value.trim());
    let remedy = "";
    if (isQuoted) remedy = "; remove the quotation marks";
    else if (/\s#/.test(value)) remedy = "; a comment must be on a separate line";
    if (wrong) problems.push(`${key}: ${wrong}${remedy} (${where})`);
    else if (isQuoted) mistakes.push(`${key}: the quotation marks are part of the value; remove them (${where})`);
    const misplaced = misplacedKey(key);
    if (misplaced) mistakes.push(`${key} has no effect: ${misplaced} (${where})`);
    return;
  }
  const fatal = fatalKeyProblem(key);
  if (fatal !== undefined) {
    problems.push(`${fatal} (${where})`);
    return;
  }
  const ofListener = /^listener\.name\.([^.]+)\.(.+)$/.exec(key);
  const plain = ofListener?.[2] ?? key;
  const judgement = judgementOf(plain, value);
  if (judgement?.kind === "refused") problems.push(`${key} cannot be set: ${judgement.reason} (${where})`);
  else if (judgement?.kind === "idle") notes.push(`${key} has no effect: ${judgement.reason} (${where})`);
  else if (judgement) mistakes.push(`${key} has no effect: ${judgement.reason} (${where})`);
  else if (ofListener && brokerConfigDefinitions.has(plain)) {
    notes.push(`${key} has no effect: all listeners share ${plain} (${where})`);
  } else mistakes.push(`${unknownKeyWarning(key)} (${where})`);
}

/** Returns the remedy for a listener's key that Kafka would silently ignore. Source: ListenerName, JaasContext. */
function misplacedKey(key: string): string | undefined {
  const { listener, mechanism, key: plain } = listenerKeyOf(key) ?? { listener: "", mechanism: undefined, key };
  if (listener !== listener.toLowerCase())
    return `write the listener's name in lower case: ${key.replace(listener, listener.toLowerCase())}`;
  if (plain !== "sasl.jaas.config" || mechanism !== undefined) return undefined;
  return `it needs a listener and a mechanism: listener.name.${listener || "NAME"}.plain.sasl.jaas.config`;
}

/** Problems that only several keys together show. */
function contradictions(given: ReadonlyMap<string, ExplicitValue>): string[] {
  const problems: string[] = [];
  const value = (key: string): string => given.get(key)?.value ?? brokerConfigDefinitions.get(key)?.default ?? "";
  const protocols = protocolsOf(
    value("listener.security.protocol.map"),
    given.has("listener.security.protocol.map") ? "" : value("controller.listener.names"),
  );
  for (const key of ["listeners", "advertised.listeners"]) {
    const found = given.get(key);
    if (found === undefined) continue;
    const wrong = listenerProblems(found.value, protocols);
    problems.push(...wrong.map((each) => `${key}: ${each} (${found.where})`));
  }
  for (const [key, { where }] of given) {
    const wrong = misspelledListenerProblem(key, [...protocols.keys()]);
    if (wrong) problems.push(`${wrong} (${where})`);
  }
  if (problems.length === 0) {
    const config = configOf(new Map([...given].map(([key, { value: text }]) => [key, text])));
    // The controllers may supply what is missing, so such a node is checked in `withInheritedSettings`.
    if (!awaitsSharedSettings(config.given())) problems.push(...missingSettings(config));
  }
  const [nodeId, brokerId] = [given.get("node.id"), given.get("broker.id")];
  if (nodeId && brokerId && nodeId.value.trim() !== brokerId.value.trim()) {
    problems.push(`node.id and broker.id differ; remove broker.id (${brokerId.where})`);
  }
  return problems;
}

function missingSettings(config: Config): string[] {
  return [...securityProblems(config), ...remoteStorageProblems(config)];
}

/** Adds the controllers' settings to the configuration of a node. Throws ConfigError. */
export function withInheritedSettings(own: Config, inherited: ReadonlyMap<string, string>): Config {
  const config = configOf(new Map([...inherited, ...own.given()]));
  const problems = missingSettings(config);
  if (problems.length > 0) throw new ConfigError(problems.join("\n"));
  return config;
}

const directoryLists: ReadonlySet<string> = new Set(["log.dir", "log.dirs"]);
const paths: ReadonlySet<string> = new Set([
  "metadata.log.dir",
  "moldau.log.file",
  "moldau.audit.log.file",
  "moldau.cluster.certificates",
  "moldau.controller.initial.users.dir",
  "ssl.keystore.location",
  "ssl.truststore.location",
]);

/** Expands `${config.dir}` in the values that are paths. */
function withConfigDir(key: string, value: string, directory: string): string {
  if (!value.includes(CONFIG_DIR)) return value;
  const expand = (path: string) =>
    path.startsWith(CONFIG_DIR) ? resolve(directory, `./${path.slice(CONFIG_DIR.length)}`) : path;
  if (directoryLists.has(key) && directoriesProblem(value) === undefined) {
    return joinDirectories(splitDirectories(value).map(expand));
  }
  return paths.has(listenerKeyOf(key)?.key ?? key) ? expand(value) : value;
}

/** Expands `~` in the values that are paths. */
function withHome(key: string, value: string): string {
  if (!value.includes("~")) return value;
  if (directoryLists.has(key) && directoriesProblem(value) === undefined) {
    return joinDirectories(splitDirectories(value).map(inHomeDirectory));
  }
  return paths.has(listenerKeyOf(key)?.key ?? key) ? inHomeDirectory(value) : value;
}

/** Returns a copy of the configuration with more settings, which must be valid, and more warnings. */
export function withSettings(
  config: LoadedConfig,
  settings: ReadonlyMap<string, string>,
  warnings: readonly string[] = [],
): LoadedConfig {
  return {
    ...configOf(new Map([...config.given(), ...settings])),
    warnings: () => [...config.warnings(), ...warnings],
    mistakes: config.mistakes,
  };
}

/** A configuration with these values, which must be validated, and defaults for the others. */
export function configOf(given: ReadonlyMap<string, string>): LoadedConfig {
  const value = (key: string): string | undefined => {
    // A listener's key has no default: `listenerSecurity` knows which key takes its place.
    if (listenerKeyOf(key) !== undefined) return given.get(key);
    const definition = brokerConfigDefinitions.get(key);
    if (!definition) throw new InvariantError(`no configuration key ${key}`);
    const own = given.get(key);
    if (own !== undefined) return own;
    if (definition.default !== null) return definition.default;
    for (const synonym of definition.synonyms) {
      const synonymDefinition = brokerConfigDefinitions.get(synonym.key)!;
      // The default of `broker.id` is -1, which means that it is not set.
      const text =
        given.get(synonym.key) ??
        (synonymDefinition.default === "-1" && key === "node.id" ? null : synonymDefinition.default);
      if (text !== null) return scaled(text, synonym.scale);
    }
    return undefined;
  };
  const textOrEmpty = (key: string): string => value(key) ?? "";
  let defaults: ReadonlyMap<string, string> | undefined;
  const config: LoadedConfig = {
    number(key) {
      const text = value(key);
      const number = text === undefined || text === "" ? NaN : Number(text);
      if (Number.isNaN(number)) throw new InvariantError(`configuration key ${key} has no numeric value: ${text}`);
      return number;
    },
    string: textOrEmpty,
    text: textOrEmpty,
    boolean: (key) => value(key)?.toLowerCase() === "true",
    list(key) {
      const text = value(key) ?? "";
      if (key !== "metadata.log.dir") return directoryLists.has(key) ? splitDirectories(text) : splitList(text);
      // Its own value is one path, which may contain commas. Its default is log.dirs.
      return given.has(key) && text !== "" ? [text] : splitDirectories(text);
    },
    isSet: (key) => given.has(key) || (key === "node.id" && given.has("broker.id")),
    // Cached, because it is needed for each partition that is opened.
    topicDefaults: () => (defaults ??= topicDefaultsOf(given)),
    given: () => given,
    value,
    warnings: () =>
      [...given].flatMap(([key, text]) => {
        const { inert, type, default: otherwise } = brokerDefinitionOf(key)!;
        if (inert === undefined || canonicalValue(type, text) === canonicalValue(type, otherwise ?? "")) return [];
        return [`${key} has no effect: ${inert}`];
      }),
    mistakes: () => [],
  };
  return config;
}

/** The default of every topic key, as the broker's keys imply it. An unset min.insync.replicas is absent: it depends on the replicas. */
export function topicDefaultsOf(given: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  const defaults = new Map<string, string>();
  for (const [name, definition] of topicConfigDefinitions) {
    const set = definition.synonyms.find(({ key }) => given.has(key));
    if (set === undefined && name === "min.insync.replicas") continue;
    defaults.set(name, set ? scaled(given.get(set.key)!, set.scale) : (definition.default ?? ""));
  }
  return defaults;
}
