import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import {
  decodeFile,
  isServiceLink,
  JAAS_FILE_PROPERTY,
  misspelledKey,
  nearestName,
  parseProperties,
  provideSettings,
  systemProperty,
  unknownOwnKeyText,
} from "@moldau/base";
import type { ClientOptions } from "@moldau/client";
import { type DeclaredKeys, exactKeys, type ServiceKey, type ServiceKeys } from "./declared-keys";
import { FOREIGN_KEYS, SECURITY_KEYS } from "./known-keys";

export interface SettingSources {
  /** The content of a properties file. */
  readonly text?: string | undefined;
  readonly env: NodeJS.ProcessEnv;
  /** Values from the command line, by key. */
  readonly flags?: Readonly<Record<string, string | undefined>>;
  /** The cluster to use if the keys name none. Its credentials are never sent to another cluster. */
  readonly client?: ClientOptions;
}

/** Variables of Confluent's start scripts. */
const notKeys = /^(?:SERVICE_|LOG4J_|JMX_|CUB_)|OPTS$/;

/** The keys of a service's properties file. Its methods throw an error that names the key and what it takes. */
export class Properties {
  /** `config.providers` and the keys of its providers. */
  readonly providerKeys: ReadonlyMap<string, string>;
  /** The address of a service whose keys name none: loopback, or that in `MOLDAU_LISTEN_HOST`. */
  readonly defaultHost: string;
  private readonly values: Map<string, string>;
  /** Why a reference to a config provider was not replaced, by key. */
  private readonly problems: ReadonlyMap<string, string>;
  /** The variables with options for Java, by name. */
  private readonly javaOptions: readonly (readonly [variable: string, options: string])[];
  /** The keys that the service has read. Any other key in the configuration has no effect, and gets a warning. */
  private readonly read = new Set<string>();
  /** The keys that the service knows by name. A key that it has read only by its prefix may still be misspelled. */
  private readonly known = new Set<string>();
  /** The variable that has set each key. */
  private readonly variables = new Map<string, string>();

  /** Later sources take precedence. `prefix` begins the names of the service's environment variables. */
  constructor(prefix: string, { text = "", env, flags = {} }: SettingSources) {
    this.defaultHost = env["MOLDAU_LISTEN_HOST"] || "127.0.0.1";
    const given = new Map(parseProperties(text).map(({ key, value }) => [key, value.trim()]));
    for (const [variable, value = ""] of Object.entries(env)) {
      const name = variable.slice(prefix.length);
      if (!variable.startsWith(prefix) || notKeys.test(name) || isServiceLink(variable, value)) continue;
      // As in Confluent's images: _ is a dot, __ an underscore, ___ a dash.
      const key = name.toLowerCase().replace(/_{1,3}/g, ({ length }) => "._-"[length - 1]!);
      given.set(key, value.trim());
      this.variables.set(key, variable);
    }
    for (const [key, value] of Object.entries(flags)) if (value !== undefined) given.set(key, value);
    this.providerKeys = new Map([...given].filter(([key]) => /^config\.providers(?:$|\.)/.test(key)));
    const readFile = (path: string) => decodeFile(readFileSync(path));
    ({ values: this.values, problems: this.problems } = provideSettings(given, {
      env,
      readFile,
      resolvePath: resolve,
    }));
    // The start script of Confluent's REST proxy spells it KAFKAREST_OPTS.
    const variables = new Set([`${prefix}OPTS`, `${prefix.replace("KAFKA_", "KAFKA")}OPTS`]);
    this.javaOptions = [...variables].map((variable) => [variable, env[variable] ?? ""]);
  }

  /** The text of the JAAS file that the service's options for Java name; undefined if they name none. */
  jaasFile(): string | undefined {
    for (const [variable, options] of this.javaOptions) {
      const path = systemProperty(options, JAAS_FILE_PROPERTY);
      if (!path) continue;
      try {
        return decodeFile(readFileSync(path.startsWith("file:") ? new URL(path) : path));
      } catch (error) {
        throw new Error(`${variable}: cannot read the JAAS file: ${(error as Error).message}`);
      }
    }
    return undefined;
  }

