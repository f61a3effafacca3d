import { createRequire } from "node:module";
import type { PropertiesEntry } from "@moldau/base";
import type { YAMLMap } from "yaml";
import { ConfigError } from "../config-error";
import { joinDirectories } from "../directory-lists";

/** Aliases of aliases multiply, and an alias inside its own anchor never ends. */
const ALIASES_MAX = 500;

/**
 * The settings in a YAML or JSON text. Nested maps are joined with dots and sequences with commas; aliases and merge keys (`<<`) have the
 * values of their anchors. Throws a ConfigError that names `file`.
 */
export function parseYaml(text: string, file: string): PropertiesEntry[] {
  const yaml = createRequire(__filename)("yaml") as typeof import("yaml");
  const lines = new yaml.LineCounter();
  const document = yaml.parseDocument(text, { lineCounter: lines, uniqueKeys: false });
  const trouble = document.errors[0];
  if (trouble) throw new ConfigError(`${file} is not valid YAML: ${trouble.message.split("\n")[0]}`);
  const wrong = (line: number, what: string) => new ConfigError(`${file} line ${line}: ${what}`);

  let aliases = 0;
  function resolved(node: unknown, line: number): unknown {
    if (!yaml.isAlias(node)) return node;
    if (++aliases > ALIASES_MAX) throw wrong(line, `*${node.source} contains itself, or there are too many aliases`);
    const anchored = node.resolve(document);
    if (anchored === undefined) throw wrong(line, `*${node.source} has no anchor before it; put text in quotes`);
    return anchored;
  }

  // The text in the file, not YAML's interpretation: 0x10 and 1_000 stay text, and are then rejected.
  function textOf(node: unknown, line: number): string {
    const scalar = resolved(node, line);
    if (yaml.isCollection(scalar))
      throw wrong(line, "expected a single value, not a map or a list; put text in quotes");
    if (!yaml.isScalar(scalar) || scalar.value === null) return "";
    return typeof scalar.value === "string" ? scalar.value.trim() : (scalar.source ?? "");
  }

  function itemsOf(node: unknown, line: number): unknown[] {
    const found = resolved(node, line);
    return yaml.isSeq(found) ? found.items.flatMap((item) => itemsOf(item, line)) : [found];
  }

  /** A map's own keys take precedence over merged ones, and earlier merged maps over later ones. */
  function pairsOf(map: YAMLMap, outerLine: number): { name: string; value: unknown; line: number }[] {
    const all = map.items.map(({ key, value }) => {
      const line = yaml.isNode(key) && key.range ? lines.linePos(key.range[0]).line : outerLine;
      return { name: textOf(key, line), value, line };
    });
    const pairs = all.filter(({ name }) => name !== "<<");
    for (const { value, line } of all.filter(({ name }) => name === "<<")) {
      for (const source of itemsOf(value, line)) {
        if (!yaml.isMap(source)) throw wrong(line, "<< needs a map, or an alias of one");
        pairs.push(...pairsOf(source, line).filter((merged) => !pairs.some(({ name }) => name === merged.name)));
      }
    }
    return pairs;
  }

  function entriesOf(node: unknown, key: string, line: number): PropertiesEntry[] {
    const found = resolved(node, line);
    if (yaml.isMap(found)) {
      const prefix = key === "" ? "" : `${key}.`;
      return pairsOf(found, line).flatMap((pair) => entriesOf(pair.value, prefix + pair.name, pair.line));
    }
    const items = itemsOf(found, line).map((item) => textOf(item, line));
    const isDirectories = yaml.isSeq(found) && /^log\.dirs?$/.test(key);
    return key === "" ? [] : [{ key, line, value: isDirectories ? joinDirectories(items) : items.join(",") }];
  }

  if (document.contents !== null && !yaml.isMap(document.contents)) {
    throw new ConfigError(`${file}: expected keys and values, e.g. "num.partitions: 3"`);
  }
  return entriesOf(document.contents, "", 1);
}
