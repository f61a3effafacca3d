import { nearestName } from "@moldau/base";
import { ConfigError } from "@moldau/connect";
import type { PluginKind } from "./api";

const JAVA_ADVICE = "Java classes cannot be loaded, so keep Kafka's worker, or the original image, for a Java plug-in.";

interface Named {
  readonly name: string;
  readonly aliases?: readonly string[] | undefined;
  readonly kind: PluginKind;
}

/** Finds plug-ins by their class names, and by the short names that Kafka accepts (PluginUtils.computeAliases). */
export class Catalog<P extends Named> {
  /** `problems` are the errors of plug-in files, which may be the reason that a name is unknown. */
  constructor(
    readonly plugins: readonly P[],
    readonly problems: readonly string[] = [],
  ) {}

  /**
   * Returns the plug-ins with this class name, or else with this alias, or else with this short name, which several can share.
   */
  matching(name: string, kinds?: readonly PluginKind[]): P[] {
    const plugins = this.ofKinds(kinds);
    const named = plugins.filter((plugin) => plugin.name === name);
    const exact = named.length > 0 ? named : plugins.filter((plugin) => plugin.aliases?.includes(name));
    if (exact.length > 0) return exact;
    const short = plugins.filter((plugin) => shortNamesOf(plugin).includes(name));
    const others = short.filter((plugin) => !isReplaceable(plugin));
    return others.length > 0 ? others : short;
  }

  /** @throws ConfigError */
  find(name: string, kinds?: readonly PluginKind[]): P {
    const found = this.matching(name, kinds);
    if (found.length === 1) return found[0]!;
    if (found.length > 1) {
      throw new ConfigError(`${name} is ambiguous. Use one of ${found.map((each) => each.name).join(", ")}.`);
    }
    const plugins = this.ofKinds(kinds);
    const nearest = nearestName(simpleName(name), plugins.flatMap(shortNamesOf));
    const likely = plugins.filter((plugin) =>
      shortNamesOf(plugin).some((each) => each === nearest || each.startsWith(`${simpleName(name)}$`)),
    );
    const available = new Set(plugins.map((each) => simpleName(each.name)));
    const remedy =
      likely.length > 0
        ? `Did you mean ${likely.map((each) => each.name).join(" or ")}?`
        : `The available plug-ins are ${[...available].join(", ")}.`;
    // A similar name may belong to another product, as MariaDbConnector does for MongoDbConnector.
    const mayBeJava = likely.length === 0 || name.includes(".");
    const advice = mayBeJava ? [JAVA_ADVICE, remedy] : [remedy];
    throw new ConfigError([`There is no such plug-in: ${name}.`, ...this.problems, ...advice].join(" "));
  }

  private ofKinds(kinds: readonly PluginKind[] | undefined): P[] {
    return this.plugins.filter(({ kind }) => kinds?.includes(kind) ?? true);
  }
}

/**
 * Whether an operator's plug-in takes precedence over this built-in transform. It then keeps its name and its short name when a
 * later release includes a transform of that name.
 */
export function isReplaceable({ name }: Named): boolean {
  return /^((io\.confluent\.connect|io\.debezium)\.transforms|com\.github\.jcustenborder)\./.test(name);
}

function classNamesOf({ name, aliases = [] }: Named): string[] {
  return [name, ...aliases];
}

function simpleName(className: string): string {
  return className.slice(className.lastIndexOf(".") + 1);
}

function shortNamesOf(plugin: Named): string[] {
  return classNamesOf(plugin)
    .map(simpleName)
    .flatMap((name) => [name, name.replace(/(?<=.)(?:Connector|Converter)$/, "")]);
}
