import { parseProperties as entriesOf } from "@moldau/base";

/** The settings of a Java properties file; the last one of a key counts. */
export function parseProperties(text: string): Map<string, string> {
  return new Map(entriesOf(text).map(({ key, value }) => [key, value]));
}

/** Parses `key=value` options; the value may contain equals signs, or be missing. */
export function parsePairs(pairs: readonly string[]): Map<string, string> {
  return new Map(
    pairs.map((pair) => {
      const at = pair.indexOf("=");
      return at < 0 ? [pair, ""] : [pair.slice(0, at), pair.slice(at + 1)];
    }),
  );
}