  /** Returns a typed reader for a table of keys, which parses and validates each value when it is read. */
  declared<Keys extends ServiceKeys>(keys: Keys): DeclaredKeys<Keys> {
    for (const key of exactKeys(keys)) this.known.add(key);
    return { get: (name) => this.parse(name, keys[name]!) as never };
  }

  /** Reads a key whose name is computed, or that is only rejected. */
  text(key: string): string | undefined {
    this.known.add(key);
    return this.take(key);
  }

  list(key: string): string[] {
    return (this.text(key) ?? "").split(",").flatMap((each) => each.trim() || []);
  }

  /** Returns the given keys with their values, and omits the keys that are not set. */
  pick(keys: readonly string[]): Record<string, string> {
    return Object.fromEntries(keys.flatMap((key) => (this.text(key) === undefined ? [] : [[key, this.text(key)!]])));
  }

  /** The keys that begin with the prefix and continue like `rest`, without the prefix. */
  under(prefix: string, rest: RegExp): [string, string][] {
    const keys = [...this.values.keys()].filter((key) => key.startsWith(prefix) && rest.test(key.slice(prefix.length)));
    for (const key of SECURITY_KEYS) if (rest.test(key)) this.known.add(prefix + key);
    return keys.map((key) => [key.slice(prefix.length), this.take(key)!]);
  }

  unread(): string[] {
    return [...this.values.keys()].filter((key) => !this.read.has(key));
  }

  /**
   * Call this after reading all keys. Returns a warning for each key that the service has not read, with a similar one that it
   * knows. Confluent's files have many such keys.
   * @throws an error that lists the misspelled keys and the unknown `moldau.*` keys
   */
  checkOtherKeys(alsoKnown: readonly string[] = []): string[] {
    const known = new Set([...this.known, ...alsoKnown]);
    const problems = [...this.values.keys()].flatMap((key) => {
      const problem = known.has(key) || FOREIGN_KEYS.has(key) ? undefined : this.problemOfUnknown(key, known);
      if (problem === undefined) return [];
      return this.variables.has(key) ? `${problem} (environment ${this.variables.get(key)})` : problem;
    });
    if (problems.length > 0) throw new Error(problems.join("\n"));
    // Clients read variables such as KSQL_URL, often from the same environment.
    const keys = this.unread().filter((key) => key !== "url");
    return keys.map((key) => {
      const nearest = known.has(key) ? undefined : nearestName(key, known);
      return `${key} has no effect here${nearest ? `; did you mean ${nearest}?` : ""}`;
    });
  }

  private problemOfUnknown(key: string, known: ReadonlySet<string>): string | undefined {
    if (key.startsWith("moldau.") && !this.read.has(key)) return unknownOwnKeyText(key, known);
    const meant = misspelledKey(key, known);
    return meant && `unknown key ${key}: did you mean ${meant}?`;
  }

  private take(key: string): string | undefined {
    this.read.add(key);
    if (this.problems.has(key)) throw new Error(`${key}: ${this.problems.get(key)}`);
    return this.values.get(key);
  }

  private parse(name: string, { type, aliases = [], values, min = 0 }: ServiceKey): unknown {
    const key = [name, ...aliases].find((each) => this.text(each)) ?? name;
    if (type === "list") return this.list(key);
    const value = this.text(key);
    const isNumber = type === "int" || type === "long";
    const words = type === "boolean" ? ["true", "false"] : values;
    if (!isNumber && words === undefined) return value;
    if (!value) return undefined;
    if (words === undefined) {
      if (/^\d+$/.test(value) && Number(value) >= min) return Number(value);
      throw new Error(`${key}=${value}: expected a whole number from ${min} on`);
    }
    const word = words.find((each) => each === value.toLowerCase());
    if (word === undefined) throw new Error(`${key}=${value}: expected ${words.join(" or ")}`);
    return type === "boolean" ? word === "true" : word;
  }
}
