// The keys that put a record's key or topic into its text.
import { checkPattern, JavaPattern } from "@moldau/base";
import { ConfigError, type ConfigOf, DataError, type SinkRecord } from "@moldau/connect";
import { textOf } from "./templates";

const text = { type: "string", default: "", importance: "low" } as const;

export const replacementKeys = {
  "regex.patterns": {
    ...text,
    documentation: "For `string`, Java patterns that are replaced in each record, in order.",
  },
  "regex.replacements": {
    ...text,
    documentation: "One for each pattern. They may contain `$1`, `${key}` and `${topic}`.",
  },
  "regex.separator": { ...text, default: "~", documentation: "Separates the patterns, and the replacements." },
} as const;

type Named = Pick<SinkRecord, "key" | "topic">;

export function withKeyAndTopic(template: string, record: Named, escape = (value: string) => value): string {
  return template.replace(/\$\{(key|topic)\}/g, (_, name: keyof Named) => escape(textOf(record[name] ?? "")));
}

/** Returns undefined without patterns. @throws ConfigError */
export function replacementsOf(config: ConfigOf<typeof replacementKeys>) {
  if (config["regex.patterns"] === "") return undefined;
  const sources = config["regex.patterns"].split(config["regex.separator"]);
  const replacements = config["regex.replacements"].split(config["regex.separator"]);
  const problem =
    sources.length === replacements.length
      ? sources.map(checkPattern).find(Boolean)
      : "Each of regex.patterns needs one of regex.replacements.";
  if (problem) throw new ConfigError(problem, { key: "regex.patterns" });
  const patterns = sources.map((source) => new JavaPattern(source));
  const escape = (value: string) => value.replace(/[$\\]/g, "\\$&");
  const replace = (value: string, record: Named): string => {
    try {
      return patterns.reduce(
        (result, pattern, i) =>
          pattern.replacer(withKeyAndTopic(replacements[i]!, record, escape), { all: true })(result),
        value,
      );
    } catch (cause) {
      throw new DataError(`regex.replacements cannot be applied: ${(cause as Error).message}.`, { cause });
    }
  };
  try {
    replace("", { key: null, topic: "" });
  } catch (cause) {
    throw new ConfigError((cause as Error).message, { key: "regex.replacements", cause });
  }
  return replace;
}
