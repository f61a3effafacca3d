// The dependencies between the resources of `moldau apply`: the order of their changes, and which changes are skipped after a
// failure.
import { memberOf } from "./names";
import { type Change, keyOf, type ResourceName } from "./resource";
import { topicsInUse } from "./risks";

/** Keeps the order, except that each item follows those that it needs. A need that is a string names an item of the same type. */
export function neededFirst<T extends ResourceName>(
  items: readonly T[],
  needsOf: (item: T) => readonly (string | ResourceName)[] | undefined,
): T[] {
  const waiting = new Map(items.map((item) => [keyOf(item), item]));
  const ordered: T[] = [];
  const visit = (item: T | undefined): void => {
    if (item === undefined || !waiting.delete(keyOf(item))) return;
    for (const need of needsOf(item) ?? [])
      visit(waiting.get(keyOf(typeof need === "string" ? { type: item.type, name: need } : need)));
    ordered.push(item);
  };
  items.forEach(visit);
  return ordered;
}

/** Whether a change must be left out because that of `failed` was not made. */
export function dependsOn({ type, name, declared }: Change, failed: ResourceName): boolean {
  // The failed resource may be the replacement of the one that would be deleted.
  if (declared === undefined) return true;
  switch (failed.type) {
    case "tenant":
    case "member":
      // A user without its membership would be a user of the cluster.
      if (type === "member") return failed.type === "tenant" && memberOf(name).tenant === failed.name;
      if (type === "offer" || type === "alias") return failed.type === "tenant";
      if (type === "policy") return declared.fields.tenant === failed.name;
      return type === "user" || type === "acl";
    case "topic":
      // A query or connector could create the topic with default settings.
      if (type === "connector") return mayUse(failed.name);
      return type === "sql" || (type === "queue" && name === failed.name);
    case "offer":
    case "alias":
      // A query or connector could create a topic with the name of the alias.
      return type === "sql" || type === "connector";
    case "acl":
      return type === "acl" && name.startsWith("allow") && failed.name.startsWith("deny");
    case "schema":
      return type === "sql" || (type === "schema" && declared.needs?.includes(failed.name) === true);
    case "sql":
      // The statements are checked together, and a query must see the first record of a source.
      return type === "sql" || (type === "connector" && !declared.fields.topics);
    case "connector":
      return declared.awaits?.name === failed.name;
    default:
      return false;
  }

  /** A connector that lists no `topics` may use any topic. */
  function mayUse(topic: string): boolean {
    return !declared!.fields.topics || topicsInUse([declared!]).has(topic);
  }
}
