import type { Config } from "./config";
import { type UpdateMode, validateValue } from "./definitions/definition";
import { brokerDefinitionOf } from "./definitions/definitions";
import { configOf } from "./load-config";

/** The dynamic configuration of brokers, from the metadata. */
export interface DynamicLayers {
  /** Of this broker; takes precedence. */
  own: ReadonlyMap<string, string>;
  /** Of all brokers (the empty resource name). */
  clusterDefault: ReadonlyMap<string, string>;
}

interface Listener {
  keys: readonly string[];
  call(): void;
}

/** Setting such a key again, to the same file, asks for the file's new content. */
const namesFile = /^listener\.name\..+\.ssl\.(keystore|truststore)\.location$/;
const nothing: ReadonlyMap<string, string> = new Map();

/**
 * A process's current configuration: the dynamic value of this broker, or else of all brokers, or else the static value, or else
 * the default. Read keys that may change at the time of use, or listen for changes. Dynamic values of read-only keys, and invalid
 * ones, are ignored. Source: KIP-226, DynamicBrokerConfig.
 */
export class DynamicConfig implements Config {
  readonly #static: Config;
  readonly #listeners = new Set<Listener>();
  #current: Config;
  #layers: DynamicLayers = { own: nothing, clusterDefault: nothing };

  constructor(started: Config) {
    this.#static = started;
    this.#current = started;
  }

  /** Replaces the dynamic values, then notifies the listeners of keys whose current value has changed. */
  update({ own, clusterDefault }: DynamicLayers): void {
    if (own === this.#layers.own && clusterDefault === this.#layers.clusterDefault) return;
    const before = this.#current;
    const layers = this.#layers;
    this.#layers = { own, clusterDefault };
    const set = new Map([...acceptable(clusterDefault, "cluster-wide"), ...acceptable(own)]);
    this.#current = set.size === 0 ? this.#static : configOf(new Map([...this.#static.given(), ...set]));
    const isOther = own !== layers.own;
    const changed = (key: string) =>
      before.string(key) !== this.#current.string(key) || (isOther && namesFile.test(key) && own.has(key));
    for (const listener of [...this.#listeners]) if (listener.keys.some(changed)) listener.call();
  }

  /**
   * Calls `listener` after the current value of one of the keys has changed, and for keys that name a listener's file also when it may
   * have been set again. Returns a function that stops it.
   */
  onChange(keys: readonly string[], listener: () => void): () => void {
    const entry: Listener = { keys, call: listener };
    this.#listeners.add(entry);
    return () => void this.#listeners.delete(entry);
  }

  number(key: string): number {
    return this.#current.number(key);
  }
  string(key: string): string {
    return this.#current.string(key);
  }
  boolean(key: string): boolean {
    return this.#current.boolean(key);
  }
  list(key: string): string[] {
    return this.#current.list(key);
  }
  /** Whether a static or dynamic value is set. */
  isSet(key: string): boolean {
    return this.#current.isSet(key);
  }
  /** The static values. */
  given(): ReadonlyMap<string, string> {
    return this.#static.given();
  }
  topicDefaults(): ReadonlyMap<string, string> {
    return this.#current.topicDefaults();
  }
}

/** Like Kafka, ignores values that another version accepted and this one would refuse, rather than stopping. */
export function acceptable(layer: ReadonlyMap<string, string>, only?: UpdateMode): [string, string][] {
  return [...layer].filter(([key, value]) => {
    const definition = brokerDefinitionOf(key);
    if (definition === undefined || definition.mode === "read-only") return false;
    return (only === undefined || definition.mode === only) && validateValue(definition, value) === undefined;
  });
}
