import { usageError } from "@moldau/admin-kit";

/** `orders` for all partitions, `orders:0,2` for some. */
export function parseTopicScope(text: string): { topic: string; partitions: number[] | null } {
  const match = /^([^:]+?)(?::(\d+(?:,\d+)*))?$/.exec(text);
  if (match === null) throw usageError(`--topic ${text} is not TOPIC or TOPIC:PARTITION,…`);
  return {
    topic: match[1]!,
    partitions: match[2] === undefined ? null : [...new Set(match[2].split(",").map(Number))],
  };
}
