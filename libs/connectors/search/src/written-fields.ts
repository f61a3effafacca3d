// An upsert changes only the fields that it has, so a newer one can make an older one obsolete in whole, in part or not at all.
import type { Operation } from "./operations";

/** Each path is a sequence of quoted names. The empty path is the whole document. */
export type Paths = ReadonlySet<string>;

const WHOLE: Paths = new Set([""]);

/** Returns the fields that an operation writes. `lines` is its text in a bulk request: the action, and then the document. */
export function writtenPaths({ action, lines }: Pick<Operation, "action" | "lines">): Paths {
  if (action !== "update") return WHOLE;
  return new Set(leavesOf((JSON.parse(lines.slice(lines.indexOf("\n"))) as { doc: unknown }).doc, ""));
}

/** The cluster merges objects, and replaces all other values. */
function leavesOf(value: unknown, path: string): string[] {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return [path];
  return Object.entries(value).flatMap(([name, member]) => leavesOf(member, path + JSON.stringify(name)));
}

/** Whether the paths have `path` itself, or one of its parents. */
const covers = (paths: Paths, path: string): boolean =>
  paths.has(path) || [...paths].some((each) => path.startsWith(each));

/** How much of the older operation the newer one overwrites. */
export function overlapOf({ older, newer }: Record<"older" | "newer", Paths>): "all" | "part" | "none" {
  const replaced = [...older].filter((path) => covers(newer, path));
  if (replaced.length === older.size) return "all";
  return replaced.length > 0 || [...newer].some((path) => covers(older, path)) ? "part" : "none";
}
