import { type UpdateMode, validateValue } from "./definitions/definition";
import { brokerDefinitionOf } from "./definitions/definitions";

/** The dynamic configuration of brokers, from the metadata. */
export interface DynamicLayers {
  /** The values of this broker, which take precedence. */
  own: ReadonlyMap<string, string>;
  /** The values of all brokers (the empty resource name). */
  clusterDefault: ReadonlyMap<string, string>;
}

export const IGNORE = "moldau.dynamic.config.ignore";

/** Ignores values that another version accepted and this one would reject, as Kafka does, instead of stopping. */
export function acceptable(layer: ReadonlyMap<string, string>, only?: UpdateMode): [string, string][] {
  return [...layer].filter(([key, value]) => {
    const definition = brokerDefinitionOf(key);
    if (definition === undefined || definition.mode === "read-only") return false;
    return (only === undefined || definition.mode === only) && validateValue(definition, value) === undefined;
  });
}
