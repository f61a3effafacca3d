// What the resources of a namespace may name.
import type { UsedName } from "@moldau/apply";
import type { Grant } from "./release";

/** A queue's dead letters are in a topic with this prefix before the queue's name. */
const DEAD_LETTERS = /^dlq\./;

/** Why the namespace must not use the name. */
export function objectionTo({ type, name }: UsedName, grant: Grant, superUsers: readonly string[]): string | undefined {
  const { prefixes } = grant;
  if (type === "user" && superUsers.includes(`User:${name}`)) return `${name} is a super user; choose another name`;
  // Connectors and queries run with the permissions of their service, whatever their names are.
  if (type === "sql") return grant.sql ? undefined : "this namespace needs sql: true in operator.namespaces";
  if (type === "connector" && !grant.connectors) return "this namespace needs connectors: true in operator.namespaces";
  if (prefixes.includes("")) return undefined;
  if (type === "cluster") return `${name} concerns the whole cluster, but this namespace has only prefixes`;
  const own = type === "user" ? name.replace(/^CN=/, "") : type === "topic" ? name.replace(DEAD_LETTERS, "") : name;
  if (prefixes.some((prefix) => own.startsWith(prefix))) return undefined;
  return `the ${type} ${name} is outside this namespace's prefixes (${prefixes.join(", ")})`;
}
