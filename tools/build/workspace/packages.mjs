// The packages of the workspace, by path, and their names.
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

export const root = join(dirname(fileURLToPath(import.meta.url)), "../../..");

/** @type {[path: string, declared: { layer: string, pure?: boolean, imports: string[], npm?: string[] }][]} */
export const packages = Object.entries(
  JSON.parse(readFileSync(new URL("packages.json", import.meta.url), "utf8")),
).filter(([path]) => !path.startsWith("$"));

/**
 * `raft` for libs/cores/raft, `roles-broker` for libs/roles/broker, `admin-kit` for libs/admin/kit, `app-cli` for apps/cli,
 * `app-sql-e2e` for apps/e2e/sql.
 */
export function nameOf(path) {
  const [top, ...rest] = path.split("/");
  if (top === "apps") return `app-${rest.toReversed().join("-")}`;
  return rest[0] === "roles" || rest[0] === "connectors" || rest[1] === "kit" ? rest.join("-") : rest.at(-1);
}

/** The name in nx: `broker` for apps/broker, `roles-broker` for libs/roles/broker, `tools-chaos` for tools/verify/chaos. */
export function projectNameOf(path) {
  const [top, ...rest] = path.split("/");
  // A suite and its support code can have the same name.
  if (top === "tools" && rest[0] === "support") return rest.join("-");
  // apps/sql and apps/connect have the names of libraries.
  const isTaken = packages.some(([other]) => other.startsWith("libs/") && nameOf(other) === rest[0]);
  if (top === "libs" || isTaken) return nameOf(path);
  return top === "apps" ? rest.toReversed().join("-") : `tools-${rest[1]}`;
}
