import type { CheckedKey } from "@moldau/base";
import {
  acceptable,
  type AnyNodeKey,
  brokerDefinitionOf,
  brokerProblem,
  type Config,
  type ConfigValues,
  contradiction,
  type DynamicLayers,
  IGNORE,
  isOfListeners,
  type NodeKey,
  type NumberKey,
  type StringKey,
  type TopicKey,
} from "@moldau/config-keys";
import { configOf } from "./load-config";

/** A change that is not stored yet. */
export interface ConfigProposal {
  /** The layer that it replaces. */
  readonly layer: keyof DynamicLayers;
  readonly values: ReadonlyMap<string, string>;
  /** The keys that it sets, also to the value that they have, or removes. */
  readonly changed: ReadonlySet<string>;
}

/** The configuration that a node would have after a change. */
export interface ProposedConfig extends Pick<ConfigProposal, "changed"> {
  readonly config: Config;
  /** The changed keys that get a value. */
  readonly set: ReadonlyMap<string, string>;
}

/** Rejects with an error whose message is for the administrator. */
type ProposalCheck = (next: ProposedConfig) => Promise<void>;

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
  readonly #checks = new Set<ProposalCheck>();
  #current: Config;
  #layers: DynamicLayers = { own: nothing, clusterDefault: nothing };

  constructor(started: Config) {
    this.#static = started;
    this.#current = started;
  }

  /** The configuration without dynamic values. */
  get atStart(): Config {
    return this.#static;
  }

  /** Replaces the dynamic values, then notifies the listeners of keys whose current value has changed. */
  update({ own, clusterDefault }: DynamicLayers): void {
    if (own === this.#layers.own && clusterDefault === this.#layers.clusterDefault) return;
    const before = this.#current;
    const layers = this.#layers;
    this.#layers = { own, clusterDefault };
    this.#current = this.#with(this.#layers);
    const hasOwnLayerChanged = own !== layers.own;
    const changed = (key: string): boolean => {
      if (before.text(key) !== this.#current.text(key)) return true;
      // An empty value of a listener hides the one that all listeners share.
      if (key.startsWith("listener.name.") && before.isSet(key) !== this.#current.isSet(key)) return true;
      return hasOwnLayerChanged && namesFile.test(key) && own.has(key);
    };
    for (const listener of [...this.#listeners]) if (listener.keys.some(changed)) listener.call();
  }

  /**
   * Calls `listener` after the current value of one of the keys has changed, and for keys that name a listener's file also when it may
   * have been set again. Returns a function that stops it.
   */
  onChange<Key extends string>(keys: readonly CheckedKey<Key, AnyNodeKey>[], listener: () => void): () => void {
    const entry: Listener = { keys, call: listener };
    this.#listeners.add(entry);
    return () => void this.#listeners.delete(entry);
  }

  /** Lets `check` reject changes before they are stored. Returns a function that stops it. */
  onProposal(check: ProposalCheck): () => void {
    this.#checks.add(check);
    return () => void this.#checks.delete(check);
  }

  /** Why this node could not apply a change, or could not start with it; undefined if it may be stored. */
  async problemWith({ layer, values, changed }: ConfigProposal): Promise<string | undefined> {
    const set = new Map([...values].filter(([key]) => changed.has(key)));
    const ignored = this.#static.list(IGNORE).find((key) => set.has(key));
    if (ignored !== undefined) return `it ignores ${ignored} (${IGNORE}); the stored value can only be deleted`;
    const newValues = new Map([...set].filter(([key, value]) => this.#layers[layer].get(key) !== value));
    const invalid = brokerProblem(newValues, { all: values, isForAll: layer !== "own", config: this.#static });
    if (invalid !== undefined) return invalid;
    const config = this.#with({ ...this.#layers, [layer]: values });
    const ofListeners = [...set.keys()].find(isOfListeners);
    // Only listeners for clients register checks.
    const hasClientListener = this.#checks.size > 0;
    if (ofListeners !== undefined && !hasClientListener) {
      return `it has no listener for clients, so ${ofListeners} would have no effect; name the node of a gateway`;
    }
    try {
      for (const check of this.#checks) await check({ config, changed, set });
    } catch (error) {
      return (error as Error).message;
    }
    return contradiction(config, changed);
  }

  /** The stored keys that have no effect on this node. */
  unusedKeys(): string[] {
    const { own, clusterDefault } = this.#layers;
    const used = this.#usable(this.#layers);
    return [...new Set([...clusterDefault.keys(), ...own.keys()])].filter(
      (key) => !used.has(key) || brokerDefinitionOf(key)!.inert !== undefined,
    );
  }

  number(key: NumberKey): number {
    return this.#current.number(key);
  }
  string(key: StringKey): string {
    return this.#current.string(key);
  }
  boolean(key: NodeKey<"boolean">): boolean {
    return this.#current.boolean(key);
  }
  list(key: Parameters<Config["list"]>[0]): string[] {
    return this.#current.list(key);
  }
  text<Key extends string>(key: CheckedKey<Key, AnyNodeKey>): string {
    return this.#current.text<string>(key);
  }
  /** Whether a static or dynamic value is set. */
  isSet<Key extends string>(key: CheckedKey<Key, AnyNodeKey>): boolean {
    return this.#current.isSet<string>(key);
  }
  /** The static values. */
  given(): ReadonlyMap<string, string> {
    return this.#static.given();
  }
  topicDefaults(): ConfigValues<TopicKey> {
    return this.#current.topicDefaults();
  }

  #with(layers: DynamicLayers): Config {
    const set = this.#usable(layers);
    return set.size === 0 ? this.#static : configOf(new Map([...this.#static.given(), ...set]));
  }

  /**
   * Merges this node's dynamic values over those for all brokers, without the invalid ones and those that the node is set to
   * ignore.
   */
  #usable({ own, clusterDefault }: DynamicLayers): ReadonlyMap<string, string> {
    const set = new Map([...acceptable(clusterDefault, "cluster-wide"), ...acceptable(own)]);
    for (const key of this.#static.list(IGNORE)) set.delete(key);
    // Validation ignores whitespace around these values, as Kafka's ConfigDef does.
    for (const [key, value] of set) {
      const { type, allowed } = brokerDefinitionOf(key)!;
      if (type === "boolean" || allowed !== undefined) set.set(key, value.trim());
    }
    return set;
  }
}
