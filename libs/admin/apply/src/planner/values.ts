// How the planner of `moldau apply` compares a declared value with the one that the cluster reports.
import { type Fields, HIDDEN, type Resource, type ResourceType, STATE } from "./resource";

/** The fields that always have a value, with the one that they return to. */
const DEFAULTS: Partial<Record<ResourceType, Fields>> = {
  queue: { attempts: "5", backoffMs: "1000", orderByKey: "false" },
  connector: { [STATE]: "running" },
};

/** The value of a field in a resource that has just been created from the files. */
export function wantedValue({ type, fields, implied }: Resource, key: string): string | undefined {
  return fields[key] ?? implied?.[key] ?? DEFAULTS[type]?.[key];
}

/** Whether the field stays as it is when the files no longer set it. */
export function staysWhenUndeclared(type: ResourceType, key: string): boolean {
  if (type === "sql") return key === "columns" || key === "tables";
  if (type !== "topic") return false;
  return key === "partitions" || key === "replicas" || isThrottle(key);
}

/** Throttles belong to a reassignment. */
export const isThrottle = (key: string): boolean => key.endsWith(".replication.throttled.replicas");

/** Whether the value that the cluster reports is the declared one. */
export function isSame(
  type: ResourceType,
  { from, to }: { from: string | undefined; to: string | undefined },
): boolean {
  if (from === to) return true;
  if (from === undefined || to === undefined) return false;
  if (type === "connector") return matchesHidden(from, to) || matchesHidden(to, from);
  return (type === "topic" || type === "group") && normalized(from) === normalized(to);
}

/** Brokers report a value as they have parsed it. */
function normalized(value: string): string {
  const text = value.trim();
  if (/^[+-]?\d+$/.test(text)) return String(BigInt(text));
  if (/^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/i.test(text)) return String(Number(text));
  if (/^(true|false)$/i.test(text)) return text.toLowerCase();
  return [...new Set(text.split(/\s*,\s*/))].sort().join();
}

/** Whether `value` fits `masked`, in which each `HIDDEN` stands for any text. It is false if nothing is masked. */
function matchesHidden(masked: string, value: string): boolean {
  const [first, ...parts] = masked.split(HIDDEN);
  const last = parts.pop();
  if (last === undefined || !value.startsWith(first!)) return false;
  let rest = value.slice(first!.length);
  for (const part of parts) {
    if (!rest.includes(part)) return false;
    rest = rest.slice(rest.indexOf(part) + part.length);
  }
  return rest.endsWith(last);
}
