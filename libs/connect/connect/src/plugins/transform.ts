import type { ConfigDefinition, ConfigOf, Properties } from "../config/definition";
import type { ConnectRecord } from "../data/record";
import type { Log, PluginDescription } from "./context";

/**
 * Returns the record, a changed copy (`{ ...record, value }`), or null to drop it. It must not change its argument.
 * An error that it throws concerns that record only.
 */
export type ApplyTransform = (record: ConnectRecord) => ConnectRecord | null;

export interface Transform<D extends ConfigDefinition = ConfigDefinition> extends PluginDescription<D> {
  readonly kind: "transformation";
  /** Validation applies such a transform to sample records, and reports the `ConfigError` of a rule that does not match them. */
  readonly hidesData?: boolean | undefined;
  /** @throws ConfigError */
  create(config: ConfigOf<D>, properties: Properties, log: Log): ApplyTransform;
}

export interface Predicate<D extends ConfigDefinition = ConfigDefinition> extends PluginDescription<D> {
  readonly kind: "predicate";
  /** @throws ConfigError */
  create(config: ConfigOf<D>): (record: ConnectRecord) => boolean;
}

export function defineTransform<const D extends ConfigDefinition>(transform: Omit<Transform<D>, "kind">): Transform<D> {
  return { kind: "transformation", ...transform };
}

export function definePredicate<const D extends ConfigDefinition>(predicate: Omit<Predicate<D>, "kind">): Predicate<D> {
  return { kind: "predicate", ...predicate };
}
