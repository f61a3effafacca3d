// Debezium's signals (io.debezium.pipeline.signal.actions).
import { ConfigError } from "@moldau/connect";
import { anyOf, type NameFilter } from "../filters";

export type Signal =
  | { readonly type: "execute-snapshot"; readonly matches: NameFilter; filterOf(table: string): string | undefined }
  | { readonly type: "stop-snapshot"; readonly matches: NameFilter }
  | { readonly type: "pause-snapshot" | "resume-snapshot" | "snapshot-window-open" | "snapshot-window-close" }
  | { readonly type: "log"; readonly message: string };

type Fields = Readonly<Record<string, unknown>>;

/**
 * Parses a signal, which is a command to a running connector. Its `data` is an object, or JSON text if it comes from a row of
 * the signal table.
 * @throws ConfigError
 */
export function parseSignal(json: string): Signal {
  const { type, data: given } = objectOf(json);
  const data = objectOf(given || {});
  const matcher = (patterns: readonly unknown[]): NameFilter =>
    anyOf(
      "data-collections",
      patterns.map((each) => String(each).replaceAll('"', "")),
    );
  const collections = [data["data-collections"] ?? []].flat();
  switch (type) {
    case "execute-snapshot": {
      if (data["surrogate-key"])
        throw new ConfigError("surrogate-key is not supported. Remove it to read by the primary key.");
      const conditions = [data["additional-conditions"] ?? []].flat().map(objectOf);
      if (data["additional-condition"])
        conditions.push({ "data-collection": ".*", filter: data["additional-condition"] });
      const rules = conditions.map((each) => ({
        matches: matcher([each["data-collection"]]),
        filter: conditionOf(each.filter),
      }));
      return {
        type,
        matches: matcher(collections),
        filterOf: (table) => rules.find(({ matches }) => matches(table))?.filter,
      };
    }
    case "stop-snapshot":
      return { type, matches: collections.length > 0 ? matcher(collections) : () => true };
    case "pause-snapshot":
    case "resume-snapshot":
    case "snapshot-window-open":
    case "snapshot-window-close":
      return { type };
    case "log":
      return { type, message: JSON.stringify(data.message) };
    default:
      throw new ConfigError(
        "Its type must be execute-snapshot, stop-snapshot, pause-snapshot, resume-snapshot or log.",
      );
  }
}

function objectOf(given: unknown): Fields {
  try {
    const value: unknown = typeof given === "string" ? JSON.parse(given) : given;
    if (typeof value === "object" && value !== null) return value as Fields;
  } catch {
    // The error below covers invalid JSON too.
  }
  throw new ConfigError("A signal and its data must be JSON objects.");
}

/** Checks a filter against SQL injection. It will be put between parentheses, and must not be able to close them or to hide text. */
function conditionOf(filter: unknown): string {
  if (typeof filter === "string" && !filter.includes("\\")) {
    const withoutQuoted = filter.replace(/'[^']*'|"[\w ]*"|`[\w ]*`/g, "x");
    let depth = 0;
    const isNested = (withoutQuoted.match(/[()]/g) ?? []).every((each) => {
      depth += each === "(" ? 1 : -1;
      return depth >= 0;
    });
    if (isNested && depth === 0 && !/['"`;$#]|--|\/\*/.test(withoutQuoted)) return filter;
  }
  throw new ConfigError("A filter must be one SQL condition, without comments, backslashes and dollar quotes.");
}
