import { splitList } from "@moldau/config-keys";
import { compileLinearPattern } from "./linear-pattern";

/** The client attributes that a subscription can match. Source: ClientMetricsConfigs. */
const matchable: ReadonlySet<string> = new Set([
  "client_instance_id",
  "client_id",
  "client_software_name",
  "client_software_version",
  "client_source_address",
  "client_source_port",
]);

/**
 * Patterns are matched on the event loop, against text that clients choose. These limits bound the cost to about 50 ms in the
 * worst case. A longer text matches nothing.
 */
const SOURCE_LENGTH_MAX = 1_000;
const PROGRAM_SIZE_MAX = 500;
const TEXT_LENGTH_MAX = 512;

/** The attributes of a client, by the names in `matchable`; unknown ones are absent. */
export type ClientAttributes = Readonly<Record<string, string | undefined>>;

/** Whether a client matches: every pattern must match the whole of its attribute. */
export type ClientMatch = (client: ClientAttributes) => boolean;

/**
 * Parses `match` of a client metrics subscription: name=pattern items. Patterns use RE2, whose time is proportional to the text,
 * since clients choose the text. Returns an error message if the value is invalid.
 */
export function readClientMatch(value: string): ClientMatch | string {
  const tests: { name: string; matches(text: string): boolean }[] = [];
  for (const item of splitList(value)) {
    const parts = item.split("=");
    const name = parts[0]!.trim();
    if (parts.length !== 2 || !matchable.has(name)) {
      return `Illegal client matching pattern: ${item}`;
    }
    const pattern = compile(parts[1]!.trim());
    if (pattern === undefined) return `Illegal client matching pattern: ${item}`;
    if (pattern === "too large") {
      return `Illegal client matching pattern: the one of ${name} is too large; use several subscriptions instead`;
    }
    tests.push({ name, matches: pattern });
  }
  return (client) => tests.every(({ name, matches }) => client[name] !== undefined && matches(client[name]));
}

function compile(source: string): ((text: string) => boolean) | "too large" | undefined {
  if (source.length > SOURCE_LENGTH_MAX) return "too large";
  const pattern = compileLinearPattern(source);
  if (typeof pattern === "string") return undefined;
  if (pattern.size > PROGRAM_SIZE_MAX) return "too large";
  return (text) => text.length <= TEXT_LENGTH_MAX && pattern.matches(text);
}
