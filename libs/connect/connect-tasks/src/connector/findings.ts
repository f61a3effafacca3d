import { ConfigError, errorKindOf } from "@moldau/connect";
import type { ConfigDefinition, ConfigOf, ConfigProblem, Configurable, Properties } from "@moldau/connect";
import type { KeyInfo } from "../api";
import { keysOf, parseSection } from "../keys/sections";
import { messageOf } from "./failures";

/** Collects all problems of a configuration, so that validation reports them together. */
export class Findings {
  readonly errors: ConfigProblem[] = [];
  readonly warnings: ConfigProblem[] = [];
  /** Keys that have no effect. They fail validation, but do not stop a connector that is already stored with them. */
  readonly unused: ConfigProblem[] = [];
  /** The keys that apply to this configuration. Those of transforms depend on their types. */
  readonly keys: KeyInfo[] = [];

  /** Returns undefined if the section has errors. */
  parse<D extends ConfigDefinition>(
    plugin: Configurable<D>,
    properties: Properties,
    {
      prefix = "",
      isListed = true,
      isForeign,
    }: { prefix?: string; isListed?: boolean; isForeign?: (key: string) => boolean },
  ): ConfigOf<D> | undefined {
    const { config, errors, warnings, unused } = parseSection(plugin, properties, prefix, isForeign);
    this.errors.push(...errors);
    this.warnings.push(...warnings);
    this.unused.push(...unused);
    if (isListed) this.keys.push(...keysOf(plugin.config, prefix));
    return errors.length === 0 ? config : undefined;
  }

  /** Turns what `work` throws into an error of `key`, or of the key below `prefix` that the error names. */
  async attempt<T>(
    { key, prefix = "" }: { key: string; prefix?: string },
    work: () => T | Promise<T>,
  ): Promise<T | undefined> {
    try {
      return await work();
    } catch (error) {
      const named = errorKindOf(error) === "config" ? (error as ConfigError).key : undefined;
      this.errors.push({ key: named === undefined ? key : prefix + named, message: messageOf(error) });
      return undefined;
    }
  }

  toError(): ConfigError {
    return new ConfigError(this.errors.map(({ message }) => message).join(" "), { key: this.errors[0]?.key });
  }
}
